import Foundation
import TestSupport
import Testing

/// Saves snapshots of etcd, and compares their status with etcdutl's.
@Suite(.timeLimit(.minutes(5))) struct SnapshotInteropTests {
  /// Saves a snapshot of a server with some history. Returns its path.
  private func saved(_ release: RealEtcd.Release, in folder: TemporaryFolder) async throws -> String {
    let etcd = try await RealEtcd.start(release)
    try await etcd.awaitStorageVersion()
    let script = (1...50).map { "put /key/\($0) 'value \($0)'\n" }.joined() + "del /key/7\nlease grant 600\n"
    let written = try await etcd.etch(input: script)
    try #require(written.status == 0, "\(written)")
    let path = folder.file("snapshot.db")
    let output = try await etcd.etch("snapshot", "save", path)
    let version = release == .v37 ? "Server version 3.7.0\n" : ""
    #expect(output.text == "Snapshot saved at \(path)\n\(version)" && output.status == 0, "\(output)")
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["snapshot.db"])
    return path
  }

  @Test("snapshot status prints the same as etcdutl in every format", .needsEtcd35, arguments: RealEtcd.releases)
  func status(release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let path = try await saved(release, in: folder)
    let etcdutl = try #require(RealEtcd.program("etcdutl", release == .v34 ? .v35 : release))
    for format in ["simple", "fields", "json", "table"] {
      let ours = try await etch("snapshot", "status", path, "-w", format)
      let theirs = try await Program.run(etcdutl, ["snapshot", "status", path, "-w", format])
      #expect(ours.text == String(decoding: release.withKeptForms(theirs.stdout), as: UTF8.self))
      #expect(!ours.text.isEmpty && ours.status == 0)
    }
  }

  @Test("With several endpoints, a session and a single command both choose a member", .needsEtcd35)
  func severalNodes() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let folder = TemporaryFolder()
    let nodes = ["--endpoints", members.map(\.clientURL).joined(separator: ",")]
    let session = try await etch(nodes + ["-c", "put a 1", "-c", "snapshot save \(folder.file("one"))"])
    #expect(session.status == 0, "\(session)")
    #expect(try await etch("--from-snapshot", folder.file("one"), "-c", "get a").text == "a\n1\n")
    let oneShot = try await etch(nodes + ["snapshot", "save", folder.file("two")])
    #expect(oneShot.status == 0, "\(oneShot)")
    #expect(try await etch("--from-snapshot", folder.file("two"), "-c", "get a").text == "a\n1\n")
  }

  @Test("A changed or truncated snapshot is refused", .needsEtcd35)
  func damaged() async throws {
    let folder = TemporaryFolder()
    let path = try await saved(.v35, in: folder)
    let whole = try Data(contentsOf: URL(fileURLWithPath: path))

    var changed = whole
    changed[changed.count / 2] ^= 1
    try changed.write(to: URL(fileURLWithPath: path))
    let output = try await etch("snapshot", "status", path)
    #expect(output.errorText.contains("is damaged or truncated"), "\(output)")
    #expect(output.status == 1 && output.stdout.isEmpty)

    try whole.prefix(whole.count - 32 - 4096).write(to: URL(fileURLWithPath: path))
    let cut = try await etch("snapshot", "status", path)
    #expect(cut.status == 1 && cut.stdout.isEmpty, "\(cut)")
  }

  @Test("A snapshot that can't be written leaves no file", .needsEtcd35)
  func unwritable() async throws {
    let folder = TemporaryFolder()
    let etcd = try await RealEtcd.start(.v35)
    try FileManager.default.createDirectory(atPath: folder.file("taken/inside"), withIntermediateDirectories: true)
    let output = try await etcd.etch("snapshot", "save", folder.file("taken"))
    #expect(output.status == 5 && output.errorText.contains("Is a directory"), "\(output)")
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["taken"])
  }
}
