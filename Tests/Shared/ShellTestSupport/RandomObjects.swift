import Documents
import EtcdAPI
import Foundation
import ProtobufWire
import TestSupport

@testable import StoredValues

/// Makes Kubernetes objects for tests of searching.
struct RandomObjects {
  var random = SeededGenerator(seed: TestSeed.make())

  mutating func number(_ range: ClosedRange<Int>) -> Int { Int.random(in: range, using: &random) }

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
}
