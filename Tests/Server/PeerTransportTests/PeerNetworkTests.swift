import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("Messages between members", .timeLimit(.minutes(2)))
struct PeerNetworkTests {
  @Test("Messages arrive in order at the member they are addressed to")
  func delivers() async throws {
    let stations = try await Station.cluster(1, 2, 3)
    let messages = [(2, 1), (3, 2), (2, 3), (2, 4), (3, 5)].map { to, index in
      RaftMessage.numbered(UInt64(index), from: 1, to: UInt64(to))
    }
    stations[0].links.send(messages)
    for index in [1, 3, 4] as [UInt64] { #expect(try await stations[1].node.nextMessage().index == index) }
    for index in [2, 5] as [UInt64] { #expect(try await stations[2].node.nextMessage().index == index) }
    stations[1].send(.numbered(9, from: 2, to: 1))
    #expect(try await stations[0].node.nextMessage() == .numbered(9, from: 2, to: 1))
  }

  @Test("Messages can contain small and large entries")
  func appends() async throws {
    let stations = try await Station.cluster(1, 2)
    var index: UInt64 = 0
    let messages = [0, 10, 100_000, 0, 3_000_000, 1].map { size -> RaftMessage in
      var message = RaftMessage.numbered(index, from: 1, to: 2, .msgApp)
      message.logTerm = 1
      message.commit = index
      message.entries = (1...3 as ClosedRange<UInt64>).map { offset in
        .with {
          $0.term = 1; $0.index = index + offset; $0.data = Data(repeating: 7, count: size)
        }
      }
      index += 3
      return message
    }
    stations[0].links.send(messages)
    for message in messages { #expect(try await stations[1].node.nextMessage() == message) }
    #expect(stations[0].metric("etcd_network_peer_sent_bytes_total{To=\"2\"}") ?? 0 > 9_300_000)
    #expect(stations[1].metric("etcd_network_peer_received_bytes_total{From=\"1\"}") ?? 0 > 9_300_000)
  }

  @Test("Messages are posted one by one until the other member has opened a stream")
  func posts() async throws {
    let one = try await Station.start(1)
    let other = try await Station.start(2)
    one.links.setMembers([one.member, other.member])
    one.send(.numbered(5, from: 1, to: 2))
    #expect(try await other.node.nextMessage() == .numbered(5, from: 1, to: 2))
    #expect(one.links.connectedTime(of: 2) == nil)
  }

  @Test("Messages reach a member that isn't known yet, at the URLs in its own requests")
  func strangers() async throws {
    let behind = try await Station.start(1)
    let new = try await Station.start(2)
    new.links.setMembers([behind.member])
    new.send(.numbered(1, from: 2, to: 1))
    _ = try await behind.node.nextMessage()
    behind.send(.numbered(2, from: 1, to: 2))
    #expect(try await new.node.nextMessage().index == 2)
  }

  @Test("Members reconnect after a restart, and the loss of the connection is reported")
  func restarts() async throws {
    let stations = try await Station.cluster(1, 2, 3)
    await stations[1].stop()
    for station in [stations[0], stations[2]] {
      #expect(try await station.node.next { if case .lost(let member) = $0 { member } else { nil } } == 2)
      #expect(station.links.connectedTime(of: 2) == nil)
    }
    stations[0].send(.numbered(1, from: 1, to: 2))
    #expect(try await stations[0].node.next { if case .unreachable(let member) = $0 { member } else { nil } } == 2)

    let back = try await Station.start(2, port: stations[1].port)
    back.links.setMembers(stations.map(\.member))
    try await stations[0].connected(to: 2)
    stations[0].send(.numbered(2, from: 1, to: 2))
    #expect(try await back.node.nextMessage { $0.index == 2 }.from == 1)
    #expect(!stations[2].node.notes.contains { if case .lost(1) = $0 { true } else { false } })
  }

  @Test("A member is reached at any of its URLs")
  func severalURLs() async throws {
    let one = try await Station.start(1)
    let other = try await Station.start(2)
    let dead = ["http://127.0.0.1:\(FreePort.pick())", "no URL"]
    one.links.setMembers([Station.member(2, dead + [other.url])])
    other.links.setMembers([Station.member(1, [dead[0], one.url])])
    try await one.connected(to: 2)
    one.send(.numbered(1, from: 1, to: 2))
    #expect(try await other.node.nextMessage().index == 1)
  }

  @Test("Messages from another cluster are refused, and both members log it")
  func otherCluster() async throws {
    let one = try await Station.start(1)
    let other = try await Station.start(2, cluster: 0xbad)
    one.links.setMembers([other.member])
    other.links.setMembers([one.member])
    try await one.log.wait(
      for: "request sent was ignored by remote peer due to cluster ID mismatch", "remote-peer-cluster-id=bad")
    try await one.log.wait(for: "request cluster ID mismatch", "remote-peer-id=2", "remote-peer-cluster-id=bad")
    try await other.log.wait(for: "request cluster ID mismatch", "remote-peer-id=1", "remote-peer-cluster-id=c0ffee")
    one.send(.numbered(1, from: 1, to: 2))
    _ = try await one.node.next { if case .unreachable(2) = $0 { true } else { nil } }
    #expect(one.links.connectedTime(of: 2) == nil)
    #expect(other.node.notes.isEmpty)
  }

  @Test("A removed member is notified when it sends a message or opens a stream")
  func removed() async throws {
    let stations = try await Station.cluster(1, 2)
    stations[0].node.remove(2)
    stations[0].links.setMembers([stations[0].member])
    try await stations[1].node.next { if case .removed = $0 { () } else { nil } }

    let late = try await Station.start(2)
    late.links.setMembers([stations[0].member])
    try await late.node.next { if case .removed = $0 { () } else { nil } }
  }

  @Test("Messages to a member that doesn't read use limited memory, and are reported as lost")
  func slowReader() async throws {
    let one = try await Station.start(1)
    one.links.setMembers([Station.member(2, ["http://127.0.0.1:\(FreePort.pick())"])])
    let reader = try await SilentReader(
      port: one.port, asking: "/raft/stream/msgapp/2",
      headers: PeerIdentity(clusterID: Station.clusterID, memberID: 2, peerURLs: []).headers(to: 1))
    let piece = Data(repeating: 0, count: 1 << 20)
    for index in 0..<100 as Range<UInt64> {
      var message = RaftMessage.numbered(index, from: 1, to: 2, .msgApp)
      message.entries = [
        .with {
          $0.index = index + 1; $0.term = 1; $0.data = piece
        }
      ]
      one.send(message)
    }
    _ = try await one.node.next { if case .unreachable(2) = $0 { true } else { nil } }
    try await one.log.wait(for: "dropped Raft messages")
    withExtendedLifetime(reader) {}
  }

  @Test("No messages are delivered after closing")
  func closed() async throws {
    let stations = try await Station.cluster(1, 2)
    await stations[1].links.close()
    stations[0].send(.numbered(1, from: 1, to: 2))
    _ = try await stations[0].node.next { if case .unreachable(2) = $0 { true } else { nil } }
    #expect(stations[1].node.notes.isEmpty)
    let result = try await awaitCallback { done in
      stations[1].links.ask(1, .versions, timeout: .seconds(1)) { done($0) }
    }
    #expect(throws: EtcdError.stopped) { try result.get() }
  }
}

extension Station {
  /// The value of a metric, by its name and labels.
  func metric(_ name: String) -> Double? {
    String(decoding: network.metrics.text(), as: UTF8.self).split(separator: "\n")
      .first { $0.hasPrefix(name + " ") }.flatMap { Double($0.dropFirst(name.count + 1)) }
  }
}
