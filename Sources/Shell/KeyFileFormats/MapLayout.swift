import Documents
import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// Converts between keys and a JSON or YAML map.
///
///     db:                    by default             with a depth of 1                  with spread lists
///       port: 5432           db/port   5432         db  {"port":5432,"hosts":["a"]}    db/port     5432
///       hosts: [a]           db/hosts  ["a"]                                           db/hosts/0  a
package struct MapLayout: Equatable {
  /// The number of levels whose names are parts of keys; nil for all. Anything below is a JSON value.
  package var depth: Int?
  package var spreadsLists: Bool

  package init(depth: Int? = nil, spreadsLists: Bool = false) {
    self.depth = depth
    self.spreadsLists = spreadsLists
  }

  /// The nesting limit for key names, and separately for values. The sum fits the YAML reader's limit of 100 levels.
  private static let levelsMax = 50
  private static let slash = DirectoryPath.separator

  /// Compares two values. If `depth` is set, JSON whitespace is ignored, because a map doesn't preserve it.
  package func isSame(_ one: Data, _ other: Data) -> Bool {
    if one == other { return true }
    guard depth != nil, let one = try? Self.jsonObjectOrArray(in: one)?.json(),
      let other = try? Self.jsonObjectOrArray(in: other)?.json()
    else { return false }
    return one.utf8.elementsEqual(other.utf8)
  }

  private static func jsonObjectOrArray(in value: Data) -> Document? {
    guard let first = value.first(where: { $0 > 0x20 }), "{[".utf8.contains(first) else { return nil }
    return try? Document(json: Array(value))
  }

  // MARK: From maps to keys

  package func keys(in documents: [Document], _ text: inout KeyFileText) throws(ShellError) -> [KeyValue] {
    var list = KeyList()
    for document in documents {
      let line = document.place?.line
      guard let members = document.members else {
        throw text.flaw(
          "is not a map of keys", cause: "each key must be followed by a colon, a space and the value", line: line)
      }
      if document["apiVersion"] != nil, document["kind"] != nil, document["metadata"]?.members != nil {
        throw text.flaw(
          "is the start of a Kubernetes manifest, which cannot be imported",
          cause: "each field of the manifest would become a separate key",
          remedy: "use `kubectl apply` for manifests; to copy stored Kubernetes objects, use `export` without --format",
          line: line)
      }
      try add(members, below: nil, level: 1, to: &list, &text)
    }
    return list.keys
  }

  private func add(
    _ members: [Document.Member], below parent: Data?, level: Int, to list: inout KeyList, _ text: inout KeyFileText
  ) throws(ShellError) {
    for member in members {
      let key = parent.map { joined($0, Data(member.key)) } ?? Data(member.key)
      let line = member.place?.line
      var name: String { Quoting.shown(Array(key)) }
      if level < depth ?? .max, let inner = parts(of: member.value) {  // Splits the value into further keys.
        // If the name has an inner slash, it may be a complete key with the map as its value, so tell the user.
        if depth == nil, member.value.members != nil, member.key.dropFirst().dropLast().contains(Self.slash) {
          text.note(
            "has a map at \(name), which is split into keys; use --depth \(level) to store it as one JSON value",
            kind: "map", line: line)
        }
        try add(inner, below: key, level: level + 1, to: &list, &text)
        continue
      }
      if member.value.meaning == .null, let word = member.value.string, !word.isEmpty {
        try text.warn("has a null value for \(name); the value is stored as the text \(word)", kind: "null", line: line)
      }
      if depth == nil, member.value.items != nil {
        text.note(
          "has a list at \(name); lists are stored as JSON in one key, unless you pass --spread-lists", kind: "list",
          line: line)
      }
      try list.add(key, member.value.storedValue(&text), line: line, &text)
    }
  }

  /// The members into which a map or list is split; nil for a value that stays one key.
  private func parts(of value: Document) -> [Document.Member]? {
    if spreadsLists, let items = value.items {
      return items.enumerated().map { Document.Member(String($0).utf8, $1, at: $1.place) }
    }
    return value.members.flatMap { $0.isEmpty ? nil : $0 }
  }

  // MARK: From keys to a map

  private typealias Entry = (name: ArraySlice<UInt8>, value: Data)

  func nestedMap(of keys: [KeyValue]) -> Document {
    .map(members(of: keys.map { (ArraySlice($0.key), $0.value) }, level: 1))
  }

  /// Groups entries by their first segment. If that segment is also a key, the entries below it stay ungrouped.
  private func members(of entries: [Entry], level: Int) -> [Document.Member] {
    let names = Set(entries.map(\.name))
    var members: [Document.Member] = []
    var directories: [ArraySlice<UInt8>: (index: Int, entries: [Entry])] = [:]
    for (name, value) in entries {
      guard level < min(depth ?? .max, Self.levelsMax), let slash = Self.splittingSlash(in: name),
        !names.contains(name[..<slash])
      else {
        let structure = level == depth ? Self.jsonObjectOrArray(in: value) : nil  // The last level embeds JSON.
        let withinLimit = structure.flatMap { $0.fits(inLevels: Self.levelsMax) ? $0 : nil }
        members.append(Document.Member(name, withinLimit ?? .text(value)))
        continue
      }
      if directories[name[..<slash]] == nil {
        directories[name[..<slash]] = (members.count, [])
        members.append(Document.Member(name[..<slash], .null))  // A placeholder, which the next loop fills.
      }
      directories[name[..<slash]]?.entries.append((name[(slash + 1)...], value))
    }
    for (index, entries) in directories.values {
      let inner = self.members(of: entries, level: level + 1)
      members[index].value = (spreadsLists ? Self.list(of: inner) : nil) ?? .map(inner)
    }
    return members
  }

  /// The first slash that is not leading, trailing or doubled. Only such a slash is restored when the map is imported.
  private static func splittingSlash(in name: ArraySlice<UInt8>) -> Int? {
    name.indices.dropFirst().dropLast().first { name[$0] == slash && name[$0 - 1] != slash && name[$0 + 1] != slash }
  }

  /// Converts members named 0, 1, 2 and so on to a list; nil for any other names.
  private static func list(of members: [Document.Member]) -> Document? {
    var items = [Document](repeating: .null, count: members.count)
    for member in members {
      guard let index = Int(member.name), items.indices.contains(index), String(index) == member.name else {
        return nil
      }
      items[index] = member.value
    }
    return .list(items)
  }
}

extension Document {
  /// The value to store in etcd: a scalar as it was typed, and a map or list as JSON.
  func storedValue(_ text: inout KeyFileText) throws(ShellError) -> Data {
    if let bytes { return Data(bytes) }
    let document = try withJSONLiterals(&text)
    do {
      return Data(try document.json().utf8)
    } catch {
      throw text.flaw(
        "has a \(items == nil ? "map" : "list") that cannot be converted to JSON", cause: error.text,
        line: error.place?.line)
    }
  }

  fileprivate func fits(inLevels levels: Int) -> Bool {
    guard let children = items ?? members?.map(\.value) else { return true }
    return levels > 0 && children.allSatisfy { $0.fits(inLevels: levels - 1) }
  }

  /// Gives YAML's `~` and `True` their JSON spellings. `no` and `007` stay strings, as YAML parsers disagree on them.
  private func withJSONLiterals(_ text: inout KeyFileText) throws(ShellError) -> Document {
    switch content {
    case .text: return self
    case .list(let items): return .list(try items.map { item throws(ShellError) in try item.withJSONLiterals(&text) })
    case .map(let members):
      return .map(
        try members.map { member throws(ShellError) in
          Member(member.key, try member.value.withJSONLiterals(&text), at: member.place)
        })
    case .plain(let word):
      if meaning == .null { return .null }
      if meaning == .text { return self }
      if ["true", "false"].contains(word.lowercased()) { return .plain(word.lowercased()) }
      if (try? json()) != word {
        // A word with digits is not repeated in the warning, because it may be a password.
        let subject = word.contains(where: \.isNumber) ? "a number that" : "the value \(word), which"
        try text.warn(
          "has \(subject) is not valid JSON, so it is stored as a quoted string", kind: "word",
          line: place?.line)
      }
      return self
    }
  }
}
