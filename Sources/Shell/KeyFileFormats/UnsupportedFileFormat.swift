import Documents

/// A file format that `import` recognises but does not support.
struct UnsupportedFileFormat {
  /// The format's name, worded to complete the sentence "FILE is …".
  let name: String
  let remedy: String

  private init(_ name: String, remedy: String = "convert the file to JSON or YAML") {
    self.name = name
    self.remedy = remedy
  }

  private static let dumpRemedy = "save the keys with `export`, or with `get -w json`"

  /// Detects, by the first line, formats that could be mistaken for supported ones.
  init?(firstLine line: String) {
    if line.starts(with: /(?i)<(\?xml|!doctype|html)/) {
      self.init("XML or HTML")
    } else if line.starts(with: /"ClusterID" : \d/) {
      self.init("the output of -w fields", remedy: Self.dumpRemedy)
    } else {
      return nil
    }
  }

  /// Identifies a file by its extension or sections. Use it only after parsing fails: simple TOML is valid `.env`.
  init?(ending: String, head: [String]) {
    let names = [
      "toml": "TOML", "ini": "INI", "xml": "XML", "hcl": "HCL", "tf": "HCL", "tfvars": "HCL", "json5": "JSON5",
      "jsonc": "JSON with comments", "hocon": "HOCON", "xls": "a spreadsheet",
    ]
    if let name = names[ending] {
      self.init(name)
    } else if !["json", "yaml", "yml", "csv"].contains(ending),
      head.contains(where: { $0.wholeMatch(of: /\[\[?[A-Za-z][\w. "-]*\]\]?/) != nil })  // [section] or [[table]]
    {
      self.init("INI or TOML")
    } else {
      return nil
    }
  }

  /// Detects etcd responses that could be mistaken for a map of keys.
  init?(_ map: Document) {
    let hasRevision = if case .integer? = map["revision"]?.meaning { true } else { false }
    if map["Header"]?["revision"] != nil, map["Events"] != nil {
      self.init("a list of changes from `watch` or `log`", remedy: Self.dumpRemedy)
    } else if map["responses"]?.items != nil, hasRevision || map["header"]?["revision"] != nil {
      self.init("the output of `txn`", remedy: Self.dumpRemedy)
    } else if map["action"]?.string == "get",
      map["node"]?["nodes"]?.items != nil || map["node"]?["modifiedIndex"] != nil
    {
      self.init("an answer of etcd's v2 API", remedy: "convert the file to a map of keys and values")
    } else if case .integer? = map["code"]?.meaning, let message = map["message"]?.string,
      map["error"]?.string == message
    {
      self.init("an error from etcd's gateway", remedy: Self.dumpRemedy)
    } else {
      return nil
    }
  }
}
