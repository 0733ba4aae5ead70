import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore

@Suite("--warnings-as-errors", .timeLimit(.minutes(10)))
struct WarningTests {
  struct Mistake: CustomTestStringConvertible {
    let warning: String
    /// A line for bash, in which `try` stands for etch.
    let line: String
    let setup: String

    init(_ warning: String, _ line: String, after setup: String = "") {
      self.warning = warning
      self.line = line
      self.setup = setup
    }

    var testDescription: String { line }
  }

  private static let nodes = [
    Mistake("no cluster was specified", "echo 'del --prefix /sessions/' | try"),
    Mistake("no cluster was specified", "printf 'put /started now\\nsnapshot save new.db' | try"),
    Mistake("no cluster was specified", "echo 'put /a 1' | try --batch"),
    Mistake("no cluster was specified", "echo 'lock job touch ran' | try"),
    Mistake("there is no data directory", "try --data-dir typo --readonly -c ls"),
    Mistake("the snapshot will be empty", "try --nodes 1 snapshot save new.db"),
    Mistake("the snapshot will be empty", "try $d snapshot save new.db", after: "etch $d del --prefix /"),
    Mistake(
      "overrides ETCDCTL_CONTEXT", "ETCDCTL_CONTEXT=a ETCDCTL_ENDPOINTS=unix://b try -c '!touch ran'",
      after: "echo 'context a --endpoints unix://a' > .etchrc"),
    Mistake("--user is ignored", "try $d --user joe:secret put /a 1"),
    Mistake("is not a known environment variable", "ETCDCTL_CACRET=a try $d put /a 1"),
    Mistake("--nodes is ignored", "try --nodes 1 snapshot restore b.db", after: "etch $d snapshot save b.db"),
  ]

  private static let files = [
    Mistake("does not protect", "try $d diff --with f --exclude apps", after: #"echo '{"/app/a": "2"}' > f"#),
    Mistake("has a $ in a value", "try $d import f.env", after: "printf 'A=1\\nB=$HOME\\n' > f.env"),
    Mistake("has a quoted value", "try $d import f.properties", after: #"echo 'a="1"' > f.properties"#),
    Mistake("unknown field", #"(keys /x 3000; echo '{"key":"/y","value":"1","note":1}') | try $d import -"#),
    Mistake(
      "detached from their leases", "keys /x 300 | try $d import - --yes", after: "etch $d put /x/300 1 --ttl 1h"),
    Mistake("is empty", "try $d import f --allow-incomplete", after: "touch f"),
    Mistake("not valid UTF-8", "try $d --keep-going -f f.etch", after: #"printf 'put /a caf\351\n' > f.etch"#),
  ]

  /// A correct job may do these too.
  private static let harmless = [
    Mistake("quorum will be 2 of 2", "try --nodes 1 -c 'member add b http://127.0.0.1:1' -c '!touch added'"),
    Mistake("not a valid variable name", "try $d export /app/ f --format env"),
    Mistake(
      "does not store leases", "try $d -c 'export /app/ --format json > f'", after: "etch $d put /app/c 1 --ttl 1h"),
    Mistake("has a list", "try $d import f.json", after: #"echo '{"a": [1]}' > f.json"#),
    Mistake("are skipped", "try $d import f --strip /x --into /y", after: "(keys /z 1; keys /x 300) > f"),
    Mistake("a different cluster", "ETCDCTL_ENDPOINTS=unix://other try $d -c '!touch ran'"),
    Mistake("a different cluster", "ETCDCTL_ENDPOINTS=unix://other try $d -c 'ls | tee ran'"),
    Mistake("a different cluster", "ETCDCTL_ENDPOINTS=unix://other try $d -c 'ls > f && touch ran'"),
    Mistake("a different cluster", "ETCDCTL_ENDPOINTS=unix://other try $d -c 'watch /a --settle 1ms -- touch ran &'"),
    Mistake("unknown column", "try $d import f.csv", after: "printf 'key,value,note\\na,1,x\\n' > f.csv"),
  ]

  /// The output with and without the flag.
  private func runs(of mistake: Mistake) async throws -> [Substring] {
    let output = try await runInShell(
      """
      d='--data-dir data'
      keys() { seq $2 | sed 's|.*|{"key":"'$1'/&","value":"1"}|'; }
      state() { etch $d get --prefix '' -w ndjson; find . -type f ! -path './data/*' ! -path './typo/*' -exec cksum {} +; }
      { etch $d -c 'put /app/a 1' -c 'put /app/b 10'; \(mistake.setup)
      } >/dev/null 2>&1
      before=$(state)
      try() { etch --warnings-as-errors "$@"; }
      \(mistake.line); echo "status $?"
      [ "$(state)" = "$before" ] && echo 'nothing has changed'
      echo ====
      try() { etch "$@"; }
      \(mistake.line); echo "status $?"
      """)
    let runs = output.text.split(separator: "====")
    try #require(runs.count == 2, "\(output)")
    return runs
  }

  @Test("A note stops nothing", arguments: TestTier.sample(harmless, every: 4))
  func continues(mistake: Mistake) async throws {
    let run = try await runs(of: mistake)[0]
    #expect(run.contains(mistake.warning) && run.contains("status 0\n") && !run.contains("warning: "), "\(run)")
  }

  @Test(
    "A warning stops its command before anything has changed",
    arguments: TestTier.sample(nodes + files, every: 8)) func stops(mistake: Mistake) async throws
  {
    let runs = try await runs(of: mistake)
    #expect(runs[0].contains(mistake.warning) && runs[0].hasSuffix("status 128\nnothing has changed\n"), "\(runs[0])")
    #expect(runs[1].contains(mistake.warning) && runs[1].contains("warning: "), "\(runs[1])")
    #expect(runs[1].hasSuffix("status 0\n"), "\(runs[1])")
  }

  @Test(
    "A warning that can only come afterwards fails the script",
    arguments: [
      "-- true", "--nodes 1 -c '!sleep 2 >/dev/null 2>&1 &'",
      "--nodes 1 lock job -- sh -c 'trap \"exit 0\" TERM; kill $PPID; sleep 600 & wait'",
    ])
  func afterwards(arguments: String) async throws {
    let output = try await runInShell("etch --warnings-as-errors \(arguments)")
    #expect(output.status != 0, "\(output)")
  }

  @Test(
    "A single command warns if an empty variable leaves it with the default endpoint")
  func emptyVariable() throws {
    func warnings(_ words: [String]) throws -> [String] {
      try Launch(arguments: words.map { Array($0.utf8) }, environment: ["ETCDCTL_ENDPOINTS": ""], isInteractive: false)
        .warnings.map(\.problem.message)
    }
    #expect(try warnings(["etch", "del", "a"]) == ["ETCDCTL_ENDPOINTS is empty, so etch is using 127.0.0.1:2379"])
    #expect(try warnings(["etch", "--endpoints=a:1", "del", "a"]) == [])
    #expect(try warnings(["etcdctl", "del", "a"]) == [])
  }

  @Test("A script that sets ETCDCTL_ENDPOINTS is told to connect")
  func assignment() async throws {
    let output = try await runInShell("etch -c 'ETCDCTL_ENDPOINTS=a etcdctl get /a'")
    #expect(output.text.contains("run: connect a") && !output.text.contains("let "), "\(output)")
  }

  @Test("The setting applies from its line on, and the flag may follow a single command")
  func spellings() async throws {
    let output = try await runInShell(
      """
      etch --nodes 1 -c 'snapshot save f' -c ':set warnings-as-errors on' -c 'snapshot save g' >/dev/null 2>&1; echo $?
      etch --nodes 1 snapshot save h --warnings-as-errors 2>/dev/null; echo $?; ls [fgh]
      """)
    #expect(output.text == "128\n128\nf\n")
  }
}
