import Essentials
import JSONSyntax

/// Lays out JSON for reading: one member on each line, indented by two spaces. Numbers and strings are copied
/// unchanged, so that no digits are lost.
public struct PrettyJSON {
  /// A value that fits into this many columns is left unchanged.
  package static let singleLineLimit = 80
  private static let maximumDepth = 100

  package enum Spacing: Sendable {
    /// `{"a":1,"b":2}`
    case none
    /// `{"a": 1, "b": 2}`
    case afterPunctuation
    /// `{ "a": 1, "b": 2 }`
    case insideBrackets
    case lines
  }

  private let spacing: Spacing
  private var text: [UInt8] = []

  private init(spacing: Spacing) { self.spacing = spacing }

  /// Lays out an object or array that is written on one long line. Returns nil for anything else.
  public static func layOut(_ data: Data) -> String? { layOut(data, longerThan: singleLineLimit) }

  public static func layOut(_ data: Data, longerThan columns: Int) -> String? {
    guard data.count > columns, data.first == UInt8(ascii: "{") || data.first == UInt8(ascii: "["),
      !data.withUnsafeBytes({ $0.dropLast().contains(UInt8(ascii: "\n")) })
    else { return nil }
    return text(of: data, spacing: .lines)
  }

  /// Reformats JSON with the given spacing. Returns nil if the bytes are not JSON in UTF-8.
  package static func text(of data: Data, spacing: Spacing) -> String? {
    guard let value = try? JSONScanner.singleValue(ArraySlice(data)) else { return nil }
    var layout = PrettyJSON(spacing: spacing)
    return layout.add(value, depth: 0) ? String(validating: layout.text, as: UTF8.self) : nil
  }

  /// True for a JSON object or array, on one line or several.
  static func isObjectOrArray(_ data: Data) -> Bool {
    switch try? JSONScanner.singleValue(ArraySlice(data)) {
    case .object?, .array?: true
    default: false
    }
  }

  /// Appends a value. Returns false if it is nested too deeply to indent.
  private mutating func add(_ value: JSONValue, depth: Int) -> Bool {
    switch value {
    case .null: text += "null".utf8
    case .bool(let truth): text += String(truth).utf8
    case .number(let digits): text += digits
    case .string(let escaped): add(quoting: escaped)
    case .array(let elements): return add(elements.map { (nil, $0) }, between: "[", and: "]", depth: depth)
    case .object(let members): return add(members.map { ($0.name, $0.value) }, between: "{", and: "}", depth: depth)
    }
    return true
  }

  private mutating func add(
    _ items: [(name: ArraySlice<UInt8>?, value: JSONValue)], between opening: String, and closing: String, depth: Int
  ) -> Bool {
    text += opening.utf8
    for (index, item) in items.enumerated() {
      if index > 0 { text.append(UInt8(ascii: ",")) }
      separate(depth + 1, isAfterComma: index > 0)
      if let name = item.name {
        add(quoting: name)
        text += (spacing == .none ? ":" : ": ").utf8
      }
      if spacing == .lines, depth >= Self.maximumDepth { return false }
      guard add(item.value, depth: depth + 1) else { return false }
    }
    if !items.isEmpty { separate(depth, isAfterComma: false) }
    text += closing.utf8
    return true
  }

  private mutating func add(quoting escaped: ArraySlice<UInt8>) {
    text.append(UInt8(ascii: "\""))
    text += escaped
    text.append(UInt8(ascii: "\""))
  }

  private mutating func separate(_ depth: Int, isAfterComma: Bool) {
    if spacing == .lines {
      text.append(UInt8(ascii: "\n"))
      text.append(contentsOf: repeatElement(UInt8(ascii: " "), count: depth * 2))
    } else if spacing == .insideBrackets || (spacing == .afterPunctuation && isAfterComma) {
      text.append(UInt8(ascii: " "))
    }
  }
}
