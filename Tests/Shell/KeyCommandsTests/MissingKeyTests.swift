import EtcdServer
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Errors for missing keys", .timeLimit(.minutes(5)))
struct MissingKeyTests {
  private func message(
    of line: String, isTerminal: Bool = true, program: ProgramName = .etch
  ) async throws -> String? {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: isTerminal, program: program)
    let setup = "put /zz 1\nput one 1\nput /app/a 1\nput /app/b 1"
    try await captured.run(setup)
    let error = await #expect(throws: ShellError.self) { try await captured.run(line) }
    await captured.session.end()
    #expect(error?.status == 4)
    return error?.message
  }

  @Test(
    "On a terminal, the error has the key as typed, and a similar one that exists",
    arguments: [
      ("get zz", "no key zz; there is /zz"), ("get /one", "no key /one; there is one"),
      ("get /app", "no key /app; /app/ holds 2 keys: ls /app, get --prefix /app/"),
      ("get app", "no key app; /app/ holds 2 keys: ls /app, get --prefix /app/"),
      ("get /zz/", "no key /zz/; there is /zz"), ("get 'no key'", "no key 'no key'"), ("get /", "no key /"),
      ("log zz", "no key zz; there is /zz"), ("diff zz@2", "no key zz; there is /zz"),
      ("cp zz a", "no key zz; there is /zz"), ("ls /nope", "/nope/ is empty"),
      ("ls app", "app/ is empty; /app/ holds 2 keys: ls /app, get --prefix /app/"),
    ])
  func terminal(line: String, expected: String) async throws {
    #expect(try await message(of: line) == expected)
  }

  @Test("Scripts get the text of etcdctl v2")
  func script() async throws {
    #expect(try await message(of: "get zz", isTerminal: false) == " 100: Key not found (/zz) [5]")
    #expect(try await message(of: "rm zz") == " 100: Key not found (/zz) [5]")
  }
}
