import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ClusterCommands
@testable import EtcdShell
@testable import Keyspace
@testable import ShellLanguage

@Suite("The can command names the role that grants access")
struct AccessQuestionTests {
  private static func role(_ name: String, _ type: AuthPermission.TypeEnum, _ key: String, _ end: String) -> AuthRole {
    .with {
      $0.name = name.data
      $0.keyPermission = [
        .with { ($0.permType, $0.key, $0.rangeEnd) = (type, key.data, end.data) }
      ]
    }
  }

  static let roles = [role("low", .readwrite, "a", "m"), role("high", .read, "m", "z")]

  @Test(arguments: [
    ("read", "b", "", "yes: the role low permits it"), ("read", "n", "", "yes: the role high permits it"),
    ("write", "b", "c", "yes: the role low permits it"), ("write", "n", "", "no: the roles low, high do not permit it"),
    ("read", "b", "n", "yes: the roles low, high permit it together"),
    ("read", "b", "\0", "no: the roles low, high do not permit it"),
  ])
  func answers(right: String, key: String, end: String, expected: String) {
    let question = AccessQuestion(
      right: right == "read" ? .read : .write, range: KeyRange(key: key.data, end: end.data))
    let answer = question.answer(for: "alice", with: ["low", "high"], Self.roles)
    #expect(answer.text == expected && answer.isYes == expected.hasPrefix("yes"))
  }

  @Test("root may do everything, and a user without roles nothing")
  func extremes() {
    let question = AccessQuestion(right: .write, range: .all)
    #expect(question.answer(for: "boss", with: ["root"], []).text == "yes: the role root permits everything")
    #expect(question.answer(for: "alice", with: [], []).text == "no: alice has no role")
  }
}
