import EtcdAPI
import EtcdServer
import Foundation
import NIOCore
import NIOPosix
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("Questions between members", .timeLimit(.minutes(1)))
struct PeerQuestionTests {
  private func ask(
    _ station: Station, _ member: UInt64, _ question: PeerQuestion, timeout: Duration = .seconds(10)
  ) async throws -> Result<PeerAnswer, EtcdError> {
    try await awaitCallback { done in
      station.links.ask(member, question, timeout: timeout) { done($0) }
    }
  }

  @Test("Questions and answers arrive unchanged")
  func answers() async throws {
    let stations = try await Station.cluster(1, 2)
    let members = [Station.member(7, ["http://127.0.0.1:1"]), stations[0].member]
    stations[1].node.answerQuestions { question in
      switch question {
      case .renewLease(let id): .success(.leaseRenewed(timeToLive: id * 2))
      case .timeToLive(let request):
        .success(
          .timeToLive(
            .with {
              $0.id = request.id; $0.grantedTtl = 30; $0.keys = request.keys ? [Data([0, 255])] : []
            }))
      case .promote(let id, "token"): .success(.promoted(members.filter { $0.id == id }))
      case .promote: .failure(.userEmpty)
      case .hashKV(let revision):
        .success(
          .hashKV(
            .with {
              $0.hash = .max; $0.compactRevision = -1; $0.header.revision = revision
            }))
      case .members: .success(.members(clusterID: Station.clusterID, members))
      case .versions: .success(.versions(server: "3.5.1", cluster: "3.5.0"))
      }
    }
    func expect(_ question: PeerQuestion, _ matches: (PeerAnswer) -> Bool) async throws {
      let answer = try await ask(stations[0], 2, question).get()
      #expect(matches(answer), "\(question): \(answer)")
    }
    try await expect(.renewLease(21)) { if case .leaseRenewed(42) = $0 { true } else { false } }
    try await expect(
      .timeToLive(
        .with {
          $0.id = -5; $0.keys = true
        })
    ) {
      if case .timeToLive(let response) = $0 { response.id == -5 && response.keys == [Data([0, 255])] } else { false }
    }
    try await expect(.promote(7, token: "token")) { if case .promoted([members[0]]) = $0 { true } else { false } }
    try await expect(.hashKV(revision: 9)) {
      if case .hashKV(let response) = $0 { response.hash == .max && response.header.revision == 9 } else { false }
    }
    try await expect(.members) { if case .members(Station.clusterID, members) = $0 { true } else { false } }
    try await expect(.versions) { if case .versions("3.5.1", "3.5.0") = $0 { true } else { false } }
  }

  @Test("Errors arrive unchanged")
  func errors() async throws {
    let stations = try await Station.cluster(1, 2)
    let notReady = EtcdError(
      .failedPrecondition, "etcdserver: can only promote a learner member which is in sync with leader")
    for (question, error) in [
      (.renewLease(1), .leaseNotFound), (.renewLease(1), .notLeader), (.renewLease(1), .timeout),
      (.timeToLive(.init()), .leaseNotFound), (.promote(1), .memberNotFound), (.promote(1), .memberNotLearner),
      (.promote(1), notReady), (.hashKV(revision: 1), .compacted), (.hashKV(revision: 1), .futureRevision),
    ] as [(PeerQuestion, EtcdError)] {
      stations[1].node.answerQuestions { _ in .failure(error.explained(cause: "a reason")) }
      let answer = try await ask(stations[0], 2, question)
      #expect(throws: error, "\(question)") { try answer.get() }
    }
  }

  @Test("A question to a member that doesn't answer fails with the cause")
  func silence() async throws {
    let (one, silent) = (try await Station.start(1), SilentListener())
    let dead = FreePort.pick()
    one.links.setMembers([
      Station.member(2, ["http://127.0.0.1:\(silent.port)"]), Station.member(3, ["http://127.0.0.1:\(dead)"]),
    ])
    func cause(_ member: UInt64, _ timeout: Duration) async throws -> String? {
      guard case .failure(let error) = try await ask(one, member, .versions, timeout: timeout) else { return nil }
      return error.cause
    }
    #expect(
      try await cause(2, .milliseconds(100)) == "http://127.0.0.1:\(silent.port): timed out waiting for a response")
    #expect(try await cause(3, .seconds(9)) == "http://127.0.0.1:\(dead): connection refused")
    #expect(try await cause(4, .seconds(9)) == "its peer URLs are not known")
  }

  private static let questions: [PeerQuestion] = [
    .renewLease(1), .timeToLive(.init()), .promote(1), .hashKV(revision: 1), .members, .versions,
  ]

  @Test("A question that names another cluster is refused, and one that names none is answered", arguments: questions)
  func foreignQuestion(question: PeerQuestion) async throws {
    let station = try await Station.start(1)
    station.node.answerQuestions { _ in .success(.leaseRenewed(timeToLive: 1)) }
    let (loop, url) = (MultiThreadedEventLoopGroup.singleton.next(), try EtcdURL(station.url))
    func response(naming clusters: UInt64...) async throws -> PeerResponse {
      try await loop.flatSubmit {
        var request = question.request
        request.headers += clusters.map { ("X-Etcd-Cluster-ID", hexadecimal($0)) }
        let (caller, promise) = (HTTPCaller(Dialer(loop: loop, tls: nil)), loop.makePromise(of: PeerResponse.self))
        caller.call(request, at: url, within: .seconds(10)) { result in
          caller.close()
          promise.completeWith(result.mapError { $0 })
        }
        return promise.futureResult
      }.get()
    }
    #expect(try await response().status == 200)
    #expect(try await response(naming: Station.clusterID).status == 200)
    let refusal = try await response(naming: 0xbad)
    #expect(refusal.status == 412 && refusal.text == "cluster ID mismatch")
  }

  @Test("An answer from another cluster is passed over, as older releases give one")
  func foreignAnswer() async throws {
    let stations = try await Station.cluster(1, 2)
    stations[1].node.answerQuestions { _ in .success(.hashKV(.with { $0.hash = 2 })) }
    let content = #"{"header":{},"hash":3}"#
    let foreign = try await ScriptedServer.start { _ in
      "HTTP/1.1 200 OK\r\nX-Etcd-Cluster-ID: bad\r\nContent-Length: \(content.count)\r\n\r\n\(content)"
    }
    let url = "http://127.0.0.1:\(foreign.port)"
    stations[0].links.setMembers([Station.member(2, [url, stations[1].url]), Station.member(3, [url])])
    let answer = try await ask(stations[0], 2, .hashKV(revision: 1)).get()
    if case .hashKV(let response) = answer { #expect(response.hash == 2) }
    let error = await #expect(throws: EtcdError.self) { try await ask(stations[0], 3, .hashKV(revision: 1)).get() }
    #expect(error?.cause == "\(url): it belongs to another cluster")
    withExtendedLifetime(foreign) {}
  }

  @Test("A question is repeated on a new connection if the old one was closed")
  func closedMeanwhile() async throws {
    let (statuses, heard) = try await answers(toThree: PeerRequest(method: .GET, path: "/version"))
    #expect(statuses == [200, 200, 200])
    #expect(heard == 5, "two requests were not answered, and repeated")
  }

  @Test("A request that isn't repeatable is never sent twice")
  func unrepeatable() async throws {
    let (statuses, heard) = try await answers(
      toThree: PeerRequest(method: .POST, path: "/raft", isRepeatable: false))
    #expect(statuses == [200, nil, 200])
    #expect(heard == 3)
  }

  /// Makes a request three times. The server answers the first request of each connection, and closes it at the second.
  ///
  /// - Returns: the statuses of the answers, nil for a failure, and the number of requests that the server received.
  private func answers(toThree request: PeerRequest) async throws -> (statuses: [Int?], heard: Int) {
    let server = try await ScriptedServer.start { request in
      request == 1 ? "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}" : nil
    }
    // Use the caller without a network, which would also open streams.
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let url = try EtcdURL("http://127.0.0.1:\(server.port)")
    let statuses = try await loop.flatSubmit {
      let caller = HTTPCaller(Dialer(loop: loop, tls: nil))
      let promise = loop.makePromise(of: [Int?].self)
      func ask(_ before: [Int?]) {
        if before.count == 3 { return promise.succeed(before) }
        caller.call(request, at: url, within: .seconds(10)) { result in ask(before + [try? result.get().status]) }
      }
      ask([])
      return promise.futureResult
    }.get()
    return (statuses, server.requests)
  }

  // MARK: Joining

  @Test("A joining member gets the members of the cluster from any of them")
  func fetchesCluster() async throws {
    let (joining, member) = (try await Station.start(1), try await Station.start(2))
    member.node.answerQuestions { member.tell($0) }
    let cluster = try await joining.network.fetchCluster(from: ["http://127.0.0.1:\(FreePort.pick())", member.url])
    #expect(cluster.clusterID == Station.clusterID)
    #expect(cluster.members == [member.member])

    member.node.answerQuestions { member.tell($0, version: "3.8.0") }
    let ahead = await #expect(throws: EtcdError.self) { try await joining.network.fetchCluster(from: [member.url]) }
    #expect(ahead?.message == "incompatible with current running cluster")
  }

  @Test("A joining member passes over one that doesn't know of its addition yet")
  func passesOverLaggingMember() async throws {
    let (joining, lagging, current) = try await (Station.start(1), Station.start(2), Station.start(3))
    let before = [lagging.member, current.member]
    lagging.node.answerQuestions { lagging.tell($0, members: before) }
    for members in [before + [joining.member], before] {
      current.node.answerQuestions { current.tell($0, members: members) }
      let cluster = try await joining.network.fetchCluster(from: [lagging.url, current.url], expecting: [joining.url])
      #expect(cluster.members == members)
    }
  }

  @Test("If no member can answer a joining one, the error contains the cause for each")
  func fetchFails() async throws {
    let (joining, alone) = (try await Station.start(1), try await Station.start(2))
    alone.node.answerQuestions { alone.tell($0, members: []) }
    let starting = try PeerNetwork(PeerNetwork.Configuration(peerURLs: []))
    let port = try #require(try await starting.listen(at: .host("127.0.0.1", port: 0), usesTLS: false))
    let (dead, secure) = (FreePort.pick(), "https://127.0.0.1:\(alone.port)")
    let error = await #expect(throws: EtcdError.self) {
      try await joining.network.fetchCluster(
        from: ["http://127.0.0.1:\(dead)", alone.url, "http://127.0.0.1:\(port)", secure, "there"])
    }
    let reasons = try #require(error?.cause).components(separatedBy: "; ")
    #expect(reasons.count == 5)
    #expect(reasons[0] == "http://127.0.0.1:\(dead): connection refused")
    #expect(reasons[1] == "\(alone.url): the peer returned an empty member list")
    #expect(reasons[2].contains("the member is starting"))
    #expect(reasons[3].hasPrefix("\(secure): the peer doesn't use TLS"), "\(reasons[3])")
    #expect(reasons[4] == "there: URL scheme must be http, https, unix, or unixs: there")
    await starting.close()
  }
}
