import Essentials
import ProtobufWire
import ShellLanguage

extension FieldTree {
  /// The maximum nesting depth. Messages below it are shown as bytes.
  static let maximumDepth = 64

  /// Guesses that bytes are a protobuf message of unknown type, and names its fields by their numbers. The bytes must
  /// parse completely as a message, and contain some text.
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
        if !bytes.isText, depth < maximumDepth, let nested = ProtobufFields(bytes) {
          Field("\(number)", .fields(numbered(nested.fields, depth: depth + 1)))
        } else {
          Field("\(number)", .text(Quoting.pastable(Data(bytes), keepsLines: true)))
        }
      }
    }
  }
}

extension ProtobufFields {
  /// True if the fields look like a real message, rather than a number or hash that happens to parse: their numbers are
  /// ascending and below 1000, and some field contains text.
  fileprivate var isPlausible: Bool {
    let numbers = fields.map(\.number)
    guard let highest = numbers.last else { return false }
    return numbers == numbers.sorted() && highest < 1000 && containsText(depth: 0)
  }

  private func containsText(depth: Int) -> Bool {
    fields.contains { _, value in
      guard case .bytes(let bytes) = value, bytes.count > 1 else { return false }  // Ignores single bytes.
      if bytes.isText { return true }
      guard depth < FieldTree.maximumDepth, let nested = ProtobufFields(bytes) else { return false }
      return nested.containsText(depth: depth + 1)
    }
  }
}

extension ArraySlice<UInt8> {
  fileprivate var isText: Bool {
    guard let text = String(validating: self, as: UTF8.self) else { return false }
    return Quoting.isPrintable(text, keepsLines: true)
  }
}
