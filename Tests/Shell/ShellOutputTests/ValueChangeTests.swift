import Foundation
import TestSupport
import Testing

@testable import ShellLanguage
@testable import ShellOutput

@Suite("What a write has changed")
struct ValueChangeTests {
  private func text(from old: String?, to new: String) -> String {
    ValueChange(from: old?.data, to: new.data, isNew: old == nil, style: TerminalStyle(color: false, width: 80))
      .lines(after: "PUT k").joined(separator: "\n")
  }

  @Test(
    "A change is shown by its fields, its lines or its words",
    arguments: [
      ("8080", "9090", "PUT k 8080 → 9090"), ("a", "a ", "PUT k a → 'a '"), ("a", "a", "PUT k  value unchanged"),
      (#"{"a":{"b":3},"c":1}"#, #"{"c":1,"a":{"b":"3"},"d":[1]}"#, #"PUT k a.b 3 → "3", + d [1]"#),
      (#"{"a":[1,2,3]}"#, #"{"a":[0,1,2,3]}"#, "PUT k + a[0] 0"),
      (
        #"[{"name":"x","v":1},{"name":"y"}]"#, #"[{"name":"y"},{"name":"x","v":2}]"#,
        #"PUT k [x].v 1 → 2, ["x","y"] → ["y","x"]"#
      ),
      (#"{"a":1}"#, #"{ "a": 1 }"#, "PUT k  only the formatting changed"),
      (#"{"a":9007199254740993}"#, #"{"a":9007199254740992}"#, "PUT k a 9007199254740993 → 9007199254740992"),
      ("db:\n  port: 1\n", "db:\n  port: 2\n", "PUT k db.port 1 → 2"),
      ("a: 1\n# old\n", "a: 1\n# new\n", "PUT k\n  - # old\n  + # new"),
      ("a: 1 # old\nb: x\n", "a: 2 # new\nb:\n", "PUT k a 1 → 2, b x → null  comments also changed"),
      (#"{"a.b":1,"a":{"b":2}}"#, #"{"a.b":2,"a":{"b":1}}"#, #"PUT k "a.b" 1 → 2, a.b 2 → 1"#),
      ("one\ntwo\nthree", "one\n2\nthree", "PUT k\n  - two\n  + 2"),
      (#"{"a":"x"}"#, #"{"a":"\u001b[2J"}"#, #"PUT k a x → "\u001b[2J""#),
    ])
  func examples(old: String, new: String, shown: String) { #expect(text(from: old, to: new) == shown) }

  @Test("A long value is cut, but not where it differs")
  func long() {
    let padding = String(repeating: "x", count: 500)
    let lines = text(from: "\(padding)old\(padding)", to: "\(padding)new\(padding)").split(separator: "\n")
    #expect(lines.count == 2 && lines[1].count <= 80 && lines[1].contains("xoldx") && lines[1].contains("xnewx"))
    #expect(text(from: nil, to: padding).hasPrefix("PUT k  500 B\n  = xxx"))
  }

  @Test("The writer of an object is named only if the object tells")
  func writer() {
    func object(size: Int, generation: Int, time: String) -> String {
      let managers = #"[{"manager":"helm","time":"\#(time)","fieldsV1":{"f:spec":{"f:size":{}}}},{"manager":"other"}]"#
      let metadata = #"{"uid":"1","generation":\#(generation),"managedFields":\#(managers)}"#
      return #"{"apiVersion":"v1","kind":"Widget","metadata":\#(metadata),"spec":{"size":\#(size)}}"#
    }
    let old = object(size: 1, generation: 1, time: "10:00")
    #expect(
      text(from: old, to: object(size: 2, generation: 2, time: "10:01")).hasSuffix(
        "1 → 2  by helm, 2 bookkeeping fields"))
    #expect(
      text(from: old, to: object(size: 2, generation: 2, time: "10:00")).hasSuffix("by helm, 1 bookkeeping field"))
    #expect(text(from: old, to: object(size: 2, generation: 1, time: "10:00")) == "PUT k spec.size 1 → 2")
  }

  @Test("Any two values differ visibly, within a screen and without control characters; colours change no text")
  func random() {
    var random = SeededGenerator(seed: TestSeed.make())
    let parts = [
      "{", "}", "[", "]", "\"a\":", "\"b\"", "1", ",", "\n", "a: ", "- ", " ", "\u{1b}", "é", "#", "|", "\"", "\\", ":",
    ]
    func value() -> String {
      (0..<Int.random(in: 0...8, using: &random)).map { _ in parts.randomElement(using: &random)! }.joined()
    }
    for _ in 0..<1500 {
      let (old, new) = (value(), value())
      let shown = text(from: old, to: new)
      #expect(shown != "PUT k" && shown == shown.escapingControls && shown.count { $0 == "\n" } < 24, "\([old, new])")
      let colored = ColoredValue(new.data).lines.map { $0.map(\.text).joined() }.joined(separator: "\n")
      #expect(colored == readable(new.data).escapingControls, "\([new])")
    }
  }

  @Test("Names, texts and numbers have their colours, but not within a block of text")
  func colors() {
    func styles(_ value: String) -> [String] {
      ColoredValue(value.data).lines.joined().filter { !$1.isEmpty }.map { "\($1) \($0)" }
    }
    #expect(styles(#"{"a\"":"b:","c":[1]}"#) == [#"34 "a\"""#, #"32 "b:""#, #"34 "c""#, "33 1"])
    #expect(styles("a: |\n  b: 1\nc: 2") == ["34 a", "32   b: 1", "34 c", "33 2"])
    #expect(styles("note: call me").isEmpty)
  }
}
