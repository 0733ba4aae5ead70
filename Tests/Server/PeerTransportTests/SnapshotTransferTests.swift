import EtcdAPI
import EtcdServer
import NIOCore
import TestSupport
import Testing

@testable import PeerTransport
@testable import ServerTestSupport

@Suite("Snapshots between members", .timeLimit(.minutes(2)))
struct SnapshotTransferTests {
  private func bytes(_ snapshot: SnapshotMessage) -> [UInt8] {
    StreamedCheckpoint(snapshot.checkpoint).read(.max) { Array($0) }
  }

  @Test("A snapshot arrives unchanged, and its delivery is reported", arguments: [(0, 0), (3, 10), (300, 100_000)])
  func arrives(keys: Int, valueSize: Int) async throws {
    let stations = try await Station.cluster(1, 2)
    let sent = SnapshotMessage.sample(to: 2, keys: keys, valueSize: valueSize)
    stations[0].links.send(sent)
    let received = try await stations[1].node.next { if case .snapshot(let snapshot) = $0 { snapshot } else { nil } }
    #expect(received.message == sent.message)
    #expect(received.checkpoint.position == sent.checkpoint.position)
    #expect(bytes(received) == bytes(sent))
    #expect(received.isFileReusable)
    let report = try await stations[0].node.next {
      if case .sentSnapshot(let to, let isDelivered) = $0 { (to, isDelivered) } else { nil }
    }
    #expect(report == (2, true))
    #expect(stations[0].metric("etcd_network_snapshot_send_success{To=\"2\"}") == 1)
    #expect(stations[1].metric("etcd_network_snapshot_receive_success{From=\"1\"}") == 1)
    #expect(stations[1].metric("etcd_network_snapshot_receive_inflights_total{From=\"1\"}") == 0)
  }

  @Test("A snapshot is reported as undelivered if the member is unknown, unreachable, or has no space")
  func fails() async throws {
    let stations = try await Station.cluster(1, 2)
    func report() async throws -> Bool {
      try await stations[0].node.next { if case .sentSnapshot(_, let isDelivered) = $0 { isDelivered } else { nil } }
    }
    stations[0].links.send(SnapshotMessage.sample(to: 9, keys: 0))
    #expect(try await report() == false)
    await stations[1].stop()
    stations[0].links.send(SnapshotMessage.sample(to: 2, keys: 0))
    #expect(try await report() == false)

    let full = try await Station.start(2, port: stations[1].port) { $0.snapshotDirectory = "/none" }
    full.links.setMembers(stations.map(\.member))
    stations[0].links.send(SnapshotMessage.sample(to: 2, keys: 1000))
    #expect(try await report() == false)
    try await stations[0].log.wait(for: "failed to send database snapshot", "No such file or directory")
    #expect(full.node.notes.isEmpty)
  }

  @Test("An invalid snapshot is refused, and leaves no file")
  func malformed() async throws {
    let station = try await Station.start(1)
    let identity = PeerIdentity(clusterID: Station.clusterID, memberID: 2, peerURLs: []).headers()
    func post(_ content: ByteBuffer) async throws -> HTTPAnswer {
      try await HTTPClient.request(
        "POST", "/raft/snapshot", headers: identity, bytes: Array(content.readableBytesView), to: station.port)
    }
    #expect(try await post(ByteBuffer()).status == 400)
    #expect(try await post(ByteBuffer(repeating: 0xff, count: 100)).status == 400)
    var buffer = ByteBuffer()
    buffer.writeFramed(RaftMessage.numbered(1, from: 2, to: 1))
    #expect(try await post(buffer).body == "wrong raft message type\n")
    buffer.clear()
    buffer.writeFramed(SnapshotMessage.sample(to: 1, keys: 0).head)
    buffer.writeRepeatingByte(1, count: 100_000)
    let answer = try await post(buffer)
    #expect(answer.status == 500)
    #expect(answer.body.hasPrefix("failed to save KV snapshot"))
    #expect(station.node.notes.isEmpty)
    #expect(station.metric("etcd_network_snapshot_receive_inflights_total{From=\"2\"}") == 0)
  }
}
