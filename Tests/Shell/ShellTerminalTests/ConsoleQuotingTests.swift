import EtcdServer
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite("Quoting of keys on a terminal", .timeLimit(.minutes(5)))
struct ConsoleQuotingTests {
  @Test(
    "etch quotes keys on a terminal so that they can be pasted back, and prints etcdctl's text under that name",
    arguments: [(ProgramName.etch, #"a\ b"#), (.etcdctl, "a b")])
  func keysUnderEachName(program: ProgramName, key: String) async throws {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true, program: program)
    let lines = """
      put 'a b' 1
      get 'a b'
      role add reader
      role grant-permission reader read 'a b'
      role get reader
      role revoke-permission reader 'a b'
      """
    try await captured.run(lines)
    await captured.session.end()
    #expect(
      captured.sink.output == """
        OK
        \(key)
        1
        Role reader created
        Role reader updated
        Role reader
        KV Read:
        \t\(key)
        KV Write:
        Permission of key \(key) is revoked from role reader

        """)
  }
}
