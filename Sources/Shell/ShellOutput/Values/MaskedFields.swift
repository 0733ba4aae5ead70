import Documents
import Essentials
import StoredValues

/// The fields that differ between two JSON or YAML documents, with their secrets masked.
///
/// Each distinct secret is replaced by a numbered placeholder before the comparison. So a changed secret still differs,
/// and no secret can get into a path as the name of a list item.
package struct MaskedFields {
  /// No plain scalar contains a NUL.
  private static let placeholderHead = "\0"

  package private(set) var changes: [FieldChange] = []
  private var numbers: [[UInt8]: Int] = [:]
  /// A YAML alias or a renamed field can have the same secret under a harmless name.
  private var secretTexts: Set<[UInt8]> = []

  /// Nil if the values can only be hidden as a whole. The value of a missing key is nil.
  init?(from old: Data?, to new: Data?, named key: Data) {
    let before = old.flatMap { withPlaceholders($0, named: key) }
    let after = new.flatMap { withPlaceholders($0, named: key) }
    guard (before == nil) == (old == nil), (after == nil) == (new == nil) else { return nil }
    changes = FieldChange.all(from: before, to: after).flatMap(Self.leaves).map(masked)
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

  private mutating func withPlaceholders(_ value: Data, named key: Data) -> Document? {
    guard let structured = StructuredValue(value) else { return nil }
    var root = Secrets.rootName(forKey: key)
    switch structured {
    case .kubernetes: return nil
    case .json: break
    // Below `/auth`, lines such as `joe: x` may be a list of passwords.
    case .yaml: if [.withinTopic, .location].contains(SecretName(key)) { root = Array(key) }
    }
    let document = structured.document
    guard document["kind"]?.string != "Secret", document.repeatedMember == nil, !Secrets.hasSecretInName(document)
    else { return nil }
    return Secrets.replacingSecrets(in: document, named: root) { secret, _ in
      let scalars = Self.leaves(of: FieldChange(path: [], new: secret)).compactMap(\.new)
      secretTexts.formUnion(scalars.filter { $0.meaning == .text }.compactMap(\.bytes).filter { !$0.isEmpty })
      let number = numbers[secret.identity] ?? numbers.count
      numbers[secret.identity] = number
      return .plain(Self.placeholderHead + String(number))
    }
  }

  /// Splits an added or removed map or list into its fields.
  private static func leaves(of change: FieldChange) -> [FieldChange] {
    guard change.old == nil || change.new == nil, let whole = change.old ?? change.new, whole.valueCount > 1 else {
      return [change]
    }
    let empty: Document = whole.items == nil ? .map([]) : .list([])
    return FieldChange.all(from: change.old ?? empty, to: change.new ?? empty, at: change.path).flatMap(leaves)
  }

  private func isSecret(_ text: [UInt8]) -> Bool {
    text.starts(with: Self.placeholderHead.utf8) || secretTexts.contains(text)
  }

  /// If one side of a field is a secret, the other probably is too.
  private func masked(_ change: FieldChange) -> FieldChange {
    let isHidden = [change.old, change.new].compactMap { $0?.bytes }.contains(where: isSecret)
    func shown(_ field: Document) -> Document { isHidden ? .plain(Secrets.mask) : masked(field) }
    let path = change.path.map { step -> FieldChange.Step in
      if case .item(let name) = step, isSecret(Array(name.utf8)) { .item(Secrets.mask) } else { step }
    }
    return FieldChange(path: path, old: change.old.map(shown), new: change.new.map(shown))
  }

  private func masked(_ field: Document) -> Document {
    if let items = field.items { return .list(items.map(masked)) }
    if let members = field.members { return .map(members.map { Document.Member($0.key, masked($0.value)) }) }
    return isSecret(field.bytes ?? []) ? .plain(Secrets.mask) : field
  }
}
