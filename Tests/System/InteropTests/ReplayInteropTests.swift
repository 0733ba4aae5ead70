import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

@Suite("--replay on the WAL of real etcd", .timeLimit(.minutes(10))) struct ReplayInteropTests {
  private let folder = TemporaryFolder()

  @Test("The replayed keys equal the live cluster's at random revisions", .needsEtcd, arguments: RealEtcd.releases)
  func randomHistory(release: RealEtcd.Release) async throws {
    var history = try await RandomHistory(release, seed: TestSeed.make())
    let steps = TestTier.count(everyday: 100, merge: 250)
    let backup = folder.file("backup.db")
    try await history.run(steps)
    _ = try await history.etch("snapshot save \(backup)")
    let samplesBeforeBackup = history.samples.count
    try await history.run(steps)
    let middle = try await history.writeAndDescribeEverything()
    try await history.run(steps)
    let end = try await history.writeAndDescribeEverything()
    _ = try await history.root.compact(
      .with {
        $0.revision = end.revision
        $0.physical = true
      })

    let alone = ["--replay", history.member.dataDirectory]
    let ontoBackup = ["--from-snapshot", backup] + alone
    for (flags, samples) in [(alone, history.samples[...]), (ontoBackup, history.samples[samplesBeforeBackup...])] {
      let reads = samples.map { "\(RandomHistory.readKeys) --rev \($0.revision)\n" }.joined()
      let replayed = try await etch(flags, input: reads + RandomHistory.readEverything)
      #expect(replayed.text == samples.map(\.text).joined() + end.text, "\(replayed.errorText)")
      #expect(replayed.errorText.contains(" to \(end.revision)\n") && !replayed.errorText.contains("warning"))
    }

    let saved = folder.file("middle.db")
    let output = try await etch(ontoBackup + ["--until", "\(middle.revision)", "snapshot", "save", saved])
    try #require(output.status == 0, "\(output)")
    #expect(try await etch(["--from-snapshot", saved], input: RandomHistory.readEverything).text == middle.text)
    let log = try await etch(alone + ["log", "/signed"]).text
    #expect(log == "/signed@\(middle.revision) PUT by alice\n1\n/signed@\(end.revision) PUT by alice\n1\n")
    await history.close()
  }

  @Test("A member is replayed while it is written to, and its files stay unchanged", .needsEtcd35)
  func runningMember() async throws {
    let etcd = try await RealEtcd.start(RealEtcd.newest)
    let backup = folder.file("backup.db")
    try #require(try await etcd.etch(input: "put a 1\nsnapshot save \(backup)").status == 0)
    func replay() async throws {
      let output = try await etch("--from-snapshot", backup, "--replay", etcd.dataDirectory, "get", "a")
      #expect(output.text == "a\n1\n" && !output.errorText.contains("cannot verify"), "\(output)")
    }
    let client = try RemoteEtcd(.init(endpoints: [etcd.clientURL]))
    let writer = Task {
      while !Task.isCancelled { _ = try? await client.put(PutRequest("b", String(repeating: "x", count: 1000))) }
    }
    defer { writer.cancel() }
    for _ in 1...4 { try await replay() }
    writer.cancel()
    await client.close()
    etcd.kill()
    func listing() async throws -> String {
      try await Program.run("ls", ["-lR", "--full-time", etcd.dataDirectory + "/member"]).text
    }
    let before = try await listing()
    try await replay()
    #expect(try await listing() == before)
  }

  @Test(
    "The WAL of a cluster that was restored with the same IDs needs a backup from after the restore", .needsEtcd35,
    arguments: [RealEtcd.Release.v35, .etch])
  func restoredCluster(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    let (before, after) = (folder.file("before.db"), folder.file("after.db"))
    try #require(try await etcd.etch(input: "put a 1\nput b 1\nput c 1\nsnapshot save \(before)").status == 0)
    etcd.stop()
    try FileManager.default.removeItem(atPath: etcd.dataDirectory)
    let restored = try await etch(
      "snapshot", "restore", before, "--data-dir", etcd.dataDirectory, "--name", etcd.name, "--initial-cluster",
      etcd.initialCluster, "--initial-advertise-peer-urls", etcd.peerURL)
    try #require(restored.status == 0, "\(restored)")
    try await etcd.restart()
    let puts = (1...20).map { "put d \($0)\n" }.joined()
    try #require(try await etcd.etch(input: puts + "snapshot save \(after)\nput e 1").status == 0)
    etcd.stop()

    for flags in [[], ["--from-snapshot", before]] {
      let refused = try await etch(flags + ["--replay", etcd.dataDirectory, "get", "e"])
      #expect(refused.status == 1 && refused.errorText.contains("the cluster was restored"), "\(refused)")
    }
    let replayed = try await etch("--from-snapshot", after, "--replay", etcd.dataDirectory, "get", "e")
    #expect(replayed.text == "e\n1\n" && !replayed.errorText.contains("warning"), "\(replayed)")
  }

  @Test(
    "A running member's files are not overwritten, but a locked backup beside them is", .needsEtcd35,
    arguments: [RealEtcd.Release.v35, .etch])
  func savingOverRunningMember(release: RealEtcd.Release) async throws {
    let etcd = try await RealEtcd.start(release)
    for file in ["snap/db", "wal/0000000000000000-0000000000000000.wal"] {
      for command in ["snapshot save", "export a", "get a >", "get a >>"] {
        let output = try await etch(
          "--nodes", "1", "-c", "put a 1", "-c", "\(command) \(etcd.dataDirectory)/member/\(file)")
        #expect(output.status != 0 && output.errorText.contains("a running member"), "\(command) \(file): \(output)")
      }
    }
    let backup = "\(etcd.dataDirectory)/db"
    let descriptor = open(backup, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
    defer { close(descriptor) }
    try #require(flock(descriptor, LOCK_EX) == 0)
    let output = try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(backup)")
    #expect(output.status == 0, "\(output)")
    etcd.kill()
  }
}

/// Sends random requests to three members with authentication, and samples the keys on the way.
private struct RandomHistory {
  typealias Sample = (revision: Int64, text: String)

  static let readKeys = "get '' --prefix -w ndjson"
  static let readEverything = "\(readKeys)\nuser list\nrole get limited\nlease list | sort\n"

  let root: RemoteEtcd
  private(set) var samples: [Sample] = []
  private let cluster: [RealEtcd]
  private var operations: RandomOperations
  private var generator: SeededGenerator
  private let alice: RemoteEtcd

  /// Gets all requests. In etcd 3.5, the other members apply even a transaction that fails on a compacted revision.
  var member: RealEtcd { cluster[0] }

  init(_ release: RealEtcd.Release, seed: UInt64) async throws {
    // A stall longer than the election timeout aborts a leadership transfer, or fails a write.
    let flags = ["--bcrypt-cost", "4", "--election-timeout", "5000"]
    cluster = try await RealEtcd.startCluster(of: 3, release, .init(arguments: flags))
    operations = RandomOperations(seed: seed)
    generator = SeededGenerator(seed: seed)
    let setup = try await cluster[0].etch(
      input: """
        user add root:secret
        user grant-role root root
        user add alice:secret
        role add limited
        role grant-permission limited readwrite /signed
        user grant-role alice limited
        auth enable
        """)
    try #require(setup.status == 0, "\(setup)")
    root = try Self.client(of: cluster[0], as: "root")
    alice = try Self.client(of: cluster[0], as: "alice")
  }

  func etch(_ script: String) async throws -> String {
    let output = try await member.etch("--user", "root:secret", input: script)
    try #require(output.status == 0, "\(script): \(output)")
    return output.text
  }

  /// Changes the users and the leader, and then sends the requests.
  mutating func run(_ count: Int) async throws {
    let prefix = "k\(Int.random(in: 1...9, using: &generator))"
    _ = try await etch(
      "user add user\(samples.count):secret\nrole grant-permission limited readwrite \(prefix) --prefix")
    try await moveLeader()
    let sampled = (0..<3).map { _ in Int.random(in: 0..<count, using: &generator) }
    for step in 0..<count {
      let operation = operations.next()
      let answer = await operation.answer(of: sender(of: operation))
      operations.revision = max(operations.revision, answer.revision)
      if sampled.contains(step) { samples.append(try await sample(Self.readKeys)) }
    }
  }

  func writeAndDescribeEverything() async throws -> Sample {
    _ = try await alice.put(PutRequest("/signed", "1"))
    return try await sample(Self.readEverything)
  }

  func close() async {
    await root.close()
    await alice.close()
  }

  /// Most of alice's writes are refused. She sends no transactions, whose permissions old releases don't fully check.
  private mutating func sender(of operation: RandomOperations.Operation) -> RemoteEtcd {
    switch operation {
    case .put, .revoke: Int.random(in: 0..<3, using: &generator) == 0 ? alice : root
    default: root
    }
  }

  private func sample(_ script: String) async throws -> Sample {
    (try await root.range(RangeRequest("k")).header.revision, try await etch(script))
  }

  private func moveLeader() async throws {
    let leader = try await root.status(.init(), at: member.clientURL).leader
    let follower = try #require(try await root.memberList(.init()).members.first { $0.id != leader })
    _ = try await etch("move-leader \(String(follower.id, radix: 16))")
  }

  private static func client(of member: RealEtcd, as user: String) throws -> RemoteEtcd {
    var configuration = RemoteEtcd.Configuration(endpoints: [member.clientURL])
    configuration.user = .init(name: user, password: "secret")
    configuration.commandTimeout = testTimeout
    return try RemoteEtcd(configuration)
  }
}
