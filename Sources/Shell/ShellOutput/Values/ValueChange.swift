import Documents
import Essentials
import GoText
import ShellLanguage
import StoredValues

/// The difference between two values of a key, in a few lines for a person.
///
///     8080 → 9090                                                         a short text
///     spec.replicas 3 → 5   by kubectl, 2 bookkeeping fields              JSON, YAML, Kubernetes
///     - old line                                                          other text
///     + new line
package struct ValueChange {
  /// A run of text with its SGR style.
  private typealias Piece = (text: String, style: String)

  private static let maxParts = 12

  /// One part for each changed field or line.
  private var parts: [[Piece]] = []
  private var notes: [String] = []
  /// False for lines of a text, which can't be joined by commas.
  private var joinsParts = true
  private let style: TerminalStyle
  private var width: Int { max(style.width ?? 80, 40) }

  /// - Parameters:
  ///   - old: nil if the key is new, or its earlier value isn't known.
  ///   - isNew: true if this write has created the key.
  package init(from old: Data?, to new: Data, isNew: Bool, style: TerminalStyle) {
    self.style = style
    let structured = style.decodes ? StructuredValue(new) : nil
    guard let old else {
      describe(new, structured, isNew: isNew)
      return
    }
    if old == new {
      notes = ["value unchanged"]
    } else if let structured, let before = StructuredValue(old), describeChangedFields(before, structured) {
      if case .yaml = structured, Self.comments(in: old) != Self.comments(in: new) {
        notes.append("comments also changed")
      }
    } else {
      describeChangedText(old, new)
    }
  }

  package init(_ fields: [FieldChange], style: TerminalStyle) {
    self.style = style
    parts = fields.map(pieces)
  }

  /// The change on the line of its key if it fits there, and otherwise below.
  /// `head` precedes the change and `tail` follows it. Both may have colours.
  package func lines(after head: String, before tail: String = "") -> [String] {
    let note = style.paint(notes.joined(separator: ", "), TerminalStyle.dim)
    func fits(_ line: String) -> Bool { !line.contains("\n") && line.withoutColors.columnCount <= width }
    func painted(_ part: [Piece]) -> String { part.map { $1.isEmpty ? $0 : style.paint($0, $1) }.joined() }
    func withNote(_ line: String) -> String { notes.isEmpty ? line : "\(line)  \(note)" }
    let shownCount = parts.count > Self.maxParts ? Self.maxParts - 1 : parts.count  // Leaves a line for "… and N more".
    let shown = parts.prefix(shownCount).map(painted)
    let line = withNote(head + (shown.isEmpty ? "" : " " + shown.joined(separator: ", ")) + tail)
    if joinsParts, shown.count == parts.count, fits(line) { return [line] }
    var lines = [head + tail]
    for part in shown { lines += "  \(part)".split(separator: "\n").map(String.init) }
    if shown.count < parts.count {
      lines.append(style.paint("  … and \(parts.count - shown.count) more", TerminalStyle.dim))
    }
    guard !notes.isEmpty else { return lines }
    // The note goes after the only part if there is just one, or else after the head, or else on its own line.
    let candidateRows = lines.count == 2 ? [1, 0] : [0]
    guard let row = candidateRows.first(where: { fits(withNote(lines[$0])) }) else { return lines + ["  " + note] }
    lines[row] = withNote(lines[row])
    return lines
  }

  // MARK: A value without an earlier one

  private mutating func describe(_ value: Data, _ structured: StructuredValue?, isNew: Bool) {
    let size = sizeText(Int64(value.count))
    if case .kubernetes(let object) = structured {
      parts = [[("\(isNew ? "new " : "")\(object.kind.escapingControls)", "")]]
      notes = [size]
      if isNew, let writer = object.writer(since: nil) { notes.append("by \(writer.escapingControls)") }
      return
    }
    // Enough to overflow the line, since a character has at most 4 bytes in UTF-8.
    let byteLimit = 4 * (width + 1)
    let text = EncryptedValue(value) == nil ? Self.oneLine(value.prefix(byteLimit)) : readable(value)
    let shown = text.truncated(to: width - 4)  // Leaves room for the indentation and "= ".
    parts = [[("= " + shown, "")]]
    if shown != text { notes = [size] }
  }

  // MARK: Fields

  /// Fills `parts` and `notes` from the changed fields. Returns false if the values must be compared as text instead.
  private mutating func describeChangedFields(_ old: StructuredValue, _ new: StructuredValue) -> Bool {
    guard old.document.repeatedMember == nil, new.document.repeatedMember == nil else { return false }
    var fields: [FieldChange]
    if case (.kubernetes(let old), .kubernetes(let new)) = (old, new) {
      let bookkeepingCount: Int  // Fields that change as a side effect, such as `resourceVersion`.
      (fields, bookkeepingCount) = new.changes(since: old)
      if let writer = new.writer(since: old, of: fields) { notes.append("by \(writer.escapingControls)") }
      if bookkeepingCount > 0 {
        notes.append("\(bookkeepingCount) bookkeeping field\(bookkeepingCount == 1 ? "" : "s")")
      }
    } else {
      fields = FieldChange.all(from: old.document, to: new.document)
    }
    parts = fields.map(pieces)
    guard parts.isEmpty, notes.isEmpty else { return true }
    // No field changed. With YAML, fall back to comparing text, which shows a changed comment or format.
    if case .yaml = new { return false }
    if case .yaml = old { return false }
    notes = ["only the formatting changed"]
    return true
  }

  private static func comments(in yaml: Data) -> [Data] {
    yaml.split(separator: UInt8(ascii: "\n")).compactMap { line in
      let line = Data(" ".utf8) + line  // So that " #" also finds a comment at the start of the line.
      return line.firstRange(of: Data(" #".utf8)).map { line[$0.lowerBound...] }
    }
  }

  private func pieces(of change: FieldChange) -> [Piece] {
    let name = change.name.escapingControls.replacing("\n", with: "\\n")
    let old = change.old.map(Self.text)
    let new = change.new.map(Self.text)
    var label = name.isEmpty ? "" : name + " "
    if old == nil {
      label = "+ " + label
    } else if new == nil {
      label = "- " + label
    }
    var room = width - 2 - label.columnCount  // The indentation takes 2 columns.
    // After a long name, the values get a line of their own.
    if room < min(width / 2, [old, new].compactMap(\.self).joined(separator: " → ").columnCount) {
      label = label.dropLast() + "\n    "
      room = width - 4
    }
    if let old, let new { return [(label, "")] + Self.arrow(from: old, to: new, within: room) }
    return [(label + (old ?? new ?? "").truncated(to: room), old == nil ? TerminalStyle.good : TerminalStyle.bad)]
  }

  /// Formats a field's value. A string is quoted if it could be taken for something else, such as a number.
  static func text(of field: Document) -> String {
    if field.meaning == .null { return "null" }
    if let word = field.string, !word.isEmpty, Quoting.isPrintable(word), !word.contains(where: " ,\"{[".contains) {
      if case .plain = field.content { return word }  // It had no quotes in the document either.
      if Document.plain(word).meaning == .text { return word }  // It still reads as a string without quotes.
    }
    return ((try? field.json()) ?? Quoting.pastable(field.bytes ?? field.yaml)).escapingControls
  }

  // MARK: Text

  private mutating func describeChangedText(_ old: Data, _ new: Data) {
    if EncryptedValue(new) != nil { return describe(new, nil, isNew: false) }
    // Protobuf of unknown type is compared by its numbered fields, unless those look the same.
    var texts = [old, new].map { style.decodes && FragileForm(of: $0) == .protobuf ? Data(readable($0).utf8) : $0 }
    if texts[0] == texts[1] { texts = [old, new] }
    // `pastable` quotes binary data as $'…'. Only multiline text is compared line by line.
    let isText = texts.allSatisfy { !Quoting.pastable($0, keepsLines: true).hasPrefix("$'") }
    let isMultilineText = isText && texts.contains { $0.dropLast().contains(UInt8(ascii: "\n")) }
    guard isMultilineText else {
      parts = [Self.arrow(from: Self.oneLine(texts[0]), to: Self.oneLine(texts[1]), within: width - 2)]
      return
    }
    joinsParts = false
    let room = width - 4  // Leaves room for the indentation and the sign.
    parts = LineDifference.lines(from: texts[0], to: texts[1]).compactMap { line in
      switch line {
      case .removed(let text): [("- " + Quoting.pastable(text).truncated(to: room), TerminalStyle.bad)]
      case .added(let text): [("+ " + Quoting.pastable(text).truncated(to: room), TerminalStyle.good)]
      case .notCompared: [(LineDifference.notComparedNote.truncated(to: room), TerminalStyle.dim)]
      case .kept, .skipped: nil
      }
    }
  }

  private static func oneLine(_ bytes: Data) -> String {
    if bytes.isEmpty { return "''" }
    let hasOuterSpace = bytes.first == UInt8(ascii: " ") || bytes.last == UInt8(ascii: " ")
    return hasOuterSpace ? Quoting.quoted(bytes) : Quoting.pastable(bytes)
  }

  /// Formats `old → new`. If that is too wide, both texts are shown from just before their first difference.
  private static func arrow(from old: String, to new: String, within columns: Int) -> [Piece] {
    var texts = [old, new]
    let arrow = " → "
    let room = columns - arrow.count
    let half = room / 2
    if old.utf8.count + new.utf8.count > room, old.columnCount + new.columnCount > room {
      let shared = zip(old, new).prefix { $0 == $1 }.count
      let contextLength = half / 3
      let overflow = max(old.count, new.count) - half + 1  // The ellipsis takes one column.
      let skipped = min(shared - contextLength, overflow)  // Skip no more than it takes to show the texts' ends.
      texts = texts.map { (skipped > 1 ? "…" + $0.dropFirst(skipped) : $0).truncated(to: half) }
    }
    return [(texts[0], TerminalStyle.bad), (arrow, ""), (texts[1], TerminalStyle.good)]
  }
}
