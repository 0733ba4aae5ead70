#if os(Linux)
  import TestSupport
  import Testing

  @testable import EtcdShell
  @testable import ShellCore

  @Suite("Too much data is refused, and never a crash", .limitsMemory, .serialized, .timeLimit(.minutes(20)))
  struct MemoryLimitTests {
    private let folder = TemporaryFolder()

    /// A Bash function that runs etch with 300 MB, and one that prints a number of keys with 10 kB each.
    private static let functions = #"""
      small() (ulimit -v 300000; exec etch "$@")
      keys() { seq -f "{\"key\":\"/app/k%06g\",\"value\":\"$(head -c 10000 /dev/zero | tr '\0' x)\"}" "$1"; }

      """#

    private func bash(_ script: String) async throws -> Program.Output {
      try await folder.bash(Self.functions + script, timeout: .seconds(600))
    }

    @Test("A list that doesn't fit in memory is refused before each runs a command")
    func list() async throws {
      let output = try await bash("small --nodes 1 -c '!seq 1000000 | each k put /$k 1'")
      #expect(output.status == 3 && output.text.isEmpty && output.errorText.contains("too large"), "\(output)")
    }

    @Test(
      "A program's output that doesn't fit in memory is refused",
      arguments: ["!seq 8000000 | each k put /$k 1", "let v = !seq 8000000", "!seq 8000000 | put /k"])
    func programOutput(line: String) async throws {
      let output = try await bash("small --nodes 1 -c '\(line)'")
      #expect(output.status == 3 && output.errorText.contains("is larger than"), "\(output)")
    }

    @Test("A full node refuses writes without an alarm, restarts, and takes writes after a compaction", .mergeTier)
    func fullNode() async throws {
      let filling = try await bash("keys 35000 | small --data-dir d import -")
      #expect(filling.status == 1 && filling.errorText.contains("reached the memory limit of"), "\(filling)")
      let health = try await bash("small --data-dir d health")
      #expect(health.status == 2 && health.text.contains("reached the memory limit of"), "\(health)")
      let repair = try await bash(
        """
        small --data-dir d -c 'alarm list' -c 'get /app/k000001 --keys-only' -c 'del --prefix /app/' \\
          -c 'fix nospace' && keys 1000 | small --data-dir d import -
        """)
      #expect(repair.text.hasPrefix("/app/k000001\n") && repair.text.contains("1000 new"), "\(repair)")
    }

    @Test("--nodes 1 keeps its limit for leases and checks, and refuses growth that doesn't fit", .mergeTier)
    func growth() async throws {
      let output = try await bash(
        """
        keys 7000 > keys.ndjson
        small --nodes 1 --keep-going -c 'import keys.ndjson' -c 'put /a 1 --ttl 60s' -c 'health 0.1s' -c 'member list' \\
          -c 'member add b http://b:2380' -c 'lab status' -c 'put /b 1' -c 'get --prefix / --count-only'
        """)
      #expect(output.text.contains("cluster is healthy") && output.text.hasSuffix("OK\n7002\n"), "\(output)")
      #expect(!output.text.contains("if you expect more"))
      for size in 1...2 { #expect(output.errorText.contains("too large for an embedded cluster of \(size)")) }
    }

    @Test(
      "tree and find refuse a key whose directories don't fit", arguments: ["tree", "tree --depth 200000", "find a/"])
    func deepKey(command: String) async throws {
      try folder.write("put \(String(repeating: "a/", count: 100_000)) 1\n\(command)\n", to: "script")
      let output = try await bash("small --nodes 1 -f script")
      #expect(output.status == 3 && output.errorText.contains("too large to read into memory"), "\(output)")
    }

    /// The lines that read a whole snapshot, or all keys of a server. Those that change keys come last.
    private static let largeReads = """
      snapshot save big.db
      snapshot status big.db
      snapshot restore big.db --data-dir restored
      hashkv big.db
      defrag --data-dir restored
      check v2store --data-dir restored
      migrate --data-dir restored --target-version 3.5 --force
      --from-snapshot big.db get a
      --from-snapshot big.db --salvage get a
      --from-snapshot big.db --nodes 3 get a
      --from-snapshot - get a <big.db
      --from-snapshot restored get a
      --from-snapshot big.db --replay restored get a
      --data-dir restored get a
      export /app/ big.ndjson
      export /app/ --format json --nested
      export /app/ --format env
      export /app/ files --format folder
      import big.db /app/k000001
      import big.ndjson --dry-run
      diff /app/k000001 --with big.db
      diff /app/k000001 --with big.ndjson
      diff --prefix /app/ 1 --keys-only
      get --prefix /app/
      get --prefix /app/ --limit 20000
      get --prefix /app/ --limit 2000 --hex
      get --prefix /app/ --consistency s
      get --prefix /app/ --sort-by MODIFY
      get --prefix /app/ -w table
      txn if 'version(a)' = 0 then get --prefix /app/
      ls -r -l /app
      tree /app
      find 'k*' /app
      keys /app
      grep y /app
      du /app
      bigkeys
      hotkeys
      locks /app
      log --prefix /app/
      await --prefix /app/ --rev 1 --count 35000
      --atomic -c 'cp -r /app /copy'
      --dry-run -c 'cp -r /app /copy'
      --dry-run -c 'keys /app/ | each k del $k'
      cp -r /app /copy
      mv -r /copy /moved
      del --prefix /moved/ --prev-kv
      revert --prefix /app/ --rev 1
      """.split(separator: "\n").map(String.init)

    @Test("Every command that reads keys or a file has a line with much data, or is known to read little")
    func commandTable() {
      let readsLittle: Set = ["assert", "browse", "lease of", "mkdir", "rmdir"]
      let readers = CommandTable.standard.commands.filter { command in
        command.effects.contains(.readsKeys) || (command.place == .offline && command.group == .maintenance)
      }
      let untested = readers.map(\.name).filter { name in !Self.largeReads.contains { "\($0) ".hasPrefix("\(name) ") } }
      #expect(Set(untested) == readsLittle)
    }

    @Test("With 300 MB for 350 MB of keys, each line finishes or is refused within ten CPU seconds", .releaseTier)
    func largeData() async throws {
      let server = try await RealEtcd.start(.etch)
      let filling = try await bash("keys 35000 | etch --endpoints \(server.clientURL) import -")
      try #require(filling.status == 0, "\(filling)")
      for line in Self.largeReads {
        let output = try await bash(
          "export ETCDCTL_ENDPOINTS=\(server.clientURL) ETCDCTL_COMMAND_TIMEOUT=60s; ulimit -t 10; small \(line) >/dev/null"
        )
        let isRefused =
          [1, 3].contains(output.status) && output.errorText.contains(/memory available to etch|the node's memory/)
        #expect(output.status == 0 || isRefused, "\(line): \(output)")
        if line.hasSuffix("big.ndjson") { #expect(output.status == 0, "a sorted export needs no memory: \(output)") }
      }
    }
  }
#endif
