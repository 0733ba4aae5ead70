import Testing

@testable import ShellTestSupport

@Suite("put", .timeLimit(.minutes(2)))
struct PutTests {
  @Test(
    "put asks only before invalid JSON",
    arguments: [
      ("1", #"{"a":1,}"#, true), ("{}", "{a:1}", true), ("[1]", "[1,2", true), ("1", "[::1]:80", false),
      ("1", "{{name}}", false), ("{}", #"{"a":1}"#, false), ("{}", "off", false), ("{}", "port=1", true),
      ("1", "port=1", false), ("{}", ".port 1", true), ("1", "two words", false), ("{}", "{ }", false),
    ])
  func json(old: String, new: String, asks: Bool) async throws {
    let prompt = try await AnsweredPrompt()
    #expect(try await prompt.type("put /k '\(old)'\nput /k '\(new)'").contains("not valid JSON") == asks)
    #expect(try await prompt.contents == ["/k=\(asks ? old : new)"])
  }
}
