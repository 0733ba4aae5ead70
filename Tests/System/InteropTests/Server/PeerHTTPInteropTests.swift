import Foundation
import NIOCore
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(1))) struct PeerHTTPInteropTests {
  private struct Request: CustomStringConvertible, Sendable {
    var method = "GET"
    var target: String
    var headers: [(String, String)] = []
    var body: String?

    var description: String { "\(method) \(target) \(headers) \(body ?? "")" }
  }

  /// - Parameters:
  ///   - peer: the headers of another member.
  ///   - stranger: the headers of a member of another cluster.
  private func requests(_ peer: [(String, String)], _ stranger: [(String, String)]) -> [Request] {
    let old = peer.map { $0.0 == "X-Server-Version" ? ($0.0, "2.3.8") : $0 }
    return [
      Request(target: "/"), Request(target: "/health"), Request(target: "/nothing"), Request(target: "/members/x"),
      Request(method: "POST", target: "/members"), Request(target: "/version"),
      Request(method: "PUT", target: "/version"),
      Request(target: "/raft"), Request(method: "POST", target: "/raft", body: ""),
      Request(method: "POST", target: "/raft", headers: peer, body: "\u{1}"),
      Request(method: "POST", target: "/raft", headers: stranger, body: ""),
      Request(method: "POST", target: "/raft", headers: old, body: ""),
      Request(target: "/raft/snapshot"),
      Request(method: "POST", target: "/raft/snapshot", headers: stranger, body: "x"),
      Request(target: "/raft/stream/message/1"), Request(target: "/raft/stream/message/1", headers: stranger),
      Request(target: "/raft/stream/message/5", headers: peer), Request(target: "/raft/stream/x/5", headers: peer),
      Request(target: "/raft/stream/message/xyz", headers: peer),
      Request(method: "POST", target: "/raft/stream/message/1", headers: peer, body: ""),
      Request(target: "/members/hashkv", body: "{"), Request(target: "/members/hashkv", body: "{\"revision\":\"1\"}"),
      Request(method: "POST", target: "/members/hashkv", body: ""),
      Request(target: "/members/hashkv", body: "{\"revision\":99}"),
      Request(target: "/members/promote/5"), Request(method: "POST", target: "/members/promote/x", body: ""),
      Request(method: "POST", target: "/members/promote/5", body: ""),
      Request(target: "/leases"), Request(method: "POST", target: "/leases", body: "\u{1}"),
      Request(method: "POST", target: "/leases", body: "\u{8}\u{7}"), Request(target: "/leases/internal"),
      Request(method: "POST", target: "/leases/internal", body: "\u{a}\u{2}\u{8}\u{7}"),
      Request(target: "/downgrade/enabled"),
    ]
  }

  @Test("Requests get the answers of etcd", .needsEtcd35)
  func differential() async throws {
    let etcd = try await RealEtcd.start()
    let members = try await HTTPClient.request("GET", "/members", to: etcd.peerPort)
    let cluster = try #require(members["x-etcd-cluster-id"].flatMap { UInt64($0, radix: 16) })
    let station = try await Station.start(1, cluster: cluster)
    station.node.answerQuestions { question in
      switch question {
      case .versions: .success(.versions(server: "3.5.1", cluster: "3.5.0"))
      case .renewLease, .timeToLive: .failure(.leaseNotFound)
      case .promote: .failure(.memberNotFound)
      case .hashKV: .failure(.futureRevision)
      case .members: .failure(.stopped)
      }
    }
    let headers = PeerIdentity(clusterID: cluster, memberID: 0xabc, peerURLs: []).headers()
    let stranger = PeerIdentity(clusterID: 1, memberID: 0xabc, peerURLs: []).headers()
    for request in requests(headers, stranger) {
      func answer(_ port: UInt16) async throws -> HTTPAnswer {
        try await HTTPClient.request(
          request.method, request.target, headers: request.headers, body: request.body, to: port)
      }
      let (ours, theirs) = (try await answer(station.port), try await answer(etcd.peerPort))
      #expect("\(ours.status) \(ours.body)" == "\(theirs.status) \(theirs.body)", "\(request)")
      for (name, value) in theirs.headers where !["date", "x-server-version"].contains(name) {
        #expect(ours[name] == value, "\(request): \(name)")
      }
    }
  }
}
