import EtcdServer
import Testing

@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("What a terminal shows, and a pipe doesn't", .timeLimit(.minutes(2)))
struct ConsoleTerminalTests {
  private static let keys = "put /app/port 8080\nput /app/db/host a\nput /app/db/port 5432\nput /web 1\n"

  private func run(_ script: String, isTerminal: Bool = true) async throws -> (output: String, errors: String) {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: isTerminal)
    try await captured.run(Self.keys)
    let before = captured.sink.output
    try await captured.run(script)
    await captured.session.end()
    return (String(captured.sink.output.dropFirst(before.count)), captured.sink.errors)
  }

  @Test(
    "Names in a directory are relative to it, and can be typed like that",
    arguments: [
      ("cd /app\nls", "db/\nport\n"), ("cd /app\nls db", "db/host\ndb/port\n"), ("cd /app\nls /", "/app/\n/web\n"),
      ("cd /app\nfind port", "db/port\nport\n"), ("cd /app\ngrep 80", "port:8080\n"),
      ("ls /app", "/app/db/\n/app/port\n"),
    ])
  func names(script: String, expected: String) async throws {
    #expect(try await run(script).output == expected)
  }

  @Test("A script gets whole keys")
  func wholeKeys() async throws {
    #expect(try await run("cd /app\nls", isTerminal: false).output == "/app/db/\n/app/port\n")
  }

  @Test(
    "find also takes the directory first",
    arguments: [
      ("find /app port", "/app/db/port\n/app/port\n"), ("find port /app/db", "/app/db/port\n"),
      ("find /app/db 'p*'", "/app/db/port\n"), ("cd /app\nfind /app/db port", "db/port\n"),
      ("find '/app/*' /app", "/app/port\n"), ("find /web", "/web\n"),
    ])
  func find(script: String, expected: String) async throws {
    #expect(try await run(script).output == expected)
  }

  @Test("ls -l shows the size, the revision and the lease of each key")
  func longList() async throws {
    let list = try await run("lease grant 600\nls -l /app").output
    #expect(list.hasSuffix("SIZE  REVISION  ENTRY\n                /app/db/\n 4 B         2  /app/port\n"), "\(list)")
    let json = try await run("ls -l /app -w ndjson", isTerminal: false).output
    #expect(json == #"{"entry":"/app/db/"}"# + "\n" + #"{"size":4,"revision":2,"entry":"/app/port"}"# + "\n")
  }

  @Test("A count is a number, and a list of keys has no empty lines")
  func counts() async throws {
    #expect(try await run("get --prefix /app --count-only").output == "3\n")
    #expect(try await run("get --prefix /app/db --keys-only").output == "/app/db/host\n/app/db/port\n")
    #expect(try await run("get --prefix /app/db --keys-only", isTerminal: false).output.hasSuffix("/port\n\n"))
    #expect(try await run("get --prefix /app --count-only", isTerminal: false).output == "3\n")
  }

  @Test("Two words for get are a range, and a note names the key that it leaves out")
  func range() async throws {
    let found = try await run("get /app/port /web")
    #expect(found.output == "/app/port\n8080\n")
    #expect(found.errors.hasPrefix("/web is not shown, because a range excludes its end;"))
    #expect(try await run("get /app/port /x").errors == "")
    #expect(try await run("get /app/port /web", isTerminal: false).errors == "")
  }

  @Test("A revision can be counted back with --rev, too")
  func revisions() async throws {
    #expect(try await run("put /web 2\nget /web --rev -1").output == "OK\n/web\n1\n")
  }

  @Test("The time that a failed command took stands below its error")
  func timing() async throws {
    let error = await #expect(throws: ShellError.self) { _ = try await run(":set timing on\nget nothing") }
    #expect(error?.inOwnWords.text().wholeMatch(of: /key nothing not found\ntook \d+.*s/) != nil)
    let timed = await #expect(throws: ShellError.self) { _ = try await run("time get nothing") }
    #expect(timed?.footnote?.hasPrefix("took ") == true)
  }

  @Test("Emoji with joiners are shown as they are, and invisible characters are not")
  func emoji() async throws {
    #expect(try await run("put /e 👩‍👩‍👧\nget /e").output == "OK\n/e\n👩‍👩‍👧\n")
    #expect(Quoting.quoted("👩‍👩‍👧🏴󠁧󠁢󠁥󠁮󠁧󠁿می‌خواهم".utf8) == "👩‍👩‍👧🏴󠁧󠁢󠁥󠁮󠁧󠁿می‌خواهم")
    #expect(Quoting.quoted("a\u{200d}b".utf8) == "$'a\\xe2\\x80\\x8db'")
  }
}
