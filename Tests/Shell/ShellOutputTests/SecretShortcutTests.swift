import Documents
import Foundation
import ShellLanguage
import StoredValues
import TestSupport
import Testing

@testable import ShellOutput

@Suite("The shortcuts for secrets agree with the full check", .timeLimit(.minutes(5)))
struct SecretShortcutTests {
  private static let words = [
    "port", "host", "db", "url", "name", "id", "userId", "session", "prod.env", "value", "timeout", "web", "8080", "v1",
    "true", "Zq7Lm2Vx9Rt", "Zq7Lm2Vx9Rt4", "9f3a1c7e5b2d48f6", "abcdefghijklmnopqrs", "QRSTUVWXYZ", "pass", "PW", "Key",
    "auth", "webhook", "mapping", "pa", "ss", #"\u0070ass"#, "é", "k8s:enc:a:b:c:", "joe:x", "Secret", "kind",
  ]
  private static let signs = ["", "", "_", "-", "/", ".", " ", "=", ": ", "\n", "@", "+", "$", ","]

  private func text(using random: inout SeededGenerator) -> String {
    (0..<Int.random(in: 1...3, using: &random)).map { _ in
      Self.words.randomElement(using: &random)! + Self.signs.randomElement(using: &random)!
    }.joined()
  }

  @Test func generated() {
    var random = SeededGenerator(seed: TestSeed.make())
    var (harmlessCount, secretCount) = (0, 0)
    for _ in 0..<TestTier.count(everyday: 3000, merge: 20_000) {
      let name = Array(text(using: &random).utf8)
      let kind = SecretName(examining: name)
      #expect(SecretName(name) == kind, "\(String(decoding: name, as: UTF8.self))")
      let (field, content) = (text(using: &random), text(using: &random))
      for value in [content, #"{"\#(field)":"\#(content)"}"#, "\(field): \(content)\nn: 1"] {
        let full = Secrets.evidence(examining: Data(value.utf8), named: name, kind)
        #expect(Secrets.evidence(for: Data(value.utf8), named: name) == full, "\(value)")
        let bytes = Array(value.utf8)
        #expect(Secrets.evidence(inText: bytes, kind) == Secrets.evidence(examiningText: bytes, kind), "\(value)")
        if Secrets.isPlainlyHarmless(bytes) { harmlessCount += 1 }
        if full != .none { secretCount += 1 }
      }
    }
    #expect(harmlessCount > 500 && secretCount > 500)
  }

  /// The full check takes the shortcut for the parts of a document, so each part is compared in turn.
  @Test func partsOfDocuments() {
    var random = SeededGenerator(seed: TestSeed.make())
    var (harmlessCount, secretCount) = (0, 0)
    func mask(_ secret: Document, _ evidence: SecretEvidence) -> Document { .plain("\(evidence)") }
    for _ in 0..<TestTier.count(everyday: 3000, merge: 20_000) {
      let name = Bool.random(using: &random) ? [] : Array(text(using: &random).utf8)
      let label = Document.text(text(using: &random).utf8)
      let scalar = Document.plain(text(using: &random))
      let labelled = Document.map([.init("name".utf8, label), .init("value".utf8, scalar)])
      for document in [scalar, labelled, .list([label, scalar]), .map([.init(text(using: &random).utf8, scalar)])] {
        let full = Secrets.replacingSecrets(examining: document, named: name, by: mask)
        #expect(Secrets.replacingSecrets(in: document, named: name, by: mask).identity == full.identity, "\(document)")
        if Secrets.isPlainlyHarmless(document) { harmlessCount += 1 }
        if full.identity != document.identity { secretCount += 1 }
      }
    }
    #expect(harmlessCount > 500 && secretCount > 500)
  }
}
