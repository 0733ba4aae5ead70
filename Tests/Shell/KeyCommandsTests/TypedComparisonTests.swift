import TestSupport
import Testing

@Suite("A comparison in one argument is never silently misread", .timeLimit(.minutes(5)))
struct TypedComparisonTests {
  private func run(_ script: String) async throws -> Program.Output {
    try await etch("--nodes", "1", "--warnings-as-errors=all", "-c", script)
  }

  private func quoted(_ text: String) -> String { "'" + text.replacing("'", with: #"'\''"#) + "'" }

  @Test(arguments: [
    ("x", "cluster(health) = healthy", 0), ("x", "mod(/a) > 1", 0), ("x y", "value(/a) = x y", 0),
    ("x y", "value(/a) != x y", 4), ("build #12", "value(/a) = build #12", 0), ("it's", "value(/a) = it's", 0),
    (#"{"a": 1}"#, #"value(/a) = {"a": 1}"#, 0), ("f(x) = 1", "value(/a) = f(x) = 1", 0),
    ("x", #"create("/a") = 0"#, 4), ("x", #"create("/a")="0""#, 4), ("x", "value('/a') = 'x'", 0),
    ("", #"value(/a) != """#, 4), ("", "value(/a)!=''", 4), ("x", "value(/a) != x and value(/b) = 1", 1),
    ("x", "version(/a)=0&&version(/b)=0", 1), ("x", #"value("/a") != "x" or y"#, 1), ("x", #"create("/a) = 0"#, 1),
    ("x", #"create(\"/a\") = 0"#, 1), ("x", "value(/a) != x and (mod(/b) = 1)", 1), ("x", #"value("/a") != x "#, 4),
  ])
  func status(value: String, comparison: String, status: Int32) async throws {
    let output = try await run("put /a \(quoted(value))\nassert \(quoted(comparison))")
    #expect(output.status == status && !output.errorText.contains("note:"), "\(output)")
  }

  @Test("Quotes and spaces around a value stay, with a note unless the value has its own quotes")
  func jsonString() async throws {
    for (comparison, isNoted) in [
      (#"'value(/a) = "old"'"#, true), (#"value(/a)='"old"'"#, false), ("'value(/a)!= 1'", true),
    ] {
      let output = try await run("put /a '\"old\"'\nassert \(comparison)")
      #expect(output.status == 0 && output.errorText.contains("note:") == isNoted, "\(output)")
    }
  }

  @Test("Any key and value can be quoted, or come from variables")
  func generated() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let pieces = ["a", " ", "\"", "'", "\\", ")", "(", " = ", "#", " and mod(/b) > 1", "é"]
    func text() -> String { (0..<3).map { _ in pieces.randomElement(using: &random)! }.joined() }
    func literal(_ text: String) -> String { "\"" + text.replacing(/["\\]/) { "\\\($0.output)" } + "\"" }
    let lines = (0..<TestTier.count(merge: 200)).map { _ in
      let (key, value) = ("/\(text())k", text())
      return """
        let k = echo \(quoted(key))
        let v = echo \(quoted(value))
        put $k $v
        assert \(quoted("value(\(literal(key))) = \(literal(value))")) and "value('$k') = '$v'" and "value($k) = $v"
        """
    }
    let output = try await run(lines.joined(separator: "\n"))
    #expect(output.status == 0, "\(output.errorText)")
  }
}
