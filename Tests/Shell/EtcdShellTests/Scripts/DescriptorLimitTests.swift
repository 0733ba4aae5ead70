import Platform
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5)))
struct DescriptorLimitTests {
  @Test("A client without enough file descriptors says so", arguments: 4...13)
  func tooFew(limit: Int) async throws {
    let output = try await runInShell("ulimit -n \(limit); exec etch --endpoints unix://none.sock -c 'get a'")
    #expect(output.text.lowercased().contains("too many open files") && output.text.contains("ulimit -n"), "\(output)")
  }

  /// Lines for the commands whose examples would reach another host, or print nothing while they run.
  private static let ownLines = [
    "connect": "connect unix://none.sock --dial-timeout 1s", "make-mirror": "make-mirror -y unix://none.sock",
    "!": "!true", "check perf": "watch --prefix '' &\ncheck perf",
    "check datascale": "watch --prefix '' &\ncheck datascale",
    "fg": "watch /a &\nput /a 1\nfg 1",
  ]
  /// Commands whose examples run for a minute, or until a signal ends them. They are stopped at their first result.
  private static let longRunning = ["every", "fg", "elect", "check perf", "check datascale", "make-mirror"]

  /// 10 descriptors are the least with which an embedded node starts, and 14 the least for a connection.
  @Test(
    "Every command succeeds or prints an error with the fewest descriptors that let etch start",
    arguments: TestTier.sample(CommandTable.standard.commands.map(\.name), every: 8))
  func everyCommand(name: String) async throws {
    let command = Command.named(name)
    let folder = TemporaryFolder()
    _ = try folder.write((Self.ownLines[name] ?? command.examples.joined(separator: "\n")) + "\n", to: "script")
    let nodes = "--nodes \(command.place == .lab ? 3 : 1)"
    var lines = [10, 11].map { "ulimit -n \($0); exec etch \(nodes) <script" }
    // A node that listens would dial the member that these examples add.
    if command.group != .members {
      lines.append("exec etch \(nodes) -- bash -c 'ulimit -n 14; exec etch <script'")
    }
    for line in lines {
      let untilResult = """
        : >log; (\(line)) &>log &
        while ! grep -qv watching log && kill -0 $! 2>/dev/null; do sleep 0.01; done
        kill $! 2>/dev/null; wait $!; status=$?; cat log; exit $status
        """
      let script = Self.longRunning.contains(name) ? untilResult : line
      let output = try await folder.bash("exec 2>&1; \(script)", environment: ["VISUAL": "true"])
      let ranUntilStopped = script != line && output.status == 128 + SIGTERM
      let printedError = output.status <= 128 && !output.text.isEmpty
      #expect(output.status == 0 || ranUntilStopped || printedError, "\(line): \(output)")
    }
  }

  @Test(
    "A node that lacks descriptors to start says so",
    arguments: [
      "--nodes 1 -c 'lock a true'", "--nodes 3 --data-dir data -c 'put a 1'",
      "--nodes 1 --listen 127.0.0.1:0 -c 'put a 1'",
      "serve --data-dir data --listen-peer-urls http://127.0.0.1:0 --listen-metrics-urls http://127.0.0.1:0 "
        + "--listen-client-urls http://127.0.0.1:0 --advertise-client-urls http://127.0.0.1:0",
    ])
  func startup(arguments: String) async throws {
    // A server would keep running with more.
    for limit in 4...18 {
      let output = try await runInShell("ulimit -n \(limit); exec etch \(arguments)")
      let isExplained = output.status < 128 && output.text.lowercased().contains("too many open files")
      #expect(isExplained || (output.status == 0 && limit >= 10), "\(limit): \(output)")
    }
  }

  @Test("A pipe works or says why not, however few descriptors there are")
  func pipe() async throws {
    var failureCount = 0
    for limit in 8...20 {
      let output = try await runInShell("ulimit -n \(limit); exec etch --nodes 1 -c 'put a value' -c 'get a | cat'")
      if output.status != 0 { failureCount += 1 }
      let expected = output.status == 0 ? "value" : "too many open files"
      #expect(output.status < 128 && output.text.lowercased().contains(expected), "\(limit): \(output)")
    }
    #expect(failureCount > 0)
  }

  #if os(Linux)
    /// Root is exempt from `ulimit -u`, so this leaves address space for only a few huge stacks instead.
    @Test("The prompt and its keys survive when background jobs have taken all threads", .limitsMemory)
    func threads() throws {
      let (stackKiB, stackCount) = (1 << 22, 24)
      let limits = "ulimit -s \(stackKiB) && ulimit -v \(stackKiB * stackCount + stackKiB / 2)"
      let terminal = try PseudoTerminal.run(
        "sh", arguments: ["-c", #"\#(limits) && exec "$0" --nodes 1"#, Program.etch],
        environment: ["MALLOC_ARENA_MAX": "1"])
      try terminal.wait(for: "etch:")
      try terminal.run("put a precious")
      for index in 0..<stackCount { try terminal.run("lock name\(index) sleep 30 &") }
      try terminal.waitForScreen { $0.text.contains("cannot run sleep") }
      #expect(try terminal.run("get a").contains("precious"))
    }

    @Test("A line that is too long is refused under a limit on the address space", .limitsMemory)
    func addressSpace() async throws {
      let output = try await runInShell(
        """
        { printf 'put a '; head -c 70000000 /dev/zero | tr '\\0' x; echo; } >script
        ulimit -v 800000; etch --nodes 1 -f script
        """)
      #expect(output.text.contains("longer than 64 MiB"), "\(output)")
    }
  #endif

  @Test("The prompt and its keys survive when background jobs have taken all descriptors")
  func prompt() throws {
    let limit = 40
    let terminal = try PseudoTerminal.run(
      "sh", arguments: ["-c", #"ulimit -n \#(limit); exec "$0" --nodes 1"#, Program.etch], environment: ["PAGER": "cat"]
    )
    try terminal.wait(for: "etch:")
    try terminal.run("put a precious")
    for _ in 0..<limit { try terminal.run("watch b >> /dev/null &") }
    // The jobs leave one or two descriptors, which may be enough for a pipe.
    let piped = try terminal.run("get a | cat").lowercased()
    #expect(piped.contains("precious") || piped.contains("too many open files"))
    for line in ["watch b >> /dev/null &", "browse", "top", "make-mirror -y unix://none.sock"] {
      #expect(try terminal.run(line).lowercased().contains("too many open files"), "\(line)")
    }
    #expect(try terminal.run("help watch").contains("--prefix"), "the text is printed without the pager")
    #expect(try terminal.run("get a").contains("precious"))
  }
}
