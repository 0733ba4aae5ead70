import Foundation
import TestSupport
import Testing

@Suite("--replay", .timeLimit(.minutes(10))) struct ReplayTests {
  private let folder = TemporaryFolder()

  @Test("A replay doesn't overwrite its backup, but a plain copy may")
  func savingOverBackup() async throws {
    let (data, backup) = (folder.file("data"), folder.file("backup.db"))
    try #require(try await etch("--data-dir", data, input: "put a 1\nsnapshot save \(backup)\ndel a").status == 0)
    let refused = try await etch(
      "--from-snapshot", backup, "--replay", data, "snapshot", "save", "\(data)/../backup.db")
    #expect(refused.status != 0 && refused.errorText.contains("cannot overwrite"), "\(refused)")
    #expect(try await etch("--from-snapshot", backup, "get", "a").text == "a\n1\n")
    #expect(try await etch("--from-snapshot", backup, "snapshot", "save", backup).status == 0)
  }

  @Test("A replay writes nothing inside the member directory")
  func savingIntoReplayedDirectory() async throws {
    let (data, link) = (folder.file("data"), folder.file("link"))
    try #require(try await etch("--data-dir", data, "put", "member/new", "1").status == 0)
    try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "\(data)/member")
    for line in [
      "snapshot save \(data)/member/snap/db", "export '' \(link)/new", "get member/new > \(link)/new",
      "export '' \(link)/new/keys --format folder", "export member/new \(data) --format folder",
    ] {
      let output = try await etch("--replay", data, "-c", line)
      #expect(output.status != 0 && output.errorText.contains("being replayed"), "\(line): \(output)")
    }
    #expect(!FileManager.default.fileExists(atPath: "\(link)/new"))
    #expect(try await etch("--replay", data, "snapshot", "save", "\(data)/member.db").status == 0)
  }

  @Test("A single command that would ignore the replay is refused, but saving and then restoring works")
  func offlineCommands() async throws {
    let (data, saved, restored) = (folder.file("data"), folder.file("saved.db"), folder.file("restored"))
    try #require(try await etch("--data-dir", data, input: "put a 1\nput a 2\nsnapshot save \(saved)").status == 0)
    let replay = ["--replay", data, "--until", "2"]
    let restore = ["snapshot", "restore", saved, "--data-dir", restored]
    for command in [restore, ["snapshot", "status", saved], ["hashkv", saved], ["defrag", "--data-dir", data]] {
      let output = try await etch(replay + command)
      #expect(output.status != 0 && output.errorText.contains("snapshot save NEW-FILE"), "\(command): \(output)")
    }
    let output = try await etch(replay + ["-c", "snapshot save \(saved)", "-c", restore.joined(separator: " ")])
    try #require(output.status == 0, "\(output)")
    #expect(try await etch("--from-snapshot", restored, "get", "a").text == "a\n1\n")
  }

  @Test("Errors about compacted history point to --replay, and wrong flags are explained")
  func errors() async throws {
    let data = folder.file("data")
    try #require(try await etch("--data-dir", data, input: "put a 1\nput a 2\ncompaction 3").status == 0)
    for line in ["get a --rev 2", "log a", "revert a", "watch a --rev 2"] {
      let output = try await etch("--data-dir", data, "-c", line)
      #expect(output.errorText.contains("`help replay`"), "\(line): \(output)")
    }
    for (flags, message) in [
      (["--until", "2"], "--until requires --replay"),
      (["--replay", data, "--until", "0"], "a revision of 1 or more"),
      (["--replay", data, "--until", "5m"], "run `log KEY`"),
      (["--data-dir", data, "-c", "wal dump data"], "--replay DATA-DIR"),
      (["--replay", data, "--salvage"], "--replay and --salvage cannot"),
      (["--replay", data, "--endpoints", "127.0.0.1:1"], "--replay and --endpoints cannot"),
      (["--replay", data, "--data-dir", data], "not empty"),
      (["--replay", data, "-c", "log a --until 2"], "before any command"),
      (["--replay", folder.path], "try \(data)"),
    ] {
      let output = try await etch(flags + ["-c", "get a"])
      #expect(output.status != 0 && output.errorText.contains(message), "\(flags): \(output)")
    }
  }
}
