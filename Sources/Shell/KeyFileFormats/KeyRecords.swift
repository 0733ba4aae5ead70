import Documents
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads keys from records, alone or in a list. The fields and their order tell whether the data is text or Base64.
///
///     {"key":"/a","value":"1","create_revision":2}          export, get -w ndjson: text
///     {"header":…,"kvs":[{"key":"L2E=",…}]}                 get -w json, the gateway: Base64
///     {"key":"L2E=","create_revision":2,"value":"MQ=="}     the same after `jq .kvs`
///     {"key":"a","flags":0,"value":"MQ=="}                  consul kv export: the value in Base64
///     {"header":…,"prev_kvs":[…]}   {"revision":5,"prev":[…]}   the keys that `del --prev-kv` has deleted
struct KeyRecords {
  /// The time to live of each lease, in seconds.
  private(set) var leaseTTLs: [Int64: Int64] = [:]
  /// True if the records were last detected as etcdctl's, which uses Base64 and omits empty values.
  private(set) var isBase64 = false
  /// True if the user or an earlier record has shown that a record which looks like Base64 is text.
  var isMeantAsText = false
  private var hasReadKey = false

  private static let remedyForDecodedDump = """
    import etcdctl's unmodified output; if you have decoded it, keep only the fields key and value, as \
    `jq '.kvs[] | {key, value}'` does
    """

  static let remedyForCase = "write a record's fields in lower case, as key and value"

  static let fields = Set(
    [
      "key", "key_base64", "value", "value_base64", "lease", "ttl", "flags", "create_revision", "mod_revision",
      "version", "type", "prev",
    ].map { Array($0.utf8) })

  /// True if the object is a record or an etcd response, rather than a map from keys to values.
  static func isRecord(_ object: Document) -> Bool {
    if isResponse(object) || object["key_base64"] != nil { return true }
    if object["key"]?.bytes != nil, object["value"] != nil || object["value_base64"] != nil { return true }
    // An incomplete record counts too, so that it is reported as an error instead of being imported as a map.
    let hasRecordField = ["key", "value", "lease"].contains { object[$0]?.bytes != nil }
    return hasRecordField && object.members?.allSatisfy { fields.contains($0.key) } == true
  }

  /// True for a map that would be a record if its names were in lower case.
  static func isCapitalizedRecord(_ object: Document) -> Bool {
    object.members?.count == 2 && object.members?.map { $0.name.lowercased() }.sorted() == ["key", "value"]
  }

  /// The names that lead to a list of stored keys within a map, as in the answers of APISIX's Admin API. Unlike the
  /// items of an ordinary list, these have a revision or an index beside their key and value.
  static func pathOfDump(in map: Document) -> [Document.Member]? {
    func isStoredKey(_ item: Document) -> Bool {
      guard let members = item.members, members.count > 2 else { return false }
      let names = members.map { $0.name.lowercased() }
      return names.contains("key") && names.contains("value")
        && names.contains { $0.hasSuffix("revision") || $0.wholeMatch(of: /(create|modif).*index/) != nil }
    }
    for member in map.members ?? [] {
      if member.value.items?.contains(where: isStoredKey) == true { return [member] }
      if let path = pathOfDump(in: member.value) { return [member] + path }
    }
    return nil
  }

  /// True for a key as etcdctl prints it if its value is empty, or was not requested.
  static func omitsValue(_ record: Document) -> Bool {
    record["value"] == nil && record["value_base64"] == nil && record["create_revision"] != nil
  }

  /// True for an etcd response. A header is enough, because etcdctl omits an empty `kvs`.
  static func isResponse(_ object: Document) -> Bool {
    object["kvs"]?.items != nil || object["header"]?["revision"] != nil || object["header"]?["cluster_id"] != nil
      || hasPrevious(object)
  }

  /// True for the answer of `put` or `del` with `--prev-kv`, in ndjson or YAML.
  static func hasPrevious(_ object: Document) -> Bool {
    guard let previous = object["prev"], case .integer? = object["revision"]?.meaning else { return false }
    return (previous.items?.first ?? previous)["mod_revision"] != nil
  }

  mutating func keys(in value: Document, _ text: inout KeyFileText) throws(ShellError) -> [KeyValue] {
    let records = value.items ?? [value]
    guard records.allSatisfy({ $0.members != nil }) else {
      throw text.flaw("contains JSON that is not a key-value record", line: value.place?.line)
    }
    try detectEncoding(of: records, &text)
    var keys: [KeyValue] = []
    for record in records {
      if Self.isResponse(record) {
        keys += try self.keys(inResponse: record, &text)
      } else if let kv = try key(in: record, isBase64: isBase64, &text) {
        keys.append(kv)
      }
    }
    return keys
  }

  private mutating func detectEncoding(of records: [Document], _ text: inout KeyFileText) throws(ShellError) {
    guard let first = records.first(where: { $0["value"] != nil }) ?? records.first, first["flags"] == nil else {
      return  // Only Consul's records have flags, and their encoding is fixed.
    }
    guard let keyIndex = first.index(of: "key"), let valueIndex = first.index(of: "value") else { return }
    let revisionIndex = first.index(of: "create_revision")
    if let revisionIndex, revisionIndex > keyIndex {
      // etcdctl puts the revisions before the value, and `export` puts them after it.
      isBase64 = revisionIndex < valueIndex
      return
    }
    isBase64 = false
    let couldBeBase64 = records.allSatisfy { $0["key"]?.base64 != nil && ($0["value"] ?? .text([])).base64 != nil }
    if couldBeBase64, revisionIndex != nil {
      throw text.flaw(
        "is ambiguous: the data could be plain text or Base64",
        cause:
          "etcdctl writes Base64 and `export` writes plain text, but the order of the fields matches neither")
    }
    // Also require that the keys decode to printable text, because any word of four or eight letters is valid Base64.
    let looksEncoded = couldBeBase64 && records.allSatisfy { $0["key"]?.base64?.isPrintable == true }
    defer { isMeantAsText = true }  // Once these records pass as text, later ones get at most a warning.
    guard looksEncoded else { return }
    let remedy = "if the data is Base64, rename the fields to key_base64 and value_base64"
    guard isMeantAsText else {
      throw text.flaw(
        "looks like Base64",
        cause: "without the create_revision field, etch cannot distinguish etcdctl's Base64 output from plain text",
        remedy: "\(remedy), or import etcdctl's unmodified output; if it is plain text, add --format ndjson",
        line: first.place?.line)
    }
    try text.warn("looks like Base64, but is treated as plain text; \(remedy)", kind: "Base64", line: first.place?.line)
  }

  private mutating func keys(inResponse response: Document, _ text: inout KeyFileText) throws(ShellError) -> [KeyValue]
  {
    let previous = response["prev_kvs"] ?? response["prev_kv"] ?? response["prev"]
    let records = response["kvs"]?.items ?? previous.map { $0.items ?? [$0] } ?? []
    // Refuse a `get` response without any values, because importing it would empty every key.
    guard records.isEmpty || previous != nil || records.contains(where: { $0["value"] != nil }) else {
      throw text.flaw("has keys without values", cause: "the file may have been written with --keys-only")
    }
    let count = response["count"]?.string.flatMap { Int($0) } ?? 0
    if count > records.count || response["more"]?.meaning == .bool(true) {
      let share = count > records.count ? "\(records.count) of \(count) keys" : "a part of the keys"
      try text.reportGap(
        "has only \(share); it may have been written by `get --limit`", line: text.line)
    }
    var keys: [KeyValue] = []
    let isEtcdctlFormat = response["prev"] == nil  // Only etch's plain-text formats have the field `prev`.
    for record in records {
      if let kv = try key(in: record, isBase64: isEtcdctlFormat, &text) { keys.append(kv) }
    }
    return keys
  }

  /// Parses the record of a key. For the record of a lease, stores its TTL and returns nil.
  private mutating func key(in record: Document, isBase64: Bool, _ text: inout KeyFileText) throws(ShellError)
    -> KeyValue?
  {
    let line = record.place?.line
    for member in record.members ?? [] where !Self.fields.contains(member.key) {
      // These would change the value, or make the key expire.
      let isNeutral = ["", "0", "null", "utf8", "utf-8"].contains(member.value.string?.lowercased() ?? "")
      if ["ttl", "lease", "encoding"].contains(member.name.lowercased()), !isNeutral {
        throw text.flaw(
          "has the field \(member.name), which etch does not read",
          remedy: "remove the field, or use one that etch reads: lease, key_base64 or value_base64", line: line)
      }
      try text.warn(
        "has the unknown field \(Quoting.shown(member.key)), which is ignored", kind: member.name, line: line)
    }
    let flags = record["flags"]?.string
    if let flags, flags != "0" {
      text.note("has Consul flags, which are ignored because etcd cannot store them", kind: "flags", line: line)
    }
    let isConsul = flags != nil
    let ttl = record["ttl"].flatMap { $0.meaning == .null || $0.string == "0" ? nil : $0 }  // Null and 0 mean none.
    func field(_ name: String, isBase64: Bool) throws(ShellError) -> Data? {
      let encoded = record[name + "_base64"].flatMap { $0.isJSONNull ? nil : $0 }
      guard let value = encoded ?? record[name] else { return nil }
      // Consul has null for an empty value.
      if value.isJSONNull { return isConsul ? Data() : nil }
      guard encoded != nil || isBase64 else { return try value.storedValue(&text) }
      guard let bytes = value.base64 else {
        throw text.flaw(
          "has invalid Base64 in the field \(name)\(encoded == nil ? "" : "_base64")",
          remedy: encoded == nil && !isConsul ? Self.remedyForDecodedDump : nil, line: line)
      }
      return bytes
    }
    let lease = try self.lease(in: record, isDecimal: isBase64, text)  // etcdctl's lease IDs are decimal.
    guard let key = try field("key", isBase64: isBase64 && !isConsul), !key.isEmpty else {
      guard lease != 0, let ttl = ttl?.string.flatMap({ Int64($0) }) else {  // Without a key, it must be a lease.
        throw text.flaw("has no key", remedy: Self.isCapitalizedRecord(record) ? Self.remedyForCase : nil, line: line)
      }
      leaseTTLs[lease] = ttl
      return nil
    }
    // Only the first key is tested. etcdctl sorts the keys, so the binary ones whose Base64 begins with / come last.
    if !hasReadKey, isBase64, record["key"]?.isPath == true, !key.isPrintable {
      throw text.flaw(
        "has etcdctl's fields, but its key is a path instead of Base64",
        remedy: "\(Self.remedyForDecodedDump); if the key is binary, rename its field to key_base64", line: line)
    }
    hasReadKey = true
    if ttl != nil {
      throw text.flaw(
        "sets a ttl field on the key \(Quoting.shown(Array(key)))",
        cause: "in etcd only leases have a TTL, so the imported key would never expire",
        remedy: "remove the field, or write the key with `put --ttl`", line: line)
    }
    let defaultValue: Data? = isBase64 ? Data() : nil  // etcdctl omits an empty value.
    guard let value = try field("value", isBase64: isBase64 || isConsul) ?? defaultValue else {
      throw text.flaw("has no value", line: line)
    }
    return .with {
      $0.key = key
      $0.value = value
      $0.lease = lease
    }
  }

  private func lease(in record: Document, isDecimal: Bool, _ text: KeyFileText) throws(ShellError) -> Int64 {
    guard let lease = record["lease"], lease.meaning != .null, lease.string != "" else { return 0 }
    let isNumber = isDecimal || lease.meaning != .text
    guard let id = lease.string.flatMap({ isNumber ? Int64($0) : Numbers.hexID($0) }) else {
      throw text.flaw("has an invalid lease ID", line: record.place?.line)
    }
    return id
  }
}

extension Document {
  fileprivate func index(of name: String) -> Int? { members?.firstIndex { $0.key.elementsEqual(name.utf8) } }
  fileprivate var base64: Data? { bytes.flatMap { Data(base64Encoded: Data($0)) } }
  fileprivate var isPath: Bool { string?.wholeMatch(of: /(\/[A-Za-z0-9]+)+\/?|[a-z0-9]+(\/[a-z0-9]+)+/) != nil }
  fileprivate var isJSONNull: Bool { if case .plain("null") = content { true } else { false } }
}

extension Data {
  fileprivate var isPrintable: Bool { String(validating: self, as: UTF8.self).map { Quoting.isPrintable($0) } ?? false }
}
