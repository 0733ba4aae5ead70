import TestSupport
import Testing

@Suite("A mistake that would look like success is refused, and its repair works", .timeLimit(.minutes(10)))
struct SilentMistakeTests {
  struct Mistake: CustomTestStringConvertible {
    let line: String
    let message: String
    let repair: String

    init(_ line: String, _ message: String, _ repair: String) {
      self.line = line
      self.message = message
      self.repair = repair
    }

    var testDescription: String { line }
  }

  private static let mistakes = [
    Mistake(
      #"printf 'b,1\nkey,value\nz,2\n' > f.csv; e import f.csv"#, "above the header",
      #"printf 'Settings,\n# Jan 5, 2026\nkey,value\nz,2\n' > f.csv; e import f.csv"#),
    Mistake(
      "e export /a/ f; e import f --into /a", "add --strip /a;", "e import f --strip /a --into /a --prune"),
    Mistake(
      "e export /a/ f; e import - --into /a < f", "already", "e put /b 1; e export / all; e import all --into /a"),
    Mistake(
      #"echo '{"key":"k","value":"dg==","encoding":"base64"}' | e import -"#, "value_base64",
      #"echo '{"key":"k","value_base64":"dg==","encoding":"utf-8"}' | e import -"#),
    Mistake(
      #"echo '{"key":"k","value":"v","TTL":30}' | e import -"#, "field TTL",
      #"echo '{"rows":[{"key":"k","value":"v","tabIndex":1}]}' | e import -"#),
    Mistake(
      "e -c 'get /a/secrets -w yaml | sed s/1/2/ | put /a/secrets'", "whole record",
      "e -c 'get /a/secrets | sed s/1/2/ | put /a/secrets'"),
    Mistake("e -v PW= -c 'user add u:$PW'", "empty password", "e -v PW=x -c 'user add u:$PW'"),
    Mistake("ETCH_READONLY=1 e del /a/secrets", "ETCH_READONLY is set", "ETCH_READONLY=0 e del /a/secrets"),
    Mistake("ETCDCTL_DRYRUN=1 e del /a/secrets", "--dry-run", "ETCDCTL_DRYRUN=1 e --dry-run del /a/secrets"),
    Mistake(
      "e snapshot save s.db; etch --ssh 127.0.0.1 snapshot restore s.db --data-dir r", "not those on 127.0.0.1",
      "etch snapshot restore s.db --data-dir r"),
    Mistake(
      #"e -c 'etcdctl put /x 1 > f && cd data'"#, "parentheses", #"e -c 'etcdctl put /x 1 > f && (cd data && true)'"#),
    Mistake(
      "touch a.log; e -c 'if ! ls *.log; then del /a/secrets; fi'", "bash -c 'COMMAND'",
      #"e -c "if bash -c 'ls *.log'; then del /a/secrets; fi""#),
    Mistake(
      "TMPDIR=/absent e -c 'let p = !false | cat || echo 80' -c 'put /p x$p'", "writable TMPDIR",
      "e -c 'let p = !false | cat || echo 80' -c '[ $p = 80 ]'"),
  ]

  @Test(arguments: mistakes)
  func refused(mistake: Mistake) async throws {
    let output = try await runInShell(
      """
      e() { etch --data-dir data "$@"; }
      e -c 'put /a/secrets 1' > /dev/null 2>&1
      before=$(e get --prefix '')
      { \(mistake.line); } > /dev/null 2> errors && echo accepted
      cat errors
      [ "$(e get --prefix '')" = "$before" ] && { \(mistake.repair); } > /dev/null
      """)
    #expect(output.status == 0 && output.text.contains(mistake.message), "\(output)")
    #expect(!output.text.contains("accepted"), "\(output)")
  }

  @Test("A refused login is no answer about health", arguments: ["health 0.1s", "endpoint health"])
  func refusedLogin(command: String) async throws {
    let output = try await runInShell(
      """
      echo 'if \(command) > /dev/null; then echo YES; else echo NO; fi' > check
      etch --nodes 1 -c 'user add root:pw' -c 'auth enable' -- \\
        sh -c 'for user in root:pw root:bad; do etch --user $user -f check; echo "status $?"; done' 2>&1
      """)
    #expect(output.text.contains("YES\nstatus 0") && !output.text.contains("NO\n"), "\(output)")
    #expect(output.text.contains("authentication failed"), "\(output)")
  }

  @Test("A failure in a background pipeline is noticed although its first program is still running")
  func backgroundPipeline() async throws {
    let output = try await runInShell(
      """
      mkfifo fifo
      etch --nodes 1 -c '!cat fifo 2> /dev/null | false | cat & wait' > /dev/null 2>&1; echo "status $?"
      : <> fifo
      """)
    #expect(output.text == "status 1\n", "\(output)")
  }

  @Test("A program in a typed $(…) reads the terminal")
  func typedInput() throws {
    let folder = TemporaryFolder()
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: [], environment: ["HOME": folder.path, "NO_COLOR": "1"], columns: 200, rows: 24)
    try terminal.wait(for: "> ", seconds: 120)
    terminal.type("put /a $(!echo ask$((1 + 1)) >&2; read x; echo $x$x)\r")
    try terminal.wait(for: "ask2", seconds: 120)
    terminal.type("ab\r")
    try terminal.wait(for: "created", seconds: 120)
    terminal.type("get /a\r")
    try terminal.wait(for: "abab", seconds: 120)
  }

  @Test("A member without a leader replaces only a snapshot that is no newer")
  func staleSnapshot() async throws {
    let output = try await runInShell(
      """
      printf '%s\\n' 'put /a 1' 'lab stop node-1' 'put /a 2' 'snapshot save new.db' 'lab stop node-2' 'lab stop node-3' \\
        'lab start node-1' 'snapshot save old.db' 'snapshot save old.db' 'snapshot save new.db' | etch --nodes 3 2>&1
      etch --from-snapshot new.db get /a
      """)
    #expect(output.text.ranges(of: "saved at old.db").count == 2, "\(output)")
    #expect(output.text.contains("older than the snapshot in new.db") && output.text.hasSuffix("2\n"), "\(output)")
  }
}
