import ShellFlags

/// The formats of the files that `import` reads.
package enum KeyFileFormat: String, FlagChoice {
  /// Records with a key and a value, as `export`, etcdctl and Consul write them.
  case ndjson
  case json, yaml, env, properties, csv, folder

  /// The part of a file's name after the last dot, in lower case.
  package static func ending(of path: String) -> String {
    let parts = path.split(separator: "/").last?.split(separator: ".", omittingEmptySubsequences: false)
    return parts?.dropFirst().last?.lowercased() ?? ""
  }

  static func isEnvName(_ path: String) -> Bool {
    ending(of: path) == "env" || path.split(separator: "/").last?.lowercased().hasPrefix(".env.") == true
  }

  /// Detects the format from the file name, or else from the first lines. Records are detected as `json`.
  init?(name: String, head: [String]) {
    let ending = Self.ending(of: name)
    let first = head.first { !$0.isEmpty && !$0.hasPrefix("#") } ?? ""
    let isYAML = ending == "yaml" || ending == "yml"
    var envAssignment: some RegexComponent { /(export\s+)?["']?[\w.\/-]+["']?\s*=/ }
    var yamlStart: some RegexComponent { /---|%YAML|[-?] |("[^"]*"|'[^']*'|[^,;=\t]+):(\s|$)/ }
    // Test for records first, because `export` writes them by default, whatever the file's extension.
    if first.hasPrefix("{\"key") || first.hasPrefix("{\"lease\"") {
      self = .json
    } else if isYAML {
      self = .yaml
    } else if ending == "properties", !first.hasPrefix("{"), !first.hasPrefix("[") {
      self = .properties
    } else if ending == "csv" || ending == "tsv" {
      self = .csv
    } else if first.hasPrefix("{") || first.hasPrefix("[") || ["json", "ndjson", "jsonl"].contains(ending) {
      self = .json
    } else if Self.isEnvName(name) {
      self = .env
    } else if let header = head.first(where: CSVFile.isHeader) {
      if header.starts(with: envAssignment) || header.starts(with: yamlStart) { return nil }  // columns=id,key,value
      self = .csv
    } else if first.isEmpty || first.starts(with: envAssignment) {
      self = .env
    } else if first.starts(with: yamlStart) {
      self = .yaml
    } else {
      return nil
    }
  }
}
