import Documents
import Essentials
import ShellLanguage
import StoredValues

// The secrets among the fields of a document.
extension Secrets {
  /// A JSON map or list in which the secret fields are masked; nil if the value must be hidden entirely.
  static func maskingFields(in value: Data, named name: some Collection<UInt8>) -> String? {
    guard KubernetesObject(value) == nil, let document = jsonDocument(in: value, named: name) else { return nil }
    var passwords = FoundPasswords()
    let masked = replacingSecrets(in: document, named: rootName(forKey: name)) { secret, evidence in
      passwords.add(from: secret, on: evidence)
      return .text(mask.utf8)
    }
    return passwords.areTooMany ? nil : try? masked.maskingScalars(where: passwords.occur).json()
  }

  /// Parses a JSON map or list, to be judged field by field. Nil if it is too large or the key's name is secret.
  static func jsonDocument(in value: Data, named name: some Collection<UInt8>) -> Document? {
    guard value.count <= sizeLimit, "{[".utf8.contains(value.trimmed.first ?? 0), !isSecretName(name) else {
      return nil
    }
    return try? Document(json: Array(value))
  }

  static func evidence(inFieldsOf document: Document, at key: some Collection<UInt8>) -> SecretEvidence {
    var strongest = SecretEvidence.none
    _ = replacingSecrets(in: document, named: rootName(forKey: key)) { secret, evidence in
      strongest = max(strongest, evidence)
      return secret
    }
    return min(strongest, .content)  // `.name` is for the key's own name; a field's name is part of its content.
  }

  /// The name that prefixes the field paths of a key's document. It is `webhook` if the key mentions one, so that a
  /// `url` field counts as a secret, and otherwise empty.
  static func rootName(forKey name: some Collection<UInt8>) -> [UInt8] {
    let webhook = Array("webhook".utf8)
    return Array(name).withUnsafeBytes { $0.contains(text: webhook) } ? webhook : []
  }

  /// Replaces each secret in a document. A field is judged by its path, such as `/db/password`, as if it were a key.
  static func replacingSecrets(
    in document: Document, named name: [UInt8], by replacement: (Document, SecretEvidence) -> Document
  ) -> Document {
    if !SecretName.maySuggestSecret(name[...]), isPlainlyHarmless(document) { return document }
    return replacingSecrets(examining: document, named: name, by: replacement)
  }

  static func replacingSecrets(
    examining document: Document, named name: [UInt8], by replacement: (Document, SecretEvidence) -> Document
  ) -> Document {
    // In `["--password", "x"]` and `{"name": "DB_PASSWORD", "value": "x"}`, one text labels another.
    func path(labelledBy labels: [Document]) -> [UInt8] {
      labels.compactMap(\.bytes).first(where: isSecretName).map { name + "/".utf8 + $0 } ?? name
    }
    var ownEvidence = SecretEvidence.none
    if let bytes = document.bytes {
      ownEvidence = evidence(inText: bytes, SecretName(name))
    } else if SecretName(name) == .credential {
      ownEvidence = .name
    } else if let items = document.items {
      let shown = zip([.null] + items, items).map { previous, item in
        replacingSecrets(in: item, named: path(labelledBy: [previous]), by: replacement)
      }
      return .list(shown)
    } else if let members = document.members {
      let labelledPath = path(labelledBy: ["name", "key", "type", "kind"].compactMap { document[$0] })
      let shown = members.map { member in
        let prefix = member.name == "name" ? name : labelledPath  // A `name` field does not label itself.
        let path = prefix + "/".utf8 + member.key
        return Document.Member(member.key, replacingSecrets(in: member.value, named: path, by: replacement))
      }
      guard members.contains(where: hasGeneratedName) else { return .map(shown) }
      // A random-looking field name may itself be a secret, so replace the whole map.
      ownEvidence = members.contains { hasRandomToken($0.key) } ? .token : .appearance
    }
    return ownEvidence == .none ? document : replacement(document, ownEvidence)
  }

  /// True if a field's name may contain a secret. That happens if text is valid YAML only by accident, or if a comma
  /// splits a value: `{password: a,b}` has a field named `b`.
  static func hasSecretInName(_ document: Document) -> Bool {
    guard let members = document.members else { return (document.items ?? []).contains(where: hasSecretInName) }
    let hasSplitValue = zip(members, members.dropFirst()).contains { before, member in
      if case .plain("") = member.value.content { before.place?.line == member.place?.line } else { false }
    }
    return hasSplitValue
      || members.contains { member in
        hasGeneratedName(member) || evidence(inText: member.key, .identifier) != .none || hasSecretInName(member.value)
      }
  }

  /// True if the field's name looks random. A camel-case name such as `oauth2ClientId` is exempt if it resembles words:
  /// at most two digits, some capitals but no more than a quarter of its length, and vowels for at least a quarter.
  private static func hasGeneratedName(_ member: Document.Member) -> Bool {
    guard hasGeneratedToken(member.key[...]) else { return false }
    let name = member.name
    let quarter = name.count / 4
    let capitalCount = name.count(where: \.isUppercase)
    return name.count(where: \.isNumber) > 2 || capitalCount == 0 || capitalCount > quarter
      || name.lowercased().count(where: "aeiou".contains) < quarter
  }
}
