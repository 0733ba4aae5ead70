import Documents
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads keys from maps of JSON or YAML.
///
///     db:
///       port: 5432        ->   db/port    5432
///       hosts: [a, b]     ->   db/hosts   ["a","b"]
enum KeyMap {
  static func keys(in documents: [Document], _ text: inout KeyFileText) throws(ShellError) -> [KeyValue] {
    var list = KeyList()
    for document in documents {
      let line = document.place?.line
      guard let members = document.members else {
        throw text.flaw("is not a map of keys", cause: "a key needs a colon and a space before its value", line: line)
      }
      if document["apiVersion"] != nil, document["kind"] != nil, document["metadata"]?.members != nil {
        throw text.flaw(
          "begins a Kubernetes manifest", cause: "each of its fields would become a key",
          remedy: "give it to `kubectl apply`; to move stored objects, `export` them without --format", line: line)
      }
      try add(members, below: nil, to: &list, &text)
    }
    return list.keys
  }

  private static func add(
    _ members: [Document.Member], below parent: Data?, to list: inout KeyList, _ text: inout KeyFileText
  ) throws(ShellError) {
    for member in members {
      let key = parent.map { joined($0, Data(member.key)) } ?? Data(member.key)
      if let inner = member.value.members, !inner.isEmpty {
        try add(inner, below: key, to: &list, &text)
        continue
      }
      if member.value.meaning == .null, let word = member.value.string, !word.isEmpty {
        text.warn(
          "has no value for \(Quoting.shown(Array(key))), which is stored as the text \(word)", kind: "null",
          line: member.place?.line)
      }
      if member.value.items != nil {
        text.warn(
          "has a list at \(Quoting.shown(Array(key))); lists are stored as JSON in one key", kind: "list",
          line: member.place?.line)
      }
      try list.add(key, member.value.storedValue(in: text), line: member.place?.line, &text)
    }
  }
}

extension Document {
  /// A scalar as it was typed, anything else as JSON.
  func storedValue(in text: KeyFileText) throws(ShellError) -> Data {
    if let bytes { return Data(bytes) }
    do {
      return Data(try json().utf8)
    } catch {
      throw text.flaw("has a list that can't be stored", cause: error.text, line: error.place?.line)
    }
  }
}
