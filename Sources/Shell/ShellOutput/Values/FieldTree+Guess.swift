import Essentials
import ProtobufWire
import ShellLanguage

extension FieldTree {
  /// More deeply nested messages are shown as bytes.
  static let deepest = 64

  /// Guesses that bytes are a protobuf message of unknown type, and names its fields by their numbers. The bytes must
  /// read as a message from end to end and contain words.
  ///
  ///     1:
  ///       1: web
  ///     2: 5
  init?(guessing wire: ArraySlice<UInt8>) {
    guard let message = ProtobufFields(wire), message.isPlausible else { return nil }
    self = .fields(Self.numbered(message.fields))
  }

  static func numbered(_ fields: [(number: Int, value: ProtobufFields.Value)], depth: Int = 0) -> [Field] {
    fields.map { number, value in
      switch value {
      case .number(let value), .fixed(let value, _): Field("\(number)", .text("\(value)"))
      case .bytes(let bytes):
        if !bytes.isText, depth < deepest, let nested = ProtobufFields(bytes) {
          Field("\(number)", .fields(numbered(nested.fields, depth: depth + 1)))
        } else {
          Field("\(number)", .text(Quoting.pastable(Data(bytes), keepsLines: true)))
        }
      }
    }
  }
}

extension ProtobufFields {
  /// Encoders write fields in the order of their numbers, which are rarely above a thousand. A message without words
  /// might as well be a number or a hash.
  fileprivate var isPlausible: Bool {
    let numbers = fields.map(\.number)
    return numbers == numbers.sorted() && numbers.last ?? .max < 1000 && holdsWords(0)
  }

  private func holdsWords(_ depth: Int) -> Bool {
    fields.contains { _, value in
      guard case .bytes(let bytes) = value, bytes.count > 1 else { return false }
      if bytes.isText { return true }
      return depth < FieldTree.deepest && ProtobufFields(bytes)?.holdsWords(depth + 1) ?? false
    }
  }
}

extension ArraySlice<UInt8> {
  fileprivate var isText: Bool {
    guard let text = String(validating: self, as: UTF8.self) else { return false }
    return Quoting.isPrintable(text, keepsLines: true)
  }
}
