import Testing

@testable import ShellOutput
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Typing a familiar spelling")
struct TranslatorTypingTests {
  @Test(
    "Tab completes its keys",
    arguments: ["cat ", "ll ", "ls -R ", "sudo etcdctl get ", "time cat ", "pwd && get ", "pwd; cat ", ""])
  func keys(command: String) async {
    let found = await Tab.complete(command + "/a", on: StubEtcd(keys: ["/app/port"]))
    #expect(found.candidates.map(\.insertion) == ["/app/"])
  }

  @Test(
    "The hint shows what is missing",
    arguments: [("cat ", "<key>"), ("cat /a", nil), ("rm -r users", nil), ("etcdctl lease grant ", "<ttl>")])
  func hints(line: String, expected: String?) {
    #expect(Hinter(translator: Translator(table: .standard)).hint(line) == expected)
  }

  @Test(
    "Only real mistakes are marked",
    arguments: [
      ("cat /a", []), ("cat ", []), ("etcdc", []), ("ls -laR", []), ("member ls ", []), ("get /a -o yaml", []),
      ("ETCDCTL_API=3 etcdctl get /a --cacert ca.pem", []), ("etcdctl gte /a", ["gte"]), ("catt /a", ["catt"]),
      ("etcdctl get /a --bogus", ["--bogus"]), ("flushall ", ["flushall"]), ("pwd && ls -l", []),
      ("pwd; gte /a", ["gte"]),
    ])
  func mistakes(line: String, expected: [String]) {
    let marked = Highlighter(translator: Translator(table: .standard)).highlights(line).filter {
      $0.style == TerminalStyle.bad
    }
    #expect(marked.map { String(decoding: Array(line.utf8)[$0.range], as: UTF8.self) } == expected)
  }
}
