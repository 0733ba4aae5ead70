import Testing

@testable import ShellTestSupport

@Suite("Writes among Kubernetes' objects", .timeLimit(.minutes(5)))
struct RegistryTests {
  @Test(
    "No command puts a value among Kubernetes' objects unasked that the API server couldn't read",
    arguments: [
      "put KEY oops", "set KEY oops", "mk KEY oops", "cp /text KEY", "mv /text KEY", "cp /registry/pods/shop/a KEY",
      "txn if value(/text) = 1 then put KEY oops",
      #"put KEY {"kind":"Secret","apiVersion":"v1","metadata":{"uid":"1"}}"#,
    ])
  func registry(line: String) async throws {
    let prompt = try await AnsweredPrompt(keys: ["/text", "/registry/services/web"])
    #expect(
      try await prompt.type("put /registry/pods/shop/a \(quotedPod("a"))\nput /registry/services/db 1")
        .split(separator: "\n").map { $0.hasPrefix("OK, created /registry/") } == [true, true])
    let before = try await prompt.contents
    #expect(try await prompt.type(line.replacing("KEY", with: "/registry/pods/shop/x")).contains("API server"))
    #expect(try await prompt.contents == before)
  }
}
