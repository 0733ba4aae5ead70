import EtcdServer
import TestSupport
import Testing

@testable import Scripting
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("The shortcut in the check of a file", .timeLimit(.minutes(10)))
struct SimplePutTests {
  private static func define(in variables: inout Variables) {
    variables.imitate(["env", "id"])
    for (name, value) in ["p": "prod", "empty": "", "flag": "--lease", "spaced": "a b"] {
      variables.setParameter(Array(value.utf8), as: name)
    }
  }

  private func isSimple(_ line: String) -> Bool {
    var variables = Variables()
    Self.define(in: &variables)
    return Array(line.utf8).withUnsafeBytes(SimplePut(variables: variables, mayHaveEtcdctl: true).matches)
  }

  @Test(arguments: [
    "put /a 1", #"put /k/$env/1 "x $env""#, "put /k/${p}x a-b", #"put /a '{"a": "$unset"}'"#, #"put "/a/$p" 1"#,
    "etcdctl put /a 'b c'",
  ])
  func skips(line: String) { #expect(isSimple(line)) }

  @Test(arguments: [
    "put /a", "put /a 1 2", "put /a/$unset 1", "put /a/$empty/b 1", "put /a $flag", "put /a '-x'", "put '' 1",
    #"put /a "x" "y""#, "put /a 'x' 'y'", "put /a ${p:-x}", "put /a $(get /b)", "put /a $1", "put /a 1 ", "put /a ${p",
    "etcdctl put /a $p",
  ])
  func checks(line: String) { #expect(!isSimple(line)) }

  @Test("Every line that it skips would have run", arguments: ["put", "etcdctl put"])
  func skippedLinesAreValid(command: String) async throws {
    let pieces = [
      "$env", "${env}", "$id", "$p", "$empty", "$spaced", "$", "/", "/", "a", "A_1", ":", "-", ".", "..", "etcdctl",
      " ",
      "{", "}", "<x>", "#", "\\", "*", "|", ";", "`", "~", "=", "\"", "'", "@1",
    ]
    var random = SeededGenerator(seed: 139)
    func word() -> String {
      let quote = ["", "\"", "'"].randomElement(using: &random)!
      return quote
        + (0..<Int.random(in: 1...3, using: &random)).map { _ in pieces.randomElement(using: &random)! }.joined()
        + quote
    }
    let lines = (0..<12_000).map { _ in "\(command) \(word()) \(word())" }.filter(isSimple)
    try #require(lines.count > 500)
    let captured = CapturedSession(try EtcdNode.boot())
    captured.session.changeVariables(Self.define)
    captured.session.change { $0.keepsGoing = true }
    #expect(
      await captured.start(lines.joined(separator: "\n") + "\n").value == 0, "\(captured.sink.errors.prefix(2000))")
  }
}
