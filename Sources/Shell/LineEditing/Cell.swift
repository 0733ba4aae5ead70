import Platform

/// A character on the screen: its text with combining marks, its width in columns, and its style.
struct Cell: Equatable {
  var text: String
  var width: Int
  var style: Style

  /// A style, as the parameters of an SGR sequence ("1;32"); empty for the default.
  struct Style: Equatable, ExpressibleByStringLiteral {
    var parameters: String
    init(_ parameters: String) { self.parameters = parameters }
    init(stringLiteral value: String) { parameters = value }
    static let plain: Style = ""
  }
}

extension Cell {
  /// The visible form of a character without a glyph: `^A` for a control character, `\u{200e}` for others.
  static func visible(_ scalar: Unicode.Scalar) -> String {
    switch scalar.value {
    case 0..<0x20: "^\(Unicode.Scalar(UInt8(scalar.value + 0x40)))"
    case 0x7f: "^?"
    default: "\\u{\(String(scalar.value, radix: 16))}"
    }
  }

  /// Converts text with SGR (colour) sequences to cells. All other control characters are removed, so that a name in a
  /// prompt can't move the cursor.
  static func cells(sgr text: String, base: Style = .plain) -> [Cell] {
    var cells: [Cell] = []
    var style = base
    var scalars = text.unicodeScalars[...]
    while let scalar = scalars.popFirst() {
      if scalar == "\u{1b}", scalars.first == "[" {
        scalars.removeFirst()
        let parameters = scalars.prefix { (0x20...0x3f).contains($0.value) }  // Up to the sequence's final letter.
        scalars = scalars[parameters.endIndex...]
        if scalars.popFirst() == "m" {
          let isReset = parameters.isEmpty || parameters.elementsEqual("0".unicodeScalars)
          let joined = style == .plain ? String(parameters) : style.parameters + ";" + String(parameters)
          style = isReset ? base : Style(joined)
        }
      } else if let width = scalar.columnCount {
        cells.append(scalar, width: width, style: style)
      }
    }
    return cells
  }

  /// Converts text to cells, and makes its control characters visible.
  static func cells(plain text: some Sequence<Unicode.Scalar>, style: Style = .plain) -> [Cell] {
    var cells: [Cell] = []
    for scalar in text {
      if let width = scalar.columnCount {
        cells.append(scalar, width: width, style: style)
      } else {
        for part in visible(scalar).unicodeScalars { cells.append(part, width: 1, style: style) }
      }
    }
    return cells
  }
}

extension [Cell] {
  var width: Int { reduce(0) { $0 + $1.width } }

  /// Adds a character. A combining mark is added to the previous cell.
  mutating func append(_ scalar: Unicode.Scalar, width: Int, style: Cell.Style) {
    if width == 0, let last = indices.last {
      self[last].text.unicodeScalars.append(scalar)
    } else {
      append(Cell(text: String(scalar), width: Swift.max(width, 0), style: style))
    }
  }

  /// Cuts the cells to a width. If any are left out, the last one is an ellipsis.
  func truncated(to columns: Int) -> [Cell] {
    guard width > columns else { return self }
    var used = 0
    var kept: [Cell] = []
    for cell in self {
      guard used + cell.width <= columns - 1 else { break }
      used += cell.width
      kept.append(cell)
    }
    if columns > 0 { kept.append(Cell(text: "…", width: 1, style: kept.last?.style ?? .plain)) }
    return kept
  }
}
