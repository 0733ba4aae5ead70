import DiskIO
import EtcdAPI
import EtcdState
import Synchronization
import Testing

@testable import EtcdServer

@Suite("The members that a starting node connects to", .timeLimit(.minutes(1))) struct KnownMembersTests {
  private static func member(_ id: UInt64, at url: String) -> Member {
    var member = Member()
    member.id = id
    member.peerUrls = [url]
    return member
  }

  private static let members = (1...3).map { member($0, at: "http://\($0):2380") }

  /// Starts member 1 of cluster 9.
  ///
  /// - Returns: the IDs and peer URLs that the transport was given.
  private func start(
    _ state: ClusterState, then changes: [RaftConfChange] = [], committed: UInt64 = 10, isFresh: Bool = false,
    _ bootstrap: ClusterBootstrap = .alone
  ) async throws -> [UInt64: [String]] {
    var configuration = NodeConfiguration(.folder("none"))
    configuration.bootstrap = bootstrap
    configuration.peerURLs = Self.members[0].peerUrls
    var identity = LogMetadata()
    identity.nodeID = 1
    identity.clusterID = 9
    var hardState = RaftHardState()
    hardState.term = 2
    hardState.commit = committed
    let entries = changes.enumerated().map { RaftEntry($1, index: 11 + UInt64($0), term: 2) }
    let recovered = RecoveredState(
      state: state, position: isFresh ? LogPosition() : LogPosition(index: 10, term: 2), entries: entries,
      hardState: isFresh ? RaftHardState() : hardState, identity: identity, isFresh: isFresh)
    let links = RecordingLinks()
    let node = try EtcdNode.boot(
      configuration, on: NullStorage(), recovered: recovered, in: NodeEnvironment(connect: { _, _ in links }))
    await node.close()
    return Dictionary(uniqueKeysWithValues: links.members.withLock { $0 }.map { ($0.id, $0.peerUrls) })
  }

  private func checkpoint(of members: [Member]) -> ClusterState {
    var state = ClusterState()
    for member in members { _ = state.apply(.membership(RaftConfChange(adding: member)), by: .root) }
    return state
  }

  @Test("The members come from the checkpoint and the committed entries after it")
  func recovered() async throws {
    let urls = { (members: [Member]) in Dictionary(uniqueKeysWithValues: members.map { ($0.id, $0.peerUrls) }) }
    let state = checkpoint(of: Self.members)
    #expect(try await start(state) == urls(Self.members))

    let (moved, added) = (Self.member(2, at: "http://moved:2380"), Self.member(4, at: "http://4:2380"))
    let changes = [
      RaftConfChange(updating: moved), RaftConfChange(adding: added), RaftConfChange(removing: 3),
      RaftConfChange(adding: Self.member(5, at: "http://5:2380")),
    ]
    #expect(try await start(state, then: changes, committed: 13) == urls([Self.members[0], moved, added]))
  }

  @Test("A joining member gets them from the cluster")
  func joining() async throws {
    let joining = ClusterBootstrap.joining(clusterID: 9, members: Self.members)
    #expect(try await start(ClusterState(), isFresh: true, joining).keys.sorted() == [1, 2, 3])
    #expect(try await start(ClusterState(), isFresh: true).isEmpty)
  }
}
