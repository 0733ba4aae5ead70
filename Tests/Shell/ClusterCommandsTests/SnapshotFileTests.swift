import Foundation
import TestSupport
import Testing

@testable import EtcdShell

@Suite("Snapshot files", .timeLimit(.minutes(2)))
struct SnapshotFileTests {
  @Test("The error for a file that isn't a snapshot has its type")
  func kinds() async throws {
    let folder = TemporaryFolder()
    _ = try await Program.run(
      Program.etch, ["--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("whole"))"])
    let whole = try Data(contentsOf: URL(filePath: folder.file("whole")))
    try FileManager.default.createDirectory(atPath: folder.file("member/snap"), withIntermediateDirectories: true)
    for (name, bytes, expected) in [
      ("gz", Data([0x1f, 0x8b, 8]), "gz is compressed with gzip"), ("empty", Data(), "empty is empty"),
      ("text", Data("hello".utf8), "text is not an etcd snapshot"),
      ("cut", whole.prefix(5000), "it ends in the middle of a database page, after 5000 bytes"),
      ("member/snap/db", whole.dropLast(32), "to restore it anyway, pass --skip-hash-check"),
      ("", nil, "is a data directory, not a snapshot file"), ("member", nil, "Is a directory"),
    ] as [(String, Data?, String)] {
      try bytes?.write(to: URL(filePath: folder.file(name)))
      let output = try await Program.run(
        Program.etch, ["snapshot", "restore", folder.file(name), "--data-dir", folder.file("new")])
      #expect(output.status == 1 && output.errorText.contains(expected), "\(name): \(output)")
    }
  }

  @Test("A snapshot's hash is the one that the node reports for each revision")
  func hashes() async throws {
    let folder = TemporaryFolder()
    let lines = [
      "put a 1", "put b 1", "put a 2", "del b", "compaction 3", "endpoint hashkv", "endpoint hashkv --rev 4",
      "snapshot save \(folder.file("file"))",
    ]
    let session = try await Program.run(Program.etch, ["--nodes", "1"] + lines.flatMap { ["-c", $0] })
    let reported = session.text.matches(of: /, (\d+)\n/).map { String($0.1) }
    let newest = try await Program.run(Program.etch, ["hashkv", folder.file("file")])
    let older = try await Program.run(Program.etch, ["hashkv", folder.file("file"), "--rev", "4"])
    #expect([newest.text, older.text] == ["\(reported[0]), 5, 3\n", "\(reported[1]), 4, 3\n"])
    let compacted = try await Program.run(Program.etch, ["hashkv", folder.file("file"), "--rev", "2"])
    #expect(compacted.status == 1 && compacted.errorText.contains("has been compacted"), "\(compacted)")
  }

  @Test("migrate gives a folder the form of etcd 3.6, and takes it back")
  func migration() async throws {
    let folder = TemporaryFolder()
    func etch(_ words: String...) async throws -> Program.Output { try await Program.run(Program.etch, words) }
    let (file, data) = (folder.file("file"), folder.file("data"))
    _ = try await etch(
      "--nodes", "1", "-c", "put a 1", "-c", "put a 2", "-c", "put b 1", "-c", "del b", "-c", "snapshot save \(file)")
    _ = try await etch("snapshot", "restore", file, "--data-dir", data)
    let database = "\(data)/member/snap/db"
    let before = try await etch("snapshot", "status", database, "-w", "json")

    let migrated = try await etch("migrate", "--data-dir", data, "--target-version", "3.6")
    #expect(migrated.status == 0 && migrated.errorText == "\(data) now has the storage format of etcd 3.6\n")
    let status = try await etch("snapshot", "status", database, "-w", "json")
    #expect(
      status.text.contains(#""revision":5,"totalKey":1,"#) && status.text.hasSuffix(#""version":"3.6.0"}"# + "\n"))
    let again = try await etch("migrate", "--data-dir", data, "--target-version", "3.6")
    #expect(again.status == 0 && again.errorText == "\(data) already has the storage format of etcd 3.6\n")

    let unknown = try await etch("migrate", "--data-dir", data, "--target-version", "3.9")
    #expect(unknown.status == 1 && unknown.errorText.contains("version \"3.9.0\" is not supported"))
    for (version, reason) in [("3.4", "Minimal"), ("3", "format"), ("3.5.1", "format")] {
      let refused = try await etch("migrate", "--data-dir", data, "--target-version", version)
      #expect(refused.status == 128 && refused.errorText.contains(reason), "\(refused)")
    }
    _ = try await etch("migrate", "--data-dir", data, "--target-version", "3.5")
    #expect(try await etch("snapshot", "status", database, "-w", "json").text == before.text)
    #expect(try await etch("--data-dir", data, "-c", "get a").text == "a\n2\n")
  }

  @Test("snapshot save writes to standard output and devices, and keeps links")
  func targets() async throws {
    let folder = TemporaryFolder()
    let piped = try await Program.run(Program.etch, ["--nodes", "1", "-c", "snapshot save -"])
    try Data(piped.stdout).write(to: URL(filePath: folder.file("piped")))
    let status = try await Program.run(Program.etch, ["snapshot", "status", folder.file("piped")])
    #expect(status.status == 0, "\(status)")

    let file = try folder.write("old", to: "file")
    try FileManager.default.createSymbolicLink(atPath: folder.file("link"), withDestinationPath: file)
    for target in [folder.file("link"), "/dev/null"] {
      let output = try await Program.run(Program.etch, ["--nodes", "1", "-c", "snapshot save \(target)"])
      #expect(output.text == "Snapshot saved at \(target)\n")
    }
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: folder.file("link")) == file)
    #expect(try Data(contentsOf: URL(filePath: file)).count == piped.stdout.count)
  }
}
