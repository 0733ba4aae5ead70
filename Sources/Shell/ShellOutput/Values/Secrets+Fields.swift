import Documents
import Essentials
import ShellLanguage
import StoredValues

// The secrets among the fields of a document.
extension Secrets {
  /// A JSON map or list in which the secret fields are masked; nil if the value can only be hidden as a whole.
  static func maskingFields(in value: Data, named name: some Collection<UInt8>) -> String? {
    guard KubernetesObject(value) == nil, let document = jsonDocument(in: value, named: name) else { return nil }
    var passwords = FoundPasswords()
    let masked = replacingSecrets(in: document, named: rootName(forKey: name)) { secret, evidence in
      passwords.add(from: secret, on: evidence)
      return .text(mask.utf8)
    }
    return passwords.areTooMany ? nil : try? masked.maskingScalars(where: passwords.occur).json()
  }

  static func jsonDocument(in value: Data, named name: some Collection<UInt8>) -> Document? {
    guard value.count <= sizeLimit, "{[".utf8.contains(value.trimmed.first ?? 0), !isSecretName(name) else {
      return nil
    }
    return try? Document(json: Array(value))
  }

  static func evidence(inFieldsOf document: Document, at key: some Collection<UInt8>) -> SecretEvidence {
    var found = SecretEvidence.none
    _ = replacingSecrets(in: document, named: rootName(forKey: key)) { secret, evidence in
      found = max(found, evidence)
      return secret
    }
    return min(found, .content)
  }

  /// The fields of a webhook include its secret address. Other topics, such as `auth`, are mostly just services.
  static func rootName(forKey name: some Collection<UInt8>) -> [UInt8] {
    let webhook = Array("webhook".utf8)
    return Array(name).withUnsafeBytes { $0.contains(text: webhook) } ? webhook : []
  }

  /// A field's name is its path, as if the document were split into keys.
  static func replacingSecrets(
    in document: Document, named name: [UInt8], by replacement: (Document, SecretEvidence) -> Document
  ) -> Document {
    // In `["--password", "x"]` and `{"name": "DB_PASSWORD", "value": "x"}`, one text labels another.
    func path(labelledBy labels: [Document]) -> [UInt8] {
      labels.compactMap(\.bytes).first(where: isSecretName).map { name + "/".utf8 + $0 } ?? name
    }
    var own = SecretEvidence.none
    if let bytes = document.bytes {
      own = evidence(inText: bytes, SecretName(name))
    } else if SecretName(name) == .credential {
      own = .name
    } else if let items = document.items {
      return .list(
        zip([.null] + items, items).map { replacingSecrets(in: $1, named: path(labelledBy: [$0]), by: replacement) })
    } else if let members = document.members {
      let parent = path(labelledBy: ["name", "key", "type", "kind"].compactMap { document[$0] })
      let shown = members.map { member in
        let path = (member.name == "name" ? name : parent) + "/".utf8 + member.key
        return Document.Member(member.key, replacingSecrets(in: member.value, named: path, by: replacement))
      }
      guard members.contains(where: hasGeneratedName) else { return .map(shown) }
      own = members.contains { hasRandomToken($0.key) } ? .token : .appearance
    }
    return own == .none ? document : replacement(document, own)
  }

  /// Text that only happens to be valid YAML can have anything in a name. So can `{password: a,b}`.
  static func hasSecretInName(_ document: Document) -> Bool {
    guard let members = document.members else { return document.items?.contains(where: hasSecretInName) == true }
    let hasSplitValue = zip(members, members.dropFirst()).contains { before, member in
      member.value.meaning == .null && member.value.bytes == [] && before.place?.line == member.place?.line
    }
    return hasSplitValue
      || members.contains { member in
        hasGeneratedName(member) || evidence(inText: member.key, .identifier) != .none || hasSecretInName(member.value)
      }
  }

  /// False for `oauth2ClientId`, which has the vowels and the few capitals of real words.
  private static func hasGeneratedName(_ member: Document.Member) -> Bool {
    let name = member.name
    guard hasGeneratedToken(name[...]) else { return false }
    let quarter = name.count / 4
    let capitalCount = name.count(where: \.isUppercase)
    return name.count(where: \.isNumber) > 2 || capitalCount == 0 || capitalCount > quarter
      || name.lowercased().count(where: "aeiou".contains) < quarter
  }
}
