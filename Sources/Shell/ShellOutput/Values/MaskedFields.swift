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
  /// A shorter password could be part of an ordinary field by chance.
  private static let shortestPassword = 6
  /// Searching each field for more passwords would take too long.
  private static let passwordsMax = 1000

  package private(set) var changes: [FieldChange] = []
  private let areCommentsChanged: Bool
  private let inserted: [[UInt8]]
  private var numbers: [[UInt8]: Int] = [:]
  /// A YAML alias or a renamed field can have the same secret under a harmless name.
  private var secretTexts: Set<[UInt8]> = []
  /// These are also masked within a longer text, such as `redis-cli -a PASSWORD`.
  private var passwords: Set<[UInt8]>

  /// Nil if the values can only be hidden as a whole. The value of a missing key is nil.
  ///
  /// - Parameter inserted: the secrets that variables have put into the new value.
  init?(from old: Data?, to new: Data?, named key: Data, inserted: [[UInt8]]) {
    self.inserted = inserted
    passwords = Set(inserted)
    let comments = [old, new].compactMap {
      $0?.split(separator: UInt8(ascii: "\n")).filter { $0.trimmed.first == UInt8(ascii: "#") }
    }
    areCommentsChanged = comments.first != comments.last
    guard inserted.isEmpty || new.flatMap(StructuredValue.init).map({ hasInsertedSecretsIntact($0.document) }) == true
    else { return nil }
    let before = old.flatMap { withPlaceholders($0, named: key) }
    let after = new.flatMap { withPlaceholders($0, named: key) }
    guard (before == nil) == (old == nil), (after == nil) == (new == nil), passwords.count <= Self.passwordsMax else {
      return nil
    }
    changes = FieldChange.all(from: before, to: after).flatMap(Self.leaves).map(masked)
  }

  package var heading: String {
    if changes.isEmpty { return "only comments or formatting changed" }
    return areCommentsChanged ? "changed fields; comments also changed" : "changed fields"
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

  /// False if a secret has become a name, or syntax: YAML cuts `a #b` short, and the rest could not be recognised.
  private func hasInsertedSecretsIntact(_ document: Document) -> Bool {
    let fields = Self.leaves(of: FieldChange(path: [], new: document))
    return inserted.allSatisfy { secret in
      let count = fields.map { ($0.new?.bytes ?? []).ranges(of: secret).count }.reduce(0, +)
      return count >= inserted.count { $0 == secret } && !fields.contains { $0.name.utf8.contains(secret) }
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
    return Secrets.replacingSecrets(in: document, named: root) { secret, evidence in
      let scalars = Self.leaves(of: FieldChange(path: [], new: secret)).compactMap(\.new)
      secretTexts.formUnion(scalars.filter { $0.meaning == .text }.compactMap(\.bytes).filter { !$0.isEmpty })
      if evidence == .name {
        passwords.formUnion(scalars.compactMap(\.bytes).filter { $0.count >= Self.shortestPassword })
      }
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
      || text.withUnsafeBytes { passwords.contains(where: $0.contains(text:)) }
  }

  /// If one side of a field is a secret, the other probably is too, unless it is empty.
  private func masked(_ change: FieldChange) -> FieldChange {
    let isHidden = [change.old, change.new].compactMap { $0?.bytes }.contains(where: isSecret)
    func shown(_ field: Document) -> Document { isHidden && field.bytes != [] ? .plain(Secrets.mask) : masked(field) }
    // Nothing shows where the old value had its secrets. Only a number or a switch that stays in its place is safe.
    let wasText = change.old?.bytes == nil || change.old?.meaning == .text
    let isAtPosition = change.path.contains { if case .item(let name) = $0 { Int(name) != nil } else { false } }
    let mayHaveMoved = !inserted.isEmpty && (isAtPosition || change.new == nil || wasText)
    let path = change.path.map { step -> FieldChange.Step in
      if case .item(let name) = step, isSecret(Array(name.utf8)) { .item(Secrets.mask) } else { step }
    }
    return FieldChange(
      path: path, old: change.old.map { mayHaveMoved ? .plain(Secrets.mask) : shown($0) }, new: change.new.map(shown))
  }

  private func masked(_ field: Document) -> Document {
    if let items = field.items { return .list(items.map(masked)) }
    if let members = field.members { return .map(members.map { Document.Member($0.key, masked($0.value)) }) }
    return isSecret(field.bytes ?? []) ? .plain(Secrets.mask) : field
  }
}
