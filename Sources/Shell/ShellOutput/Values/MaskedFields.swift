import Documents
import Essentials
import StoredValues

/// The fields that differ between two JSON or YAML documents, with their secrets masked.
///
/// Each distinct secret is replaced by a numbered placeholder before the comparison. So a changed secret still differs,
/// and no secret can get into a path as the name of a list item.
package struct MaskedFields {
  /// The prefix of a placeholder. It is unambiguous, because no plain scalar contains a NUL.
  private static let placeholderPrefix = "\0"

  package private(set) var changes: [FieldChange] = []
  private let areCommentsChanged: Bool
  private var isOrderChanged = false
  /// The format of each side that exists.
  private var formats: [String] = []
  private let insertedSecrets: [[UInt8]]
  private var placeholderNumbers: [[UInt8]: Int] = [:]
  private var passwords: FoundPasswords

  /// Returns nil if the secrets can't be masked one by one, so that the values must be hidden entirely. `old` is nil
  /// for a new key. `inserted` has the secrets that shell variables put into the new value, including empty ones.
  init?(from old: Data?, to new: Data, named key: Data, inserted: [[UInt8]]) {
    self.insertedSecrets = inserted
    passwords = FoundPasswords(known: inserted.filter { !$0.isEmpty })
    let comments = [old, new].compactMap { value in
      value.map(Array.init)?.split(separator: UInt8(ascii: "\n")).filter { $0.trimmed.first == UInt8(ascii: "#") }
    }
    areCommentsChanged = comments.first != comments.last
    if !insertedSecrets.isEmpty {
      guard let structured = StructuredValue(new), hasInsertedSecretsIntact(structured.document) else { return nil }
    }
    let before = old.flatMap { parseAndRedact($0, named: key) }
    if old != nil, before == nil { return nil }
    guard let after = parseAndRedact(new, named: key), !passwords.areTooMany else { return nil }
    changes = FieldChange.all(from: before, to: after).flatMap(Self.leaves).map(masked)
    if changes.isEmpty, let before { isOrderChanged = Self.names(in: before) != Self.names(in: after) }
  }

  package var heading: String {
    var parts = changes.isEmpty ? [] : ["changed fields"]
    if formats.first != formats.last { parts.append("format changed from \(formats[0]) to \(formats[1])") }
    if isOrderChanged { parts.append("order of fields changed") }
    if parts.isEmpty { return "only comments or formatting changed" }
    if areCommentsChanged { parts.append("comments also changed") }
    return parts.joined(separator: "; ")
  }

  /// The same fields, with every value masked.
  var withoutValues: MaskedFields {
    let mask = Document.plain(Secrets.mask)
    var fields = self
    fields.changes = changes.map {
      FieldChange(path: $0.path, old: $0.old.map { _ in mask }, new: $0.new.map { _ in mask })
    }
    return fields
  }

  /// The new values that are not masked.
  package var visibleValues: Set<[UInt8]> {
    Set(changes.compactMap { $0.new?.bytes }).subtracting([Array(Secrets.mask.utf8)])
  }

  /// The changes in the form of a diff: `-db.pool: 10` and `+db.pool: 20`.
  package var lines: [LineDifference.Line] {
    changes.flatMap { change in
      let name = change.path.isEmpty ? "" : change.name.escapingControls.replacing("\n", with: "\\n") + ": "
      func line(_ field: Document) -> Data { Data((name + ValueChange.text(of: field)).utf8) }
      return [
        change.old.map(line).map(LineDifference.Line.removed), change.new.map(line).map(LineDifference.Line.added),
      ].compactMap(\.self)
    }
  }

  /// True if each inserted secret is still whole, and in a field's value rather than its name. Parsing can split a
  /// secret: YAML reads `a #b` as `a` and a comment, and the fragment would not be masked.
  private func hasInsertedSecretsIntact(_ document: Document) -> Bool {
    let fields = Self.leaves(of: FieldChange(path: [], new: document))
    return insertedSecrets.filter { !$0.isEmpty }.allSatisfy { secret in
      // The secret must occur in the values at least as often as it was inserted.
      let count = fields.map { ($0.new?.bytes ?? []).ranges(of: secret).count }.reduce(0, +)
      return count >= insertedSecrets.count { $0 == secret } && !fields.contains { $0.name.utf8.contains(secret) }
    }
  }

  /// Parses a value, replaces its secrets, and records its format and passwords. Nil if it must be hidden entirely.
  private mutating func parseAndRedact(_ value: Data, named key: Data) -> Document? {
    guard let structured = StructuredValue(value) else { return nil }
    var root = Secrets.rootName(forKey: key)
    switch structured {
    case .kubernetes: return nil
    case .json: formats.append("JSON")
    case .yaml:
      formats.append("YAML")
      // Judge the fields by the key's name too, because below `/auth`, a line such as `joe: x` may hold a password.
      if [.withinTopic, .location].contains(SecretName(key)) { root = Array(key) }
    }
    let document = structured.document
    // Give up on a Kubernetes Secret manifest, on duplicate field names, and on names that may contain a secret.
    guard document["kind"]?.string != "Secret", document.repeatedMember == nil, !Secrets.hasSecretInName(document)
    else { return nil }
    return Secrets.replacingSecrets(in: document, named: root) { secret, evidence in
      passwords.add(from: secret, on: evidence)
      let number = placeholderNumbers[secret.identity] ?? placeholderNumbers.count
      placeholderNumbers[secret.identity] = number
      return .plain(Self.placeholderPrefix + String(number))
    }
  }

  /// Splits an added or removed map or list into its fields. Scalars and empty collections (`valueCount` 1) stay whole.
  private static func leaves(of change: FieldChange) -> [FieldChange] {
    guard change.old == nil || change.new == nil, let whole = change.old ?? change.new, whole.valueCount > 1 else {
      return [change]
    }
    let empty: Document = whole.items == nil ? .map([]) : .list([])
    return FieldChange.all(from: change.old ?? empty, to: change.new ?? empty, at: change.path).flatMap(leaves)
  }

  /// The names of all fields, in the order of the text.
  private static func names(in document: Document) -> [[UInt8]] {
    document.members?.flatMap { [$0.key] + names(in: $0.value) } ?? document.items?.flatMap(names) ?? []
  }

  private func isSecret(_ text: [UInt8]) -> Bool {
    text.starts(with: Self.placeholderPrefix.utf8) || passwords.occur(in: text)
  }

  /// Masks the secrets in a change. If the old or the new value is a secret, both are masked unless they are empty.
  private func masked(_ change: FieldChange) -> FieldChange {
    let isHidden = [change.old, change.new].compactMap { $0?.bytes }.contains(where: isSecret)
    func shown(_ field: Document, isHidden: Bool) -> Document {
      isHidden && field.bytes != [] ? .plain(Secrets.mask) : field.maskingScalars(where: isSecret)
    }
    // The earlier values of inserted secrets are unknown, so hide every old field that may have held a secret. That
    // spares only a non-string scalar that has no list index in its path and still has a value after the change.
    let wasTextOrContainer = change.old?.bytes == nil || change.old?.meaning == .text
    let hasListIndex = change.path.contains { if case .item(let name) = $0 { Int(name) != nil } else { false } }
    let isGone = change.new == nil || change.new?.bytes == []
    let mayBeOldSecret = !insertedSecrets.isEmpty && (hasListIndex || isGone || wasTextOrContainer)
    let path = change.path.map { step -> FieldChange.Step in
      if case .item(let name) = step, isSecret(Array(name.utf8)) { .item(Secrets.mask) } else { step }
    }
    return FieldChange(
      path: path, old: change.old.map { shown($0, isHidden: isHidden || mayBeOldSecret) },
      new: change.new.map { shown($0, isHidden: isHidden) })
  }
}
