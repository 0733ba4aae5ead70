import EtcdAPI
import EtcdClient
import EtcdServices
import TestSupport
import Testing

@testable import ServerTestSupport

/// Compares the calls that members of etch and etcd accept as a learner, without a leader, and for a new token.
@Suite(.needsEtcd35, .timeLimit(.minutes(3))) struct AdmissionRouterTests {
  private typealias Watch = RawStream<WatchRequest, WatchResponse>
  private static let demand = [("hasleader", "true")]
  private static let key = RangeRequest("a")
  private static let staleKey = RangeRequest("a", serializable: true)
  private static let watchOfKey = WatchRequest.with { $0.createRequest.key = "a".data }

  @Test("A learner serves its status, serializable reads and snapshots") func learner() async throws {
    let expected = try await answersOfLearner(RealEtcd.newest)
    #expect(expected.count { $0.hasSuffix("unavailable: \(EtcdError.notSupportedForLearner.message)") } == 7)
    #expect(try await answersOfLearner(.etch) == expected)
  }

  private func answersOfLearner(_ release: RealEtcd.Release) async throws -> [String] {
    let initialMember = try await RealEtcd.start(release)
    let learner = RealEtcd.member(
      release, beside: [("first", initialMember.peerURL)], .init(arguments: ["--initial-cluster-state", "existing"]))
    let leading = try await RawPeer.connect(initialMember.clientAddress)
    let addition = MemberAddRequest.with {
      $0.peerUrls = [learner.peerURL]
      $0.isLearner = true
    }
    _ = await leading.ask(RPCs.memberAdd, addition)
    try await learner.restart()

    let peer = try await RawPeer.connect(learner.clientAddress)
    var answers = [
      "range: " + (await peer.ask(RPCs.range, Self.key)),
      "stale range: " + (await peer.ask(RPCs.range, Self.staleKey)),
      "put: " + (await peer.ask(RPCs.put, PutRequest("a"))),
      "members: " + (await peer.ask(RPCs.memberList, MemberListRequest())),
      "lease: " + (await peer.ask(RPCs.leaseGrant, LeaseGrantRequest())),
      "hash: " + (await peer.ask(RPCs.hashKV, HashKVRequest())),
    ]
    let status = await peer.ask(RPCs.status, StatusRequest())
    answers.append("status: \(status.contains("is_learner: true"))")
    let watch = try await Watch.open(RPCs.watch, on: peer)
    try? await watch.send(Self.watchOfKey)
    answers.append("watch: " + (try await watch.outcome()))
    let renewal = try await RawStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>.open(RPCs.leaseKeepAlive, on: peer)
    answers.append("renewal: " + (try await renewal.outcome()))
    let copy = try await RawStream<SnapshotRequest, SnapshotResponse>.open(RPCs.snapshot, on: peer)
    try await copy.send(SnapshotRequest())
    copy.stream.finish()
    answers.append("snapshot: \(try await copy.next()?.blob.isEmpty == false)")
    return answers
  }

  @Test("Calls that require a leader fail without one", arguments: [RealEtcd.newest, .etch])
  func leaderless(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 2, release)
    let peer = try await RawPeer.connect(members[0].clientAddress)
    let (demanding, content) = (
      try await Watch.open(RPCs.watch, on: peer, metadata: Self.demand),
      try await Watch.open(RPCs.watch, on: peer)
    )
    for watch in [demanding, content] {
      try await watch.send(Self.watchOfKey)
      #expect(try await watch.next()?.created == true)
    }
    members[1].kill()

    let refusal = "unavailable: \(EtcdError.noLeader.message)"
    #expect(try await demanding.outcome() == refusal)
    let late = try await Watch.open(RPCs.watch, on: peer, metadata: Self.demand)
    #expect(try await late.outcome() == refusal)
    #expect(
      await peer.ask(RPCs.range, Self.staleKey, metadata: Self.demand) == refusal)
    // Other calls still work if they don't need a quorum.
    #expect(await peer.ask(RPCs.range, Self.staleKey).contains("header"))
    try await content.send(.with { $0.progressRequest = WatchProgressRequest() })
    #expect(try await content.next()?.canceled == false)
  }

  @Test(
    "Calls that require a leader are accepted for an election timeout after its crash",
    arguments: [RealEtcd.newest, .etch])
  func lostLeader(release: RealEtcd.Release) async throws {
    // The survivor of two members can't elect a leader, so the test doesn't race with an election.
    var members = try await RealEtcd.startCluster(
      of: 2, release, .init(arguments: ["--heartbeat-interval", "100", "--election-timeout", "5000"]))
    let status = try await RemoteEtcd(members[0].clientURL).status(StatusRequest(), at: members[0].clientURL)
    if status.leader != status.header.memberID { members.reverse() }
    let survivor = try await RawPeer.connect(members[1].clientAddress)
    members[0].kill()
    if release == .etch {
      try await eventually { await survivor.ask(RPCs.status, StatusRequest()).contains(EtcdError.noLeader.message) }
    }

    let watch = try await Watch.open(RPCs.watch, on: survivor, metadata: Self.demand)
    try await watch.send(Self.watchOfKey)
    #expect(try await watch.next()?.created == true)
    try await eventually(every: .milliseconds(100)) {
      await survivor.ask(RPCs.range, Self.staleKey, metadata: Self.demand)
        == "unavailable: \(EtcdError.noLeader.message)"
    }
  }

  @Test("A removed member refuses the calls that it can no longer answer") func removed() async throws {
    let members = try await RealEtcd.startCluster(of: 3, .etch)
    let (peer, remaining) = (
      try await RawPeer.connect(members[0].clientAddress), try await RawPeer.connect(members[1].clientAddress)
    )
    let status = try await RawStream<StatusRequest, StatusResponse>.open(RPCs.status, on: peer)
    try await status.send(StatusRequest())
    let id = try #require(try await status.next()).header.memberID
    // Right after the start, no member may be removed.
    try await eventually { await remaining.ask(RPCs.memberRemove, .with { $0.id = id }).contains("header") }
    #expect(await peer.ask(RPCs.put, PutRequest("a")) == "unavailable: \(EtcdError.stopped.message)")
  }

  @Test("A token from one member works on the others at once", arguments: [RealEtcd.newest, .etch])
  func login(release: RealEtcd.Release) async throws {
    let members = try await RealEtcd.startCluster(of: 3, release)
    var peers: [RawPeer] = []
    for member in members { peers.append(try await RawPeer.connect(member.clientAddress)) }
    let (name, password) = ("root", "pw")
    let user = AuthUserAddRequest.with { ($0.name, $0.password) = (name, password) }
    _ = await peers[0].ask(RPCs.userAdd, user)
    let grant = AuthUserGrantRoleRequest.with { ($0.user, $0.role) = (name, name) }
    _ = await peers[0].ask(RPCs.userGrantRole, grant)
    _ = await peers[0].ask(RPCs.authEnable, AuthEnableRequest())
    let login = AuthenticateRequest.with { ($0.name, $0.password) = (name, password) }
    for _ in 0..<5 {
      let answer = await peers[0].ask(RPCs.authenticate, login)
      let token = String(try #require(answer.firstMatch(of: /token: "(.*)"/)).1)
      for peer in peers {
        let found = await peer.ask(RPCs.range, Self.staleKey, metadata: [("token", token)])
        #expect(found.contains("header"))
      }
    }
    // For a token with an index in the distant future, etcd waits. etch refuses it.
    if release != .etch { return }
    let invented = [("token", "abcdefghijklmnop.123456789")]
    let refusal = await peers[1].ask(RPCs.range, Self.staleKey, metadata: invented)
    #expect(refusal == "unauthenticated: \(EtcdError.invalidAuthToken.message)")
  }
}
