import EtcdAPI
import Foundation
import NIOCore
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("HTTP requests to peer ports", .timeLimit(.minutes(1)))
struct PeerHTTPTests {
  @Test("Only a member's messages may be large; other content is refused before it arrives")
  func limits() async throws {
    let station = try await Station.start(1)
    let peer = PeerIdentity(clusterID: Station.clusterID, memberID: 2, peerURLs: []).headers()
    let stranger = PeerIdentity(clusterID: 1, memberID: 2, peerURLs: []).headers()
    func status(_ path: String, _ headers: [(String, String)], announcing size: Int) async throws -> Int {
      try await HTTPClient.request("POST", path, headers: headers + [("Content-Length", "\(size)")], to: station.port)
        .status
    }
    for path in ["/leases", "/leases/internal", "/members/hashkv", "/members/promote/2", "/raft/probing", "/nothing"] {
      #expect(try await status(path, peer, announcing: 64 << 10 + 1) == 413, "\(path)")
    }
    #expect(try await status("/raft", stranger, announcing: 64 << 10 + 1) == 413)
    #expect(try await status("/raft/snapshot", stranger, announcing: 1 << 30) == 412)
    #expect(try await status("/raft", peer, announcing: 512 << 20 + 1) == 413)

    var message = RaftMessage.numbered(7, from: 2, to: 1, .msgProp)
    message.entries = [.with { $0.data = Data(count: 20 << 20) }]
    let answer = try await HTTPClient.request(
      "POST", "/raft", headers: peer, bytes: try message.serializedBytes(), to: station.port)
    #expect(answer.status == 204)
    #expect(try await station.node.nextMessage().entries.first?.data.count == 20 << 20)
  }

  @Test("A probe is answered with the time")
  func probing() async throws {
    let station = try await Station.start(1)
    let answer = try await HTTPClient.request("GET", "/raft/probing", to: station.port)
    struct Probe: Decodable {
      enum CodingKeys: String, CodingKey {
        case isWell = "OK"
        case now = "Now"
      }
      var isWell: Bool
      var now: Date
    }
    let decoder = JSONDecoder()
    decoder.dateDecodingStrategy = .custom { decoder in
      let text = try decoder.singleValueContainer().decode(String.self)
      return try Date(text, strategy: Date.ISO8601FormatStyle(includingFractionalSeconds: true))
    }
    let probe = try decoder.decode(Probe.self, from: Data(answer.body.utf8))
    #expect(probe.isWell)
    #expect(abs(probe.now.timeIntervalSinceNow) < 60)
  }

  @Test("Messages for a member that had this one's URL before are refused")
  func otherReceiver() async throws {
    let station = try await Station.start(1)
    let headers = PeerIdentity(clusterID: Station.clusterID, memberID: 5, peerURLs: []).headers()
    // Protobuf's field `to`.
    for (message, status) in [("\u{10}\u{1}", 204), ("\u{10}\u{2}", 412)] {
      let answer = try await HTTPClient.request("POST", "/raft", headers: headers, body: message, to: station.port)
      #expect(answer.status == status)
    }
  }

  @Test("Random requests do no harm")
  func noise() async throws {
    var generator = SeededGenerator(seed: TestSeed.make())
    let stations = try await Station.cluster(1, 2)
    let headers = PeerIdentity(clusterID: Station.clusterID, memberID: 2, peerURLs: []).headers()
    for _ in 0..<200 {
      let bytes = (0..<Int.random(in: 0..<300, using: &generator)).map { _ in
        UInt8.random(in: 0...255, using: &generator)
      }
      let path = ["/raft", "/raft/snapshot", "/leases", "/leases/internal", "/members/hashkv"].randomElement(
        using: &generator)!
      let method = path == "/members/hashkv" ? "GET" : "POST"
      let answer = try await HTTPClient.request(method, path, headers: headers, bytes: bytes, to: stations[0].port)
      #expect([200, 204, 400, 412, 500].contains(answer.status), "\(path) \(bytes): \(answer)")
    }
    stations[1].send(.numbered(77, from: 2, to: 1))
    #expect(try await stations[0].node.nextMessage { $0.index == 77 }.from == 2)
  }

  @Test("A stream with invalid contents is closed and requested again")
  func nonsense() async throws {
    let station = try await Station.start(1)
    let liar = try await ScriptedServer.start { _ in
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\n?????????\r\n"
    }
    station.links.setMembers([Station.member(2, ["http://127.0.0.1:\(liar.port)"])])
    try await station.log.wait(for: "failed to decode a stream of messages")
    try await eventually { liar.requests > 4 }
    #expect(station.node.notes.allSatisfy { if case .message = $0 { false } else { true } })
  }
}
