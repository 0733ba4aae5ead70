import Testing

@testable import ShellOutput
@testable import ShellTestSupport

@Suite("put refuses to store a key's record in place of its value", .timeLimit(.minutes(5)))
struct StoredRecordTests {
  private static let settings = OutputFormat.allCases.dropFirst().map { "output \($0.rawValue)" } + ["hex on"]

  private func run(_ lines: String, with setting: String) async throws -> (outcome: Stage.Outcome, isWritten: Bool) {
    let stage = try await Stage(for: .named("put"))
    let outcome = await stage.run(":set \(setting)\n\(lines)")
    return (outcome, try await stage.contents()["/other"] != "80@2")
  }

  @Test(
    arguments: settings,
    [
      "get /other > out.txt\nput /other -w simple < out.txt",
      "get /other > out.txt\nlet v = !cat out.txt\nput /other $v -w simple",
      "get /other > out.txt\nlet v = !cat out.txt\ntxn -w simple put /other $v",
    ])
  func sameKey(setting: String, lines: String) async throws {
    let (outcome, isWritten) = try await run(lines, with: setting)
    #expect(outcome.errors.contains("whole record"), "\(outcome)")
    #expect(outcome.status == 128 && !isWritten, "\(outcome)")
  }

  @Test(
    arguments: settings,
    ["let v = get /apple | cat", "let v = get /other", #"let v = echo {"key":"/other","value":"1"}"#])
  func otherValues(setting: String, line: String) async throws {
    let (outcome, isWritten) = try await run("\(line)\nput /other $v -w simple", with: setting)
    #expect(outcome.status == 0 && isWritten, "\(outcome)")
  }
}
