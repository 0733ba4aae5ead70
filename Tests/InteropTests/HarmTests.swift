import Foundation
import TestSupport
import Testing

/// Ways in which the shell could damage keys or the machine. `Guides/hazards` has those that need servers.
@Suite(.timeLimit(.minutes(3))) struct HarmTests {
  private static let asRoot = ConditionTrait.enabled("only root can do this") { geteuid() == 0 }

  @Test(
    "A line that would do more than it says is refused",
    arguments: [
      ("txn del --prefix /app/ --dry-run", "cannot be part of a transaction"),
      ("txn <<EOF\n\ndel /app/a --dry-run\n\nEOF", "cannot be part of a transaction"),
      ("every 1 time del /app/a", "only run read-only commands"),
    ]
      + [
        "del --prefix $p", "del --from-key \"$p\"", "time del --prefix ${p}", "txn del --prefix $p",
        "rm --recursive $p",
        "revert --prefix $p@1", "cd /app\ndel --prefix $p", "cd /app\nmv --prefix $p /new/",
        "role add r\nrole grant-permission r readwrite $p --prefix",
      ].map { ($0, "the variable is empty") })
  func refused(line: String, reason: String) async throws {
    let output = try await etch(
      "--keep-going", input: "put /app/a kept\nlet p = get /no --missing-ok\n\(line)\nget /app/a\n")
    #expect(output.status != 0 && output.errorText.contains(reason), "\(output)")
    #expect(output.text.hasSuffix("/app/a\nkept\n"))
  }

  @Test("A typed empty prefix still means all keys, and so does an empty variable in a read")
  func allKeys() async throws {
    let output = try await etch(input: "put a 1\nlet p = get /no --missing-ok\nget --prefix $p\ndel --prefix ''\n")
    #expect(output.text == "OK\na\n1\n1\n" && output.status == 0, "\(output)")
  }

  @Test("explain runs no program, even inside another command")
  func explain() async throws {
    let folder = TemporaryFolder()
    #expect(try await etch("-c", "explain time ! 'touch \(folder.file("made"))'").status != 0)
    #expect(!FileManager.default.fileExists(atPath: folder.file("made")))
  }

  @Test("No error advises deleting a prefix in use, or converting a snapshot to text")
  func advice() async throws {
    let bench = try await etch("-c", "put /registry/a 1", "-c", "bench put --prefix /registry/")
    #expect(bench.errorText.contains("has keys") && !bench.errorText.contains("del --prefix"), "\(bench)")
    let folder = TemporaryFolder()
    _ = try await etch("-c", "put a 1", "-c", "snapshot save \(folder.file("b"))")
    let imported = try await Program.run(
      "/bin/sh", ["-c", #""$0" --data-dir "$1.d" import - <"$1""#, Program.etch, folder.file("b")])
    #expect(imported.errorText.contains("is a snapshot"), "\(imported)")
  }

  @Test("A program gets the descriptors that etch was given, but no sockets or data files")
  func descriptors() async throws {
    let folder = TemporaryFolder()
    let script = #""$0" --data-dir "$1/data" --listen http://127.0.0.1:0 -c '!ls -l /dev/fd/' 30>"$1/given""#
    // The test's own process may leak sockets.
    let closing = #"for fd in /dev/fd/*; do [ "${fd##*/}" -le 2 ] || eval "exec ${fd##*/}>&-"; done; "#
    let output = try await Program.run("bash", ["-c", closing + script, Program.etch, folder.path])
    #expect(output.text.contains(folder.file("given")), "\(output)")
    #expect(!output.text.contains(/socket:|anon_inode:|\/data\//), "\(output)")
  }

  @Test("A folder keeps its owner when root works in it", asRoot)
  func owner() async throws {
    let folder = TemporaryFolder()
    let (single, cluster, restored) = (folder.file("single"), folder.file("cluster"), folder.file("restored"))
    for path in [single, cluster, restored] {
      try #require(mkdir(path, 0o700) == 0)
      if chown(path, 4711, 4712) != 0 { try Test.cancel("files can't be given away here") }
    }
    func check() async throws {
      let others = try await Program.run(
        "find", [single, cluster, restored, "!", "-uid", "4711", "-o", "!", "-gid", "4712"])
      #expect(others.status == 0 && others.text == "")
    }
    for arguments in [
      ["--data-dir", single, "-c", "put a 1", "-c", "snapshot save \(folder.file("backup"))"],
      ["defrag", "--data-dir", single], ["--nodes", "3", "--data-dir", cluster, "-c", "put a 1"],
      ["snapshot", "restore", folder.file("backup"), "--data-dir", restored],
    ] {
      #expect(try await etch(arguments).status == 0)
      try await check()
    }
    let url = "https://127.0.0.1:\(FreePort.pick())"
    let server = try await ServedProcess.start([
      "--data-dir", restored, "--auto-tls", "--listen-client-urls", url, "--advertise-client-urls", url,
    ])
    #expect(await server.end(by: SIGTERM) == 0)
    try await check()
  }

  @Test("A history that is a device or a pipe keeps its mode", arguments: [["c", "1", "3"], ["p"]])
  func history(kind: [String]) async throws {
    let home = TemporaryFolder()
    let node = home.file("null")
    if try await Program.run("mknod", ["-m", "666", node] + kind).status != 0 {
      try Test.cancel("mknod is not permitted")
    }
    try FileManager.default.createSymbolicLink(atPath: home.file(".etch_history"), withDestinationPath: node)
    let terminal = try PseudoTerminal.run(Program.etch, arguments: [], environment: ["HOME": home.path])
    try terminal.wait(for: "etch:memory")
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    #expect(try FileManager.default.attributesOfItem(atPath: node)[.posixPermissions] as? Int == 0o666)
  }

  @Test("A restore leaves room for later revisions")
  func revisionBump() async throws {
    let folder = TemporaryFolder()
    let output = try await etch(
      "-c", "put a 1", "-c", "snapshot save \(folder.file("b"))", "-c",
      "snapshot restore \(folder.file("b")) --data-dir \(folder.file("d")) --mark-compacted --bump-revision \(Int64.max - 2)"
    )
    #expect(output.errorText.contains("cannot be raised"), "\(output)")
  }
}
