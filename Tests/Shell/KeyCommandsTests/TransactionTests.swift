import EtcdAPI
import Foundation
import Testing

@testable import EtcdShell
@testable import KeyCommands
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct TransactionTests {
  @Test(
    "Comparisons are read from a typed line",
    arguments: [
      (
        #"mod("k") = "3""#, Compare.CompareTarget.mod, Compare.CompareResult.equal,
        Compare.OneOf_TargetUnion.modRevision(3)
      ),
      (#"m("k")>"3""#, .mod, .greater, .modRevision(3)),
      (#"create("k") < "3""#, .create, .less, .createRevision(3)),
      (#"c("k") != "0""#, .create, .notEqual, .createRevision(0)),
      (#"version("k") = "-1""#, .version, .equal, .version(-1)),
      (#"  ver( "k")  =   "9"  "#, .version, .equal, .version(9)),
      (#"value("k") = "a \"b\"""#, .value, .equal, .value(Data(#"a "b""#.utf8))),
      (#"val("k") != """#, .value, .notEqual, .value(Data())),
      (#"lease("k") = "ff""#, .lease, .equal, .lease(255)),
    ])
  func comparisons(
    line: String, target: Compare.CompareTarget, result: Compare.CompareResult, union: Compare.OneOf_TargetUnion
  ) throws {
    let compare = try Comparison.parse(Array(line.utf8))
    #expect(compare.key == Data("k".utf8))
    #expect(compare.target == target)
    #expect(compare.result == result)
    #expect(compare.targetUnion == union)
  }

  @Test("A semicolon may follow a word at the prompt, but is part of the word in a one-shot")
  func semicolons() throws {
    func requests(_ words: [Word]) throws -> [[String]] {
      try OneLineTransaction(Array(words.dropFirst())).success.map { $0.map(\.text) }
    }
    let typed = try Tokenizer.statements(in: "txn put a 'b'; get a")[0].words
    #expect(try requests(typed) == [["put", "a", "b"], ["get", "a"]])
    guard case .oneShot(let words) = try Launch.parse("txn put a 'b;' ';' get a").mode else {
      Issue.record("no one-shot")
      return
    }
    #expect(try requests(words) == [["put", "a", "b;"], ["get", "a"]])
  }

  @Test(
    "Malformed comparisons are refused",
    arguments: [
      ("", "malformed comparison: "),
      ("mod", "malformed comparison: mod"),
      ("mod(k) = \"3\"", "malformed comparison: mod(k) = \"3\""),
      (#"mod("k" = "3""#, #"malformed comparison: mod("k" = "3""#),
      (#"mod("k") = 3"#, #"malformed comparison: mod("k") = 3"#),
      (#"mod("k") ~ "3""#, #"malformed comparison: mod("k") ~ "3""#),
      (#"mod("k") >= "3""#, #"malformed comparison: mod("k") >= "3""#),
      (#"mod("k") = "3" x"#, #"malformed comparison: mod("k") = "3" x"#),
      (#"mod("k") = "x""#, #"invalid txn compare request: mod("k") = "x""#),
      (#"size("k") = "3""#, #"malformed comparison: size("k") = "3" (unknown target size)"#),
      (#"mod("k"#, "a \" is never closed"),
      (#"value("k") = "\q""#, #"bad escape \q"#),
      (#"value("k") = "\xg0""#, #"bad escape \x"#),
      (#"value("k") = "\777""#, #"bad escape \7"#),
      (#"value("k") = "\ud800""#, #"bad escape \u"#),
      (#"value("k") = "\"#, "a \" is never closed"),
      (#"lease("k") = "xyz""#, #"invalid txn compare request: lease("k") = "xyz""#),
    ])
  func malformedComparisons(line: String, message: String) {
    let error = #expect(throws: ShellError.self) { try Comparison.parse(Array(line.utf8)) }
    #expect(error?.message == message)
  }
}
