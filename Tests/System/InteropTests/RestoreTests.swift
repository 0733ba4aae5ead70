import EtcdAPI
import EtcdClient
import Foundation
import TestSupport
import Testing

/// Restores snapshots with etch and etcdutl, and compares the data.
@Suite(.timeLimit(.minutes(5))) struct RestoreTests {
  /// Saves a snapshot of etcd with history, leases and users. Returns its path and hash.
  private func saved(in folder: TemporaryFolder, users: Bool = true) async throws -> (path: String, hash: String) {
    let etcd = try await RealEtcd.start(.v35)
    var script = (1...200).map { "put /key/\($0 % 60) 'value \($0)'\n" }.joined()
    script += "del /key/7\nput /leased 1 --ttl 600s\ncompaction 100\n"
    if users { script += "user add root:secret\nrole add app\nrole grant-permission app read /key/ --prefix\n" }
    let written = try await etcd.etch(input: script)
    try #require(written.status == 0, "\(written)")
    let path = folder.file("backup.db")
    let output = try await etcd.etch("snapshot", "save", path)
    try #require(output.status == 0, "\(output)")
    return (path, try await hash("--endpoints", etcd.clientURL))
  }

  @Test("Saving, restoring and restarting warn about an alarm", .needsEtcd35, arguments: ["NOSPACE", "CORRUPT"])
  func alarmWarnings(name: String) async throws {
    let folder = TemporaryFolder()
    let etcd = try await RealEtcd.start(.v35)
    var configuration = RemoteEtcd.Configuration(endpoints: [etcd.clientURL])
    configuration.commandTimeout = testTimeout
    let client = try RemoteEtcd(configuration)
    let alarm: AlarmType = name == "NOSPACE" ? .nospace : .corrupt
    let member = try await client.memberList(.init()).header.memberID
    _ = try await client.alarm(.with { ($0.action, $0.memberID, $0.alarm) = (.activate, member, alarm) })
    await client.close()

    let backup = folder.file("backup.db")
    let saved = try await etcd.etch("snapshot", "save", backup)
    #expect(saved.status == 0 && saved.errorText.contains("CORRUPT alarm") == (alarm == .corrupt), "\(saved)")
    _ = try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("earlier.db"))")
    let replaced = try await etcd.etch("snapshot", "save", folder.file("earlier.db"))
    #expect(replaced.errorText.contains("choose another file name") == (alarm == .corrupt), "\(replaced)")
    for (directory, flags) in [("plain", []), ("guided", ["--member", etcd.name])] {
      let output = try await etch(["snapshot", "restore", backup, "--data-dir", folder.file(directory)] + flags)
      #expect(output.status == 0 && output.text.isEmpty && output.errorText.contains("\(name) alarm"), "\(output)")
      #expect(output.errorText.contains("Clear the snapshot's alarm") == !flags.isEmpty)
    }
    guard alarm == .nospace else { return }
    let plan = try await etcd.etch("member", "restart", "--dry-run")
    #expect(plan.status == 0 && plan.errorText.contains("refusing writes because of a NOSPACE alarm"), "\(plan)")
  }

  /// The hash that `endpoint hashkv` prints.
  private func hash(_ node: String...) async throws -> String {
    let output = try await etch(node + ["endpoint", "hashkv"])
    try #require(output.status == 0, "\(output)")
    return String(output.text.split(separator: " ").last ?? "")
  }

  @Test("etcd serves folders restored by etch", .needsEtcd35, arguments: [1, 3])
  func restoredByUs(size: Int) async throws {
    let folder = TemporaryFolder()
    let snapshot = try await saved(in: folder)
    let cluster = try await RealEtcd.startCluster(of: size) { member in
      let output = try await etch(
        "snapshot", "restore", snapshot.path, "--data-dir", member.dataDirectory, "--name", member.name,
        "--initial-cluster", member.initialCluster, "--initial-advertise-peer-urls", member.peerURL)
      try #require(output.status == 0 && output.stdout.isEmpty, "\(output)")
    }
    for member in cluster {
      #expect(try await hash("--endpoints", member.clientURL) == snapshot.hash)
      #expect(try await member.etcdctl("user", "list").text == "root\n")
      #expect(try await member.etcdctl("role", "get", "app").text.contains("[/key/, /key0) (prefix /key/)"))
      #expect(try await member.etcdctl("lease", "list").text.hasPrefix("found 1 leases"))
    }
    let written = try await cluster[0].etcdctl("put", "/after", "1")
    #expect(written.text == "OK\n", "\(written)")
    #expect(try await cluster[size - 1].etcdctl("get", "/after", "--print-value-only").text == "1\n")
    #expect(try await cluster[0].etcdctl("member", "list").text.split(separator: "\n").count == size)
  }

  @Test("etch serves folders restored by etcdutl, and both restore the same IDs", .needsEtcd35)
  func restoredByEtcdutl() async throws {
    let folder = TemporaryFolder()
    let snapshot = try await saved(in: folder, users: false)
    let etcdutl = try #require(RealEtcd.program("etcdutl", .v35))
    let theirs = try await Program.run(etcdutl, ["snapshot", "restore", snapshot.path, "--data-dir", folder.file("a")])
    try #require(theirs.status == 0, "\(theirs)")
    let ours = try await etch("snapshot", "restore", snapshot.path, "--data-dir", folder.file("b"))
    try #require(ours.status == 0, "\(ours)")
    for name in ["a", "b"] {
      #expect(try await hash("--data-dir", folder.file(name)) == snapshot.hash)
    }
    let members = [
      try await etch("--data-dir", folder.file("a"), "member", "list", "-w", "json").text,
      try await etch("--data-dir", folder.file("b"), "member", "list", "-w", "json").text,
    ]
    #expect(
      members[0].firstMatch(of: /"cluster_id":\d+,"member_id":\d+/)?.output
        == members[1].firstMatch(of: /"cluster_id":\d+,"member_id":\d+/)?.output)
    // The restored member accepts writes, and keeps them.
    #expect(try await etch("--data-dir", folder.file("b"), "put", "/after", "1").text == "OK\n")
    #expect(try await etch("--data-dir", folder.file("b"), "get", "/after", "--print-value-only").text == "1\n")
  }

  @Test("--from-snapshot has the same data, and doesn't change the file", .needsEtcd35)
  func scratchCopy() async throws {
    let folder = TemporaryFolder()
    let snapshot = try await saved(in: folder, users: false)
    let before = try Data(contentsOf: URL(fileURLWithPath: snapshot.path))
    #expect(try await hash("--from-snapshot", snapshot.path) == snapshot.hash)
    let changed = try await etch(
      "--from-snapshot", snapshot.path, "-c", "put /key/1 changed", "-c", "get /key/1 --print-value-only")
    #expect(changed.text == "OK\nchanged\n", "\(changed)")
    #expect(try Data(contentsOf: URL(fileURLWithPath: snapshot.path)) == before)

    #expect(try await hash("--from-snapshot", snapshot.path, "--data-dir", folder.file("kept")) == snapshot.hash)
    #expect(try await hash("--data-dir", folder.file("kept")) == snapshot.hash)
    let again = try await etch("--from-snapshot", snapshot.path, "--data-dir", folder.file("kept"), "get", "/key/1")
    #expect(again.status == 1 && again.errorText.contains("not empty or could not be read"), "\(again)")
  }

  @Test("A damaged snapshot is refused", .needsEtcd35)
  func damaged() async throws {
    let folder = TemporaryFolder()
    let path = try await saved(in: folder, users: false).path
    let whole = try Data(contentsOf: URL(fileURLWithPath: path))
    var changed = whole
    changed[changed.count / 2] ^= 1
    for (bytes, reason) in [(changed, "SHA-256 checksum"), (whole.dropLast(32), "snapshot missing hash")] {
      try Data(bytes).write(to: URL(fileURLWithPath: path))
      let restored = try await etch("snapshot", "restore", path, "--data-dir", folder.file("x"))
      #expect(restored.status == 1 && restored.errorText.contains(reason), "\(restored)")
      let booted = try await etch("--from-snapshot", path, "get", "/key/1")
      // A database without a SHA-256 can be looked at.
      let (status, note) = bytes == changed ? (1, reason) : (0, "has no SHA-256")
      #expect(booted.status == status && booted.errorText.contains(note), "\(booted)")
      #expect(!FileManager.default.fileExists(atPath: folder.file("x")))
    }
    // A file from a data folder has no SHA-256.
    let skipped = try await etch("snapshot", "restore", path, "--data-dir", folder.file("x"), "--skip-hash-check")
    #expect(skipped.status == 0, "\(skipped)")
  }

  @Test("A folder is defragmented if no process uses it, and etcd still serves it", .needsEtcd35)
  func defragmented() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let value = String(repeating: "x", count: 10_000)
    for key in 0..<50 { _ = try await etcd.etch("put", "k\(key)", value) }
    for arguments in [["del", "--prefix", "k"], ["put", "left", "1"], ["compaction", "52"]] {
      let output = try await etcd.etcdctl(arguments)
      #expect(output.status == 0, "\(output)")
    }
    let inUse = try await etch("defrag", "--data-dir", etcd.dataDirectory)
    #expect(inUse.status == 1 && inUse.errorText.contains("is in use by another process"), "\(inUse)")
    let hashBefore = try await hash("--endpoints", etcd.clientURL)
    etcd.stop()

    let path = etcd.dataDirectory + "/member/snap/db"
    let before = try Data(contentsOf: URL(fileURLWithPath: path)).count
    let output = try await etch("defrag", "--data-dir", etcd.dataDirectory)
    #expect(output.status == 0 && output.stdout.isEmpty, "\(output)")
    #expect(try Data(contentsOf: URL(fileURLWithPath: path)).count < before / 2)
    try await etcd.restart()
    #expect(try await hash("--endpoints", etcd.clientURL) == hashBefore)
  }
}
