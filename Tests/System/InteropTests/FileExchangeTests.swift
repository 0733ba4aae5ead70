import Foundation
import TestSupport
import Testing

/// Exchanges snapshots and data folders between etcd and etch.
@Suite(.needsEtcd35, .timeLimit(.minutes(5))) struct FileExchangeTests {
  private func start(_ release: RealEtcd.Release, on folder: String, _ flags: [String] = []) async throws -> RealEtcd {
    try await .startTwin(release, ["--data-dir", folder] + flags)
  }

  @Test("A snapshot of etch is restored by etcdutl and served by etcd", arguments: [1_000, 100_000], RealEtcd.since35)
  func ourSnapshot(keys: Int, release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let server = try await start(.etch, on: folder.file("ours"))
    let expected = try await Contents(keys: keys).write(to: server)
    let snapshot = folder.file("snapshot.db")
    let saved = try await server.etch("snapshot", "save", snapshot)
    #expect(saved.status == 0, "\(saved)")
    server.stop()

    // The status follows the release of the file, and later releases count its keys differently.
    let etcdutl = try #require(RealEtcd.program("etcdutl", .v35))
    for format in ["simple", "json", "fields", "table"] {
      let theirs = try await Program.run(etcdutl, ["snapshot", "status", snapshot, "-w", format])
      #expect(theirs.status == 0, "\(theirs)")
      #expect(try await etch("snapshot", "status", snapshot, "-w", format).text == theirs.text)
    }
    try await restore(try #require(RealEtcd.program("etcdutl", release)), snapshot, to: folder.file("restored"))
    let real = try await start(release, on: folder.file("restored"))
    #expect(try await Contents.read(from: real).withoutAlarms == expected.withoutAlarms)
  }

  @Test("A snapshot of etcd is restored and served by etch", arguments: [1_000, 100_000], RealEtcd.since35)
  func theirSnapshot(keys: Int, release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let server = try await start(release, on: folder.file("theirs"), ["--unsafe-no-fsync"])
    let expected = try await Contents(keys: keys).write(to: server)
    let snapshot = folder.file("snapshot.db")
    let saved = try await server.etcdctl("snapshot", "save", snapshot)
    #expect(saved.status == 0, "\(saved)")
    server.stop()

    try await restore(Program.etch, snapshot, to: folder.file("restored"))
    let ours = try await start(.etch, on: folder.file("restored"))
    #expect(try await Contents.read(from: ours).withoutAlarms == expected.withoutAlarms)
    ours.stop()

    // etcd must also serve a folder that etch restored.
    try await restore(Program.etch, snapshot, to: folder.file("restored for etcd"))
    let real = try await start(release, on: folder.file("restored for etcd"))
    #expect(try await Contents.read(from: real).withoutAlarms == expected.withoutAlarms)
  }

  @Test("A data folder of etcd is served by etch, then by etcd again", arguments: RealEtcd.releases)
  func theirFolder(release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let server = try await start(release, on: folder.file("data"))
    var expected = try await Contents(keys: 1_000).write(to: server)
    server.kill()

    let ours = try await start(.etch, on: folder.file("data"))
    #expect(try await Contents.read(from: ours) == expected)
    expected = try await Contents(keys: 200, prefix: "more").write(to: ours)
    ours.stop()

    // As after an upgrade to 3.5, the log has entries that etcd 3.4 can't read.
    guard release != .v34 else { return }
    let again = try await start(release, on: folder.file("data"))
    #expect(try await Contents.read(from: again) == expected)
  }

  @Test("A data folder of etch is served by etcd, then by etch again", arguments: [false, true], RealEtcd.since35)
  func ourFolder(isKilled: Bool, release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let server = try await start(.etch, on: folder.file("data"))
    var expected = try await Contents(keys: 1_000).write(to: server)
    if isKilled { server.kill() } else { server.stop() }

    let real = try await start(release, on: folder.file("data"))
    #expect(try await Contents.read(from: real) == expected)
    expected = try await Contents(keys: 200, prefix: "more").write(to: real)
    real.stop()

    let again = try await start(.etch, on: folder.file("data"))
    #expect(try await Contents.read(from: again) == expected)
  }

  private func restore(_ program: String, _ snapshot: String, to folder: String) async throws {
    let restored = try await Program.run(
      program,
      [
        "snapshot", "restore", snapshot, "--data-dir", folder, "--name", "node-a", "--initial-cluster",
        "node-a=\(RealEtcd.twinPeerURL)", "--initial-advertise-peer-urls", RealEtcd.twinPeerURL,
      ])
    #expect(restored.status == 0, "\(restored)")
  }
}
