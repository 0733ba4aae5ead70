import Foundation
import TestSupport
import Testing

@testable import ShellOutput

@Suite("Values on a terminal")
struct ReadableValueTests {
  @Test("Other protobuf messages are shown as a tree of numbered fields")
  func unnamed() {
    let message = Wire.message((1, Wire.message((1, "inner"), (2, 7))), (2, 5), (3, "a"), (3, "two\nlines"))
    #expect(readable(Data(message)) == "1:\n  1: inner\n  2: 7\n2: 5\n3: a\n3: |\n  two\n  lines")
  }

  @Test(
    "Ambiguous bytes are shown as a word that can be pasted back",
    arguments: [
      ([0x00], "$'\\x00'"), ([0x08, 0x01], "$'\\x08\\x01'"), ([0x0a, 0x01, 0x00], "$'\\n\\x01\\x00'"),
      (Array("k8s\0junk".utf8), "$'k8s\\x00junk'"), ([0x0a, 0x02, 0x61], "$'\\n\\x02a'"),
    ] as [([UInt8], String)])
  func bytes(value: [UInt8], expected: String) { #expect(readable(Data(value)) == expected) }

  @Test("Random bytes are not taken for a message and do not crash")
  func random() {
    // The seed is fixed, because random bytes are a valid message once in a long while.
    var generator = SeededGenerator(seed: 1)
    var guessed = 0
    for _ in 0..<5000 {
      let bytes = (0..<Int.random(in: 16...64, using: &generator)).map { _ in
        UInt8.random(in: .min ... .max, using: &generator)
      }
      if FieldTree(guessing: bytes[...]) != nil { guessed += 1 }
      _ = readable("k8s\0".data + bytes)
    }
    #expect(guessed == 0)
  }

  @Test("Deeply nested messages do not overflow the stack")
  func deep() {
    var message = Wire.message((1, "end"))
    for _ in 0..<2000 { message = Wire.message((1, message)) }
    #expect(readable(Data(message)).hasPrefix("$'"))
    #expect(readable(Wire.kubernetes("v1", "Pod", message)).contains("apiVersion: v1"))
  }
}
