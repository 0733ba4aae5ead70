import EtcdAPI
import EtcdClient
import Foundation
import Synchronization
import Testing

@testable import ServerTestSupport
@testable import TestSupport

/// Restarts members that have checkpoints in their folders. They must find the others by the URLs on disk, in any order.
@Suite(.timeLimit(.minutes(3))) struct RestartTests {
  private static let options = RealEtcd.Options(arguments: [
    "--snapshot-count", "10", "--experimental-initial-corrupt-check",
  ])

  private func put(_ keys: Range<Int>, on member: RealEtcd) async throws {
    let output = try await member.etch(input: keys.map { "put k\($0) v\n" }.joined())
    #expect(output.text == String(repeating: "OK\n", count: keys.count), "\(output)")
  }

  private func start(_ members: [RealEtcd]) async throws {
    for member in members { try member.spawn() }
    for member in members { try await member.waitUntilServing() }
  }

  @Test("A cluster has all its keys after every member was stopped")
  func wholeCluster() async throws {
    let members = try await RealEtcd.startCluster(of: 3, .etch, Self.options)
    try await put(0..<30, on: members[0])
    for member in members { member.stop() }
    try await start(members)
    try await put(30..<40, on: members[1])
    for member in members { member.kill() }
    try await start(members)
    #expect(try await members[2].etcdctl("get", "--prefix", "k", "--keys-only").text.matches(of: /k\d+/).count == 40)
  }

  /// Saves a snapshot of a server that has one key.
  private func snapshot(of value: String, in folder: TemporaryFolder) async throws -> String {
    let source = try await RealEtcd.start(.etch)
    let path = folder.file("\(value).db")
    let output = try await source.etch("-c", "put k \(value)", "-c", "snapshot save \(path)")
    try #require(output.status == 0, "\(output)")
    return path
  }

  private func restore(_ snapshot: String, to member: RealEtcd) async throws {
    let output = try await etch(
      "snapshot", "restore", snapshot, "--data-dir", member.dataDirectory, "--name", member.name, "--initial-cluster",
      member.initialCluster, "--initial-advertise-peer-urls", member.peerURL)
    try #require(output.status == 0, "\(output)")
  }

  @Test("A snapshot restored to three members forms a cluster, which a member with other data can't join")
  func restored() async throws {
    let folder = TemporaryFolder()
    let (one, other) = (try await snapshot(of: "one", in: folder), try await snapshot(of: "other", in: folder))
    let members = try await RealEtcd.startCluster(of: 3, .etch, Self.options) { try await restore(one, to: $0) }
    #expect(try await members[2].etcdctl("get", "k").text == "k\none\n")

    members[2].stop()
    try FileManager.default.removeItem(atPath: members[2].dataDirectory)
    try await restore(other, to: members[2])
    await #expect(throws: Program.Failure.self) { try await members[2].restart() }
    #expect(members[2].log.contains("found data inconsistency with peers"), "\(members[2].log)")
  }

  @Test("The last member of a cluster starts alone after the others were removed")
  func lastMember() async throws {
    let members = try await RealEtcd.startCluster(of: 2, .etch, .init(arguments: ["--strict-reconfig-check=false"]))
    let list = try await members[0].etcdctl("member", "list")
    let id = try #require(list.text.split(separator: "\n").first { $0.contains("node-b") }?.prefix { $0 != "," })
    let removed = try await members[0].etcdctl("member", "remove", String(id))
    members[0].kill()
    #expect(removed.status == 0, "\(removed)")
    try await members[0].restart()
    try await put(0..<1, on: members[0])
  }

  @Test("A restarted member serves clients only after catching up")
  func catchingUp() async throws {
    let members = try await RealEtcd.startCluster(of: 3, .etch)
    _ = try await members[0].etch("put", "k", "old")
    members[2].stop()
    // A write that was on its way to a stopped leader fails.
    try await eventually { try await members[0].etch("put", "k", "new", environment: .defaultTimeouts).status == 0 }
    for member in members[..<2] { member.freeze() }
    try members[2].spawn()
    try await eventually { FreePort.isListening(members[2].clientPort) }
    // Thaw the others once the client either reports that it is kept waiting, or has its answer.
    let mayThaw = Atomic(false)
    let etcd = try RemoteEtcd(members[2].clientURL) {
      $0.waitObserver = .init(reportDelay: .milliseconds(500)) { _ in mayThaw.store(true, ordering: .relaxed) }
    }
    try await withChildTasks { children in
      let read = children.start {
        defer { mayThaw.store(true, ordering: .relaxed) }
        return try await etcd.range(RangeRequest("k", serializable: true))
      }
      try await eventually { mayThaw.load(ordering: .relaxed) }
      for member in members[..<2] { member.thaw() }
      #expect(try await read.value().values == ["new"])
    }
  }

  @Test("After a rolling restart, the members elect a new leader when theirs dies")
  func rolling() async throws {
    let members = try await RealEtcd.startCluster(of: 3, .etch, Self.options)
    try await put(0..<30, on: members[0])
    // Adds the others to the endpoint of the first.
    let status = try await members[0].etcdctl(
      "--endpoints", members.dropFirst().map(\.clientURL).joined(separator: ","), "endpoint", "status", "-w", "simple")
    let leader = try #require(status.text.split(separator: "\n").firstIndex { $0.contains(", true, ") }, "\(status)")
    let followers = members.enumerated().filter { $0.offset != leader }.map(\.element)
    for member in [followers[0], followers[1], followers[0]] {
      try await member.restart()
      try await put(0..<10, on: member)
    }
    members[leader].kill()
    // A write that was on its way to the old leader fails.
    try await eventually { try await followers[0].etch("put", "k", "v", environment: .defaultTimeouts).status == 0 }
  }
}
