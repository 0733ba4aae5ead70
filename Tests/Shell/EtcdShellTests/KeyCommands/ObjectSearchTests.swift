import Documents
import Foundation
import ProtobufWire
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellLanguage
@testable import StoredValues

@Suite("Searching Kubernetes objects", .timeLimit(.minutes(5)))
struct ObjectSearchTests {
  private var random = SeededGenerator(seed: TestSeed.make())

  private mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

  private mutating func text() -> [UInt8] {
    let pieces = ["ginx", "shop/web", "A1", "-", ".", " ", "'", "\n", "\t", "\u{1f}", "😀", "\u{feff}"]
    return (0..<number(0...5)).flatMap { _ in pieces.randomElement(using: &random)!.utf8 }
  }

  private mutating func binary() -> [UInt8] { (0..<number(1...12)).map { _ in UInt8(number(0...255)) } }

  private func field(_ number: Int, _ parts: [UInt8]...) -> [UInt8] {
    ProtobufFields.Value.bytes(ArraySlice(parts.joined())).field(number)
  }

  /// An object in each encoding, with every kind of text that isn't stored as it is shown.
  mutating func objects() -> [Data] {
    let count = ProtobufFields.Value.number(UInt64(number(0...2_000_000_000)))
    let manager = number(0...1) == 0 ? field(1, text()) : binary()
    let metadata = field(
      1, field(1, text()), field(3, binary()), count.field(7), field(8, count.field(1)), field(17, manager))
    let secret = field(2, field(99, text()), metadata, field(2, field(1, text()), field(2, binary())))
    let type = field(1, field(1, Array("v1".utf8)), field(2, Array("Secret".utf8)))
    let escaped = [#"ngi\u006ex"#, #"shop\/web"#, #"\t\nginx"#][number(0...2)]
    let items: [Document] = [.text(binary()), .plain("-1.5e-20"), .plain("false"), .null]
    return [
      Data(KubernetesObject.mark + type + secret), Data(Document.map([Document.Member(text(), .list(items))]).cbor),
      #"{"apiVersion":"v1","kind":"Widget","metadata":{"uid":"\#(escaped)"}}"#.data,
    ]
  }

  @Test("No part of an object's YAML is ruled out by its stored bytes")
  mutating func tracesAreSafe() throws {
    for value in (0..<TestTier.count(everyday: 10, merge: 60)).flatMap({ _ in objects() }) {
      let yaml = try #require(KubernetesObject(value)).yaml()
      #expect(KubernetesObject.yaml(of: value) == yaml)
      for start in yaml.indices {
        let part = Array(yaml[start...].prefix(number(1...12)))
        try #require(
          StoredTraces(ofAny: [part])?.appear(in: value) != false, "\(String(decoding: part, as: UTF8.self))")
      }
    }
  }

  @Test(
    "A rare word needs no decoding",
    arguments: ["traefik", "image: traefik", "containers.*traefik", #"^.*(traefik|haproxy)\d+"#])
  mutating func tracesAreUseful(pattern: String) throws {
    let texts = try LinePattern([Word(pattern)]).requiredTexts
    #expect(StoredTraces(ofAny: texts)?.appear(in: objects()[0]) == false)
  }

  @Test("grep finds what the system's grep finds in the YAML, in the same order")
  mutating func likeGrep() async throws {
    let values = (0..<15).flatMap { _ in objects() }
    let yaml = String(decoding: values.flatMap { KubernetesObject($0)?.yaml() ?? [] }, as: UTF8.self)
    let words = yaml.matches(of: /[A-Za-z0-9\/]{3,8}/).map(\.output)
    for _ in 0..<TestTier.count(everyday: 40, merge: 200) {
      let form = ["%", "%|%", "(%)?%", "%.*", "(%|%)+", "%z*", "^ *%", "(%){0,2}: ", "(%|)%"][number(0...8)]
      let pattern = form.replacing(/%/) { _ in words.randomElement(using: &random)! }
      let expected = try await Program.run("grep", ["-E", pattern], input: Array(yaml.utf8)).text
      let found = try await ValueSearch { try LinePattern([Word(pattern)]) }.results(for: values).flatMap(\.lines)
        .map { String(decoding: $0.text, as: UTF8.self) + "\n" }
      #expect(found.filter { $0 != "(matches only as it is stored)\n" }.joined() == expected, "\(pattern)")
    }
  }

  @Test("The schema is in the order that the decoder relies on")
  func schemaOrder() {
    for fields in KubernetesSchema.messages {
      #expect(fields.map(\.layout.number) == Set(fields.map(\.layout.number)).sorted())
    }
  }
}
