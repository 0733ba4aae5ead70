import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage
@testable import ShellTestSupport
@testable import StoredValues

@Suite("Searching Kubernetes objects", .timeLimit(.minutes(5)))
struct ValueSearchTests {
  private var source = RandomObjects()

  @Test("grep finds what the system's grep finds in the YAML, in the same order")
  mutating func likeGrep() async throws {
    let values = (0..<15).flatMap { _ in source.objects() }
    let yaml = String(decoding: values.flatMap { KubernetesObject($0)?.yaml() ?? [] }, as: UTF8.self)
    let words = yaml.matches(of: /[A-Za-z0-9\/]{3,8}/).map(\.output)
    for _ in 0..<TestTier.count(everyday: 40, merge: 200) {
      let form = ["%", "%|%", "(%)?%", "%.*", "(%|%)+", "%z*", "^ *%", "(%){0,2}: ", "(%|)%"][source.number(0...8)]
      let pattern = form.replacing(/%/) { _ in words.randomElement(using: &source.random)! }
      let expected = try await Program.run("grep", ["-E", pattern], input: Array(yaml.utf8)).text
      let found = try await ValueSearch { try LinePattern([Word(pattern)]) }.results(for: values).flatMap(\.lines)
        .map { String(decoding: $0.text, as: UTF8.self) + "\n" }
      #expect(found.filter { $0 != "(matches only as it is stored)\n" }.joined() == expected, "\(pattern)")
    }
  }
}
