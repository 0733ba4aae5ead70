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
    return isTerminal ? error?.inOwnWords.message : error?.message
  }

  @Test(
    "On a terminal, the error has the key as typed, and a similar one that exists",
    arguments: [
      ("get zz", "key zz not found; did you mean /zz?"), ("get /one", "key /one not found; did you mean one?"),
      ("get /app", "key /app not found; /app/ is a directory with 2 keys"),
      ("get app", "key app not found; /app/ is a directory with 2 keys"),
      ("get /zz/", "key /zz/ not found; did you mean /zz?"), ("get 'no key'", "key no\\ key not found"),
      ("get /", "key / not found"), ("log zz", "key zz not found; did you mean /zz?"),
      ("diff zz@2", "key zz not found; did you mean /zz?"), ("cp zz a", "key zz not found; did you mean /zz?"),
      ("ls /nope", "/nope/ is empty"), ("ls app", "app/ is empty; /app/ is a directory with 2 keys"),
    ])
  func terminal(line: String, expected: String) async throws {
    #expect(try await message(of: line) == expected)
  }

  @Test("Scripts get the text of etcdctl v2")
  func script() async throws {
    #expect(try await message(of: "get zz", isTerminal: false) == " 100: Key not found (/zz) [5]")
    #expect(try await message(of: "rm zz", isTerminal: false) == " 100: Key not found (/zz) [5]")
  }

  @Test(
    "A listing or search of / that finds nothing points to the keys without a leading slash",
    arguments: ["ls /", "ls -l /", "ls -r /", "tree /", "du /", "find x /", "grep x /", "keys /", "get --prefix /"])
  func keysOutsideSlash(line: String) async throws {
    let prompt = try await AnsweredPrompt()
    #expect(try await !prompt.type(line).contains("leading slash"))
    try await prompt.type("put one 1\nput .two 2")
    let shown = try await prompt.type(line)
    #expect(shown.contains("2 keys have no leading slash") && shown.contains("run: ls\n"), "\(shown)")
    #expect(try await prompt.type("cd /\n" + line).contains(/run: cd\n *run: ls\n/))
    #expect(try await !prompt.type(line + "app").contains("leading slash"))
  }

  @Test("An empty / is an error")
  func emptySlash() async throws {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true)
    let error = await #expect(throws: ShellError.self) { try await captured.run("put one 1\nls /") }
    #expect(error?.ownMessage == "/ is empty" && error?.status == 4)
  }

  @Test("A key that is missing at an earlier revision is reported with that revision")
  func earlierRevision() async throws {
    let prompt = try await AnsweredPrompt(keys: ["/a", "/b"])
    #expect(try await prompt.type("get /b@2").contains("cause:  revision 2 was read"))
    #expect(try await !prompt.type("get /c").contains("revision"))
  }
}
