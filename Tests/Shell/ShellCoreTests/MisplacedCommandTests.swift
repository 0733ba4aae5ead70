import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("An etch command never runs in the system shell by mistake", .timeLimit(.minutes(5)))
struct MisplacedCommandTests {
  private static let mistakes = [
    "export /none/ > f && rm -r none", "get /top | sed s/a/b/ | set /top", "get /none | xargs rm",
    "get /none | xargs -I % rm %",
    "get /top | cat | put /top | cat", "get /top | cat | put /top > /dev/null", "let v = get /none > f; mv f g",
    "get /none | while read k; do sudo -u me rm $k; done", "time get /top | (cat; set -e)",
  ]

  @Test(arguments: mistakes, [Session.Mode.script, .prompt])
  func refused(line: String, mode: Session.Mode) async throws {
    let stage = try await Stage(for: .named("get"), mode: mode)
    let outcome = await stage.run(line)
    #expect(outcome.status == 128 && outcome.requests.isEmpty, "\(outcome)")
    #expect(outcome.errors.contains("cannot follow"), "\(outcome)")
    await stage.session.end()
  }

  @Test func checkFindsThem() async throws {
    let folder = TemporaryFolder()
    try folder.write(Self.mistakes.joined(separator: "\n") + "\n", to: "script")
    let output = try await folder.bash("etch --check -f script 2>&1 | grep -c 'cannot follow'")
    #expect(output.text == "\(Self.mistakes.count)\n", "\(output)")
  }

  @Test(arguments: [
    "grep 'a; rm b' | diff - f", "cat > log 2>&1 && env rm f", "cat > f && cat f; echo done", "xargs env rm",
    "cat > f && cd / && export A=1 || exit 1", "cat > f && /bin/mv f g", "cat > $(ls)", "command set -e",
    "cat # ; rm f",
  ])
  func passes(text: String) throws {
    let parser = CommandTable.standard.parser
    #expect(parser.parse(try parser.statements(in: "get /a | \(text)")[0]).first.problems.isEmpty)
  }

  @Test("The error offers both readings, and lines for a system shell keep their meaning")
  func remedies() async throws {
    let output = try await runInShell(
      """
      run() { etch --nodes 1 -c 'put a 1' -c "$1" 2>&1 | grep remedy; ls; rm -f f; }
      run 'get a > f && rm f'; run 'get a > f && env rm f'; run 'etcdctl get a > f && rm f'; run '!touch f && rm f'
      run 'get a > f && put /db/password hunter2'; run '!echo 1 | del a'
      """)
    let lines = output.text.split(separator: "\n")
    try #require(lines.count == 3, "\(output)")
    #expect(lines[0].contains("on its own line") && lines[0].contains("`env rm`"))
    #expect(!lines[1].contains("hunter2") && lines[2].contains("| each NAME del"))
  }
}
