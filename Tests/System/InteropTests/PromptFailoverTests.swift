import EtcdAPI
import Foundation
import TestSupport
import Testing

/// Runs the shell under the names of etcd's programs.
@Suite(.timeLimit(.minutes(5))) struct PromptFailoverTests {
  private let folder = TemporaryFolder()

  /// Links the shell under another name.
  private func link(_ name: String) throws -> String {
    let path = folder.file(name)
    if !FileManager.default.fileExists(atPath: path) {
      try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: Program.etch)
    }
    return path
  }

  private func run(
    _ program: String, _ arguments: [String], _ variables: [String: String] = [:]
  ) async throws -> Program.Output {
    try await Program.run(
      "sh", ["-c", #"cd "$0" && exec "$@""#, folder.path, program] + arguments,
      environment: variables)
  }

  /// The first column of a section in etcdctl's help.
  private func rows(_ section: String, of help: String) -> [String] {
    var isInside = false
    var rows: [String] = []
    for line in help.split(separator: "\n", omittingEmptySubsequences: false) {
      if line.hasSuffix(":"), !line.hasPrefix("\t") {
        isInside = line == "\(section):"
      } else if isInside, let first = line.split(separator: "\t").first {
        rows.append(String(first))
      }
    }
    return rows
  }

  @Test("As etcdctl, it has all commands and flags of etcdctl 3.5", .needsEtcd35)
  func everyFlag() async throws {
    let (ours, theirs) = (try link("etcdctl"), try #require(RealEtcd.program("etcdctl", .v35)))
    let ourHelp = try await run(ours, [])
    let theirHelp = try await run(theirs, [])
    let names = rows("COMMANDS", of: theirHelp.text)
    // Later releases added some.
    #expect(rows("COMMANDS", of: ourHelp.text).filter(names.contains) == names && names.count > 45)
    #expect(ourHelp.status == 0)
    func flags(_ rows: [String]) -> Set<String> {
      Set(rows.compactMap { $0.firstMatch(of: /--([a-z-]+)/).map { String($0.1) } })
    }
    let ourGlobals = flags(rows("OPTIONS", of: ourHelp.text))
    #expect(flags(rows("OPTIONS", of: theirHelp.text)).isSubset(of: ourGlobals.union(["help"])))
    for name in names where name != "help" {
      let words = name.split(separator: " ").map(String.init) + ["--help"]
      let (ours, theirs) = (try await run(ours, words), try await run(theirs, words))
      let missing = flags(rows("OPTIONS", of: theirs.text)).subtracting(flags(rows("OPTIONS", of: ours.text)))
      #expect(missing.isEmpty && ours.status == 0, "\(name) lacks \(missing)")
      #expect(ours.text.hasPrefix("NAME:\n\t"))
    }
  }

  @Test("As etcdctl, it prints the same errors and has the same exit statuses", .needsEtcd35)
  func etcdctl() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let (ours, theirs) = (try link("etcdctl"), try #require(RealEtcd.program("etcdctl", .v35)))
    let invocations = [
      "bogus", "bogus --help", "get --bogus", "get a -q", "get --limit", "get a --limit x", "get a --prefix=maybe",
      "get a --command-timeout x", "get a -w", "-w", "--bogus", "lease", "lease bogus", "help lease", "help",
      "version", "mem list", "endp health", "lea li", "put a 1", "get a", "get a --limit=-1", "get a --rev=-1",
      "get b", "del nothing", "alarm", "user", "role",
      "endpoint --cluster health", "--cluster=true endpoint health", "--prefix=true get a", "--consistency s get a",
      "--lease 0 put a 1", "--nope=1 get a", "--limit x get a",
      "--endpoints", "lock", "elect e", "check perf --load huge", "make-mirror", "snapshot restore", "watch",
    ]
    for line in invocations {
      let words = line.split(separator: " ").map(String.init)
      let variables = ["ETCDCTL_ENDPOINTS": etcd.clientURL]
      let (ours, theirs) = (try await run(ours, words, variables), try await run(theirs, words, variables))
      #expect(ours.status == theirs.status, "\(line): \(ours) \(theirs)")
      // Compare only the error's first line. Below it, etch prints a remedy and etcdctl its help.
      func error(_ output: Program.Output) -> Substring? {
        output.errorText.split(separator: "\n").first { $0.hasPrefix("Error: ") }
      }
      #expect(error(ours) == error(theirs), "\(line)")
      func beginning(_ output: Program.Output) -> [Substring] {
        let lines = Comparison.namingRelease(in: output.text).split(separator: "\n").prefix(2)
        // In help, the words after the name are etch's own.
        return lines.map { lines.first == "NAME:" ? $0.prefix { $0 != "-" } : $0 }
      }
      let first = (beginning(ours), beginning(theirs))
      if theirs.status == 0, !line.contains("endp"), !line.hasPrefix("mem"), line != "user", line != "role",
        line != "alarm"
      {
        #expect(first.0 == first.1, "\(line)")
      }
    }
  }

  @Test("As etcdctl, it prints the same to a terminal as to a pipe", .needsEtcd35)
  func terminal() async throws {
    let etcd = try await RealEtcd.start(.v35)
    _ = try await etcd.etcdctl("put", "a b", "1")
    for line in ["endpoint health", "endpoint status", "member list", "get|a b", "get a --prefix -w simple"] {
      let words = line.contains("|") ? line.split(separator: "|") : line.split(separator: " ")
      func output(_ program: String) throws -> String {
        let terminal = try PseudoTerminal.run(
          program, arguments: words.map(String.init), environment: ["ETCDCTL_ENDPOINTS": etcd.clientURL])
        _ = try terminal.waitForExit()
        // Remove the duration, the growing index, and the size, which changes when etcd commits its backend.
        return terminal.output.replacing(/took = .*/, with: "").replacing(/, \d+, \d+, \d+,/, with: "")
          .replacing(/\d+ kB/, with: "N kB")
      }
      let own = try output(try link("etcdctl"))
      let real = try output(try #require(RealEtcd.program("etcdctl", .v35)))
      #expect(own == real, "\(line)")
    }
  }

  @Test("As etcdctl, it answers line by line in watch -i and txn -i", .needsEtcd35)
  func interactive() async throws {
    let etcd = try await RealEtcd.start(.v35)
    _ = try await etcd.etcdctl("put", "a", "1")
    let variables = ["ETCDCTL_ENDPOINTS": etcd.clientURL, "ETCDCTL_WATCH_KEY": "a"]
    func lines(_ text: String) -> ([UInt8]) -> Bool { { $0 == Array(text.utf8) } }

    let watch = try Conversation(try link("etcdctl"), ["watch", "-i"], environment: variables, timeout: .seconds(10))
    try watch.write("watch --rev 1\n")
    _ = try watch.answer(lines("PUT\na\n1\n"))
    try watch.write("progress\n")
    _ = try watch.answer(lines("progress notify: 2\n"))

    let txn = try Conversation(try link("etcdctl"), ["txn", "-i"], environment: variables, timeout: .seconds(10))
    _ = try txn.answer(lines("compares:\n"))
    try txn.write("\n")
    _ = try txn.answer(lines("success requests (get, put, del):\n"))
    try txn.write("\n")
    _ = try txn.answer(lines("failure requests (get, put, del):\n"))
    try txn.write("\n")
    #expect(try txn.end().text.hasPrefix("SUCCESS\n"))
  }

  @Test("As etcdutl, it handles snapshots like etcdutl 3.5", .needsEtcd35)
  func etcdutl() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let (ours, theirs) = (try link("etcdutl"), try #require(RealEtcd.program("etcdutl", .v35)))
    _ = try await etcd.etcdctl("put", "a", "1")
    _ = try await etcd.etcdctl("snapshot", "save", folder.file("s.db"))
    try FileManager.default.createDirectory(atPath: folder.file("taken/x"), withIntermediateDirectories: true)
    let invocations = [
      "bogus", "--bogus", "snapshot", "snapshot bogus", "snapshot save f", "snapshot status", "snapshot status a b",
      "snapshot status nosuch", "snapshot status s.db", "snapshot status s.db -w json", "snapshot status s.db -w table",
      "snapshot status s.db -w fields", "snapshot status s.db -w protobuf", "snapshot status s.db -w bogus",
      "snapshot restore s.db", "snapshot restore s.db --data-dir taken", "snapshot restore nosuch --data-dir o",
      "snapshot restore s.db --data-dir o --name x", "snapshot restore s.db --data-dir o --wal-dir taken",
      "snapshot restore s.db --data-dir o --initial-cluster nonsense", "snapshot restore s.db --data-dir NEW",
      "defrag", "defrag --data-dir NEW", "backup", "help", "",
    ]
    for line in invocations {
      func words(_ name: String) -> [String] {
        line.split(separator: " ").map { $0 == "NEW" ? name : String($0) }
      }
      let (ours, theirs) = (try await run(ours, words("ours")), try await run(theirs, words("theirs")))
      #expect(ours.status == theirs.status, "\(line): \(ours) \(theirs)")
      if line.hasPrefix("snapshot status s.db") { #expect(ours.text == theirs.text) }
    }
    let version = try await run(ours, ["version"])
    #expect(
      version.text.hasPrefix("etcdutl version: \(EtcdRelease.version)\nAPI version: 3.5\n") && version.status == 0)
  }

  @Test("As etcdutl, every command takes --timeout, as since 3.7")
  func etcdutlTimeout() async throws {
    #expect(try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(folder.file("s.db"))").status == 0)
    let programs = [try link("etcdutl")] + [RealEtcd.program("etcdutl", .v37)].compactMap(\.self)
    for (number, program) in programs.enumerated() {
      for line in [
        "snapshot status s.db --timeout 1s", "--timeout=1s snapshot status s.db", "version --timeout 1s",
        "snapshot --timeout 1s restore s.db --data-dir \(number)", "--timeout 1s defrag --data-dir \(number)",
      ] {
        let output = try await run(program, line.split(separator: " ").map(String.init))
        #expect(output.status == 0, "\(line): \(output)")
      }
      #expect(try await run(program, ["version", "--timeout", "soon"]).status != 0)
    }
  }

  @Test("With ETCDCTL_API=2, it prints the same as etcdctl 3.4 with the v2 store", .needsEtcd34)
  func version2() async throws {
    let (old, new) = (
      try await RealEtcd.start(.v34, .init(arguments: ["--enable-v2"])), try await RealEtcd.start(.v34)
    )
    let (ours, theirs) = (try link("etcdctl"), try #require(RealEtcd.program("etcdctl", .v34)))
    let lines = [
      "set /one uno", "get /one", "get /two", "mk /one again", "mk /two dos", "update /two zwei", "update /three 3",
      "get /two",
      "rm /two", "rm /two", "set /app/port 1", "set /app/host a", "set /app/db/name x", "ls", "ls /app",
      "ls /none",
      "mkdir /app", "rmdir /app", "rm -r /app", "ls /app", "set -- -dash 1", "cluster-health", "member list",
    ]
    for line in lines {
      let words = line.split(separator: " ").map(String.init)
      func run(_ program: String, _ etcd: RealEtcd) async throws -> Program.Output {
        try await self.run(program, ["--endpoints", etcd.clientURL] + words, ["ETCDCTL_API": "2"])
      }
      let (mine, real) = (try await run(ours, new), try await run(theirs, old))
      func text(_ output: Program.Output) -> String {
        output.text.replacing(/[0-9a-f]{13,16}/, with: "ID").replacing(/127.0.0.1:\d+/, with: "ADDRESS")
          // etch prints directories with a slash.
          .split(separator: "\n").map { $0.hasSuffix("/") ? $0.dropLast() : $0 }.sorted().joined(separator: "\n")
      }
      func error(_ output: Program.Output) -> String {
        // The index in brackets differs between the v2 and v3 stores.
        output.errorText.split(separator: "\n").first.map { String($0.replacing(#/ \[\d+\]/#, with: "")) } ?? ""
      }
      #expect(text(mine) == text(real), "\(line)")
      #expect(mine.status == real.status, "\(line): \(mine) \(real)")
      if real.status == 4 { #expect(error(mine) == error(real), "\(line)") }
    }
    for line in ["backup", "watch a", "user list", "setdir a"] {
      let refused = try await run(ours, line.split(separator: " ").map(String.init), ["ETCDCTL_API": "2"])
      #expect(refused.status == 4 && refused.errorText.contains("is not supported with ETCDCTL_API=2"), "\(refused)")
    }
  }
}
