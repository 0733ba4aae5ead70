import StoredValues
import Essentials
import Documents
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

enum WholeValues {
  static let flag = Flag.bool(
    "full", "print complete values instead of only the differences (affects terminal output only)")
}

extension Invocation {
  /// Whether to print only the changed parts of values, as at a terminal. Pipes and the other formats get whole values.
  var showsDiffs: Bool {
    personReadsResults && format == .simple && !isHex && !flags[WholeValues.flag]
  }

  /// Quotes a key for a list of changes.
  func label(ofKey key: Data) -> String { Quoting.name(key, isKey: true) }

  /// Formats a change as one or more lines, starting with `head` and ending with `tail`. Both may contain colours.
  func lines(of change: KeyChange, after head: String, before tail: String = "") -> [String] {
    guard let new = change.new else { return [head + tail] }
    return ValueChange(from: change.old?.value, to: new.value, isNew: new.version == 1, style: terminalStyle)
      .lines(after: head, before: tail)
  }

  /// The lines for a change, with values that may be secret masked.
  func maskedLines(of change: KeyChange, after head: String? = nil) -> [String] {
    let head = head ?? change.kind.sign + label(ofKey: change.key)
    let hidden = secretPolicy.hiddenSides(from: change.old?.value, to: change.new?.value, named: change.key)
    if hidden.old || hidden.new { return secretLines(of: change, hiding: hidden, after: head) }
    // `lines(of:)` shows no value for a deletion, so format the deleted value separately.
    guard change.new == nil, let deleted = change.old else { return lines(of: change, after: head) }
    return ValueChange(from: nil, to: deleted.value, isNew: false, style: terminalStyle).lines(after: head)
  }

  /// Names the fields of a document that have changed, and shows those that are not secret.
  private func secretLines(of change: KeyChange, hiding sides: (old: Bool, new: Bool), after head: String) -> [String] {
    guard let old = change.old?.value, let new = change.new?.value else { return ["\(head) \(Secrets.mask)"] }
    guard let fields = secretPolicy.changedFields(from: old, to: new, named: change.key)?.changes else {
      if sides.old, sides.new { return ["\(head) \(Secrets.mask)"] }
      let oldText = sides.old ? Secrets.mask : ValuePreview.text(of: old, named: change.key, under: secretPolicy)
      let newText = sides.new ? Secrets.mask : ValuePreview.text(of: new, named: change.key, under: secretPolicy)
      return ["\(head) \(oldText) → \(newText)"]
    }
    func isHidden(_ field: FieldChange) -> Bool { (field.new ?? field.old)?.string == Secrets.mask }
    let shown = fields.filter { !isHidden($0) }
    let hidden = fields.filter(isHidden).map { $0.new == nil ? "- " + $0.name : $0.name }
    let tail = (hidden.isEmpty ? "" : " \(hidden.joined(separator: ", ").escapingControls)") + " \(Secrets.mask)"
    if shown.isEmpty { return [head + tail] }
    return ValueChange(shown, style: terminalStyle).lines(after: head) + (hidden.isEmpty ? [] : [" " + tail])
  }

  func show(_ change: KeyChange, after head: String, before tail: String) {
    console.writeRaw(lines(of: change, after: head, before: tail).map { $0 + "\n" }.joined())
  }

  /// Prints a watch event, such as `15:24:07 PUT /app/port@7 8080 → 9090`.
  ///
  /// - Returns: the number of lines.
  func show(_ event: Event, after prefix: String) -> Int {
    let style = terminalStyle
    let key = event.kv.key
    let head =
      "\(style.paint(prefix, TerminalStyle.dim))\(style.paint(event.type)) "
      + style.paint(Quoting.name(key, at: event.kv.modRevision), TerminalStyle.key)
    var change = KeyChange(key: key)
    if event.hasPrevKv { change.old = event.prevKv }
    if event.type == .put { change.new = event.kv }
    let tail = style.paint(event.leaseNote, TerminalStyle.dim)
    let lines =
      change.new == nil && change.old != nil
      ? maskedLines(of: change, after: "\(head)\(tail)  last value")
      : lines(of: change, after: head, before: tail)
    console.writeRaw(lines.map { $0 + "\n" }.joined())
    return lines.count
  }
}

extension Event {
  /// Describes a change of the key's lease. For a deletion, this is the only sign that the key may have expired.
  fileprivate var leaseNote: String {
    guard hasPrevKv, prevKv.lease != kv.lease else { return "" }
    if type == .delete { return "  had lease \(leaseText(prevKv.lease))" }
    return kv.lease == 0 ? "  lease removed" : "  now on lease \(leaseText(kv.lease))"
  }
}

extension KeyChange {
  /// The fields that differ; empty unless both values are JSON.
  var fields: [FieldChange] {
    let documents = [old, new].compactMap { try? Document(json: Array($0?.value ?? Data())) }
    return documents.count == 2 ? FieldChange.all(from: documents[0], to: documents[1]).filter { !$0.path.isEmpty } : []
  }
}
