import DiskIO
import Documents
import EtcdAPI
import GoText
import Logging

/// Reads the YAML file of `--config-file`. Its keys are the names of the flags, except in the sections
/// for TLS. As in etcd, their case is ignored.
enum ConfigFileReader {
  static func read(
    fileAt path: String, _ log: (Logger.Level, _ message: String, Logger.Metadata) -> Void
  ) throws(EtcdError) -> FlagValues {
    let text: [UInt8]
    do throws(DiskError) { text = try PosixDisk().read(path, limit: .small) } catch {
      throw .refusal("\(error)", remedy: error.remedy)
    }
    return try read(text, name: path, log)
  }

  /// - Parameters:
  ///   - bytes: text in UTF-8, or in UTF-16 with a byte-order mark.
  ///   - log: receives a line for each unknown or repeated key.
  /// - Throws: the first error, with its position in the file: `etcd.yml:3:7: …`.
  static func read(
    _ bytes: [UInt8], name: String, _ log: (Logger.Level, _ message: String, Logger.Metadata) -> Void
  ) throws(EtcdError) -> FlagValues {
    func position(_ place: Document.Place?) -> String { name + (place.map { ":\($0.line):\($0.column)" } ?? "") }
    func refusal(_ place: Document.Place?, _ text: String) -> EtcdError { .refusal("\(position(place)): \(text)") }
    guard let text = TextFile.decoded(bytes).flatMap({ String(validating: $0, as: UTF8.self) }) else {
      throw .refusal("\(name): the file isn't UTF-8 or UTF-16 text", remedy: "save the file as UTF-8")
    }
    let node: Document
    do throws(Document.Flaw) { node = try Document(configuration: text) } catch {
      throw environmentFileError(in: text, refusal) ?? refusal(error.place, error.text)
    }
    // Look for `ETCD_NAME=a` lines even without a syntax error, because they can parse as one YAML scalar.
    let isScalar = node.bytes != nil && node.meaning != .null
    if isScalar, let problem = environmentFileError(in: text, refusal) { throw problem }
    func warnOfRepeat(_ member: Document.Member) {
      log(
        .warning, "ignored key in the configuration file, because it is repeated later in the file",
        ["key": "\(member.name)", "place": "\(position(member.place))"])
    }
    var values = FlagValues()
    for (key, member) in try members(of: node, refusal, warnOfRepeat) {
      guard let flag = FlagTable.flag(flagName(key)) else {
        // Only warn, because etcd accepts a file with unknown keys.
        log(
          .warning, "unrecognized key in the configuration file",
          ["key": "\(key)", "place": "\(position(member.place))"])
        continue
      }
      guard let flagValue = try flagText(member, flag, refusal) else { continue }
      if let problem = flag.problem(with: flagValue.text) {
        throw refusal(flagValue.place, "invalid value \(GoValue.quoted(flagValue.text)) for \(key): \(problem)")
      }
      if let earlier = values[flag], earlier != flagValue.text {  // Differently spelled keys can name the same flag.
        throw refusal(member.place, "\(key) is given twice")
      }
      values.set(flag, to: flagValue.text, from: .configFile)
    }
    return values
  }

  /// The error for a file with lines such as `ETCD_NAME=a` instead of YAML.
  private static func environmentFileError(
    in text: String, _ refusal: (Document.Place?, String) -> EtcdError
  ) -> EtcdError? {
    for (number, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      let word = line.trimmingWhitespace().prefix { $0 != "=" }
      let isVariableName = word.hasPrefix("ETCD_") || word.hasPrefix("export ETCD_")
      guard isVariableName, word.count < line.count else { continue }  // Skip a line that is nothing but the name.
      let place = Document.Place(line: number + 1, column: 1)
      return refusal(place, "the file has environment variables instead of YAML").explained(
        remedy: """
          change each ETCD_NAME=VALUE line to `name: VALUE`, or pass the file to systemd's EnvironmentFile= or \
          docker's --env-file instead of --config-file
          """
      )
    }
    return nil
  }

  /// The keys and their values. Keys inside a TLS section are named `section.key`.
  private static func members(
    of node: Document, _ refusal: (Document.Place?, String) -> EtcdError, _ warnOfRepeat: (Document.Member) -> Void
  ) throws(EtcdError) -> [(key: String, member: Document.Member)] {
    /// As in etcd, the last of two equal keys counts.
    func droppingRepeats(_ members: [Document.Member]) -> [Document.Member] {
      let lastIndexByKey = Dictionary(zip(members.map(\.key), members.indices), uniquingKeysWith: max)
      for (index, member) in members.enumerated() where lastIndexByKey[member.key] != index { warnOfRepeat(member) }
      return lastIndexByKey.values.sorted().map { members[$0] }
    }
    if node.meaning == .null { return [] }
    guard let members = node.members else {
      let words = node.string?.split(whereSeparator: \.isWhitespace) ?? []
      if let word = words.first(where: { $0.contains(":") }) {
        throw refusal(node.place, "a space is missing after the colon in \(word)")
      }
      throw refusal(node.place, "expected a YAML mapping of settings")
    }
    var all: [(String, Document.Member)] = []
    for member in droppingRepeats(members) {
      if sections[member.name.lowercased()] == nil {
        all.append((member.name, member))
      } else if let inner = member.value.members {
        all += droppingRepeats(inner).map { ("\(member.name).\($0.name)", $0) }
      } else if member.value.meaning != .null {
        throw refusal(
          member.value.place, "\(member.name) must be a mapping; indent its settings on the following lines")
      }
    }
    return all
  }

  /// The lowercased names of the TLS sections, each with the prefix that turns its keys into flag names.
  private static let sections = [
    "client-transport-security": "", "peer-transport-security": "peer-", "clienttlsinfo": "", "peertlsinfo": "peer-",
  ]

  /// Maps the keys in `ClientTLSInfo` and `PeerTLSInfo`, which are field names of etcd's Go type, to the endings of
  /// their flags' names. `CRLFile` is the only way to set a revocation list in etcd's configuration file.
  private static let tlsInfoKeys = [
    "crlfile": "crl-file", "allowedcn": "allowed-cn", "allowedhostname": "allowed-hostname",
  ]

  /// The flag of a key: `peer-cert-file` for `peer-transport-security.cert-file`.
  private static func flagName(_ key: String) -> String {
    let key = key.lowercased()
    let parts = key.split(separator: ".", maxSplits: 1)
    guard parts.count == 2, let prefix = sections[String(parts[0])] else { return key }
    let (section, innerKey) = (parts[0], String(parts[1]))
    let name = section.hasSuffix("tlsinfo") ? tlsInfoKeys[innerKey] : innerKey
    guard let name else { return key }
    let side = prefix.isEmpty ? "client-" : prefix
    switch name {
    case "allowed-cn", "allowed-hostname": return "\(side)cert-\(name)"
    case "crl-file": return side + name
    default: return prefix + name
    }
  }

  /// A value in the form that the flag takes; nil for null, which leaves the default.
  private static func flagText(
    _ member: Document.Member, _ flag: ServerFlag, _ refusal: (Document.Place?, String) -> EtcdError
  ) throws(EtcdError) -> (text: String, place: Document.Place?)? {
    if member.value.meaning == .null { return nil }
    let place = member.value.place
    switch member.value.content {
    case .map: throw refusal(place, "\(member.name) takes one value, not a mapping")
    case .list(let items):
      guard [.list, .names, .urls, .origins].contains(flag.kind) else {
        throw refusal(place, "\(member.name) takes one value, not a list")
      }
      var words: [String] = []
      for item in items {
        guard item.meaning != .null, let word = item.string, flag.kind != .names || !word.isEmpty else {
          throw refusal(place, "\(member.name) takes a list of strings")
        }
        words.append(word)
      }
      return (words.joined(separator: flag.kind == .names ? "\n" : ","), place)  // A name may contain a comma.
    case .plain, .text:
      let text = member.value.string ?? ""
      switch flag.kind {
      case .text where text.contains(where: \.isNewline), .names where text.contains(where: \.isNewline):
        throw refusal(
          place,
          "the value of \(member.name) has a line break; to remove a trailing line break, use >- instead of > or |")
      case .bool: return (truthValues[text.lowercased()] ?? text, place)
      // Add the unit to a bare number, which means nanoseconds in etcd's config file.
      case .duration where Int64(text) != nil: return (text == "0" ? text : "\(text)ns", place)
      case .unsigned, .integer:
        if flag.problem(with: text) == nil { return (text, place) }
        // In YAML, 8e9 and 1000.0 are whole numbers, too.
        return (Double(text).flatMap(Int64.init(exactly:)).map(String.init) ?? text, place)
      default: return (text, place)
      }
    }
  }

  /// The other words for true and false in YAML 1.1.
  private static let truthValues = [
    "y": "true", "yes": "true", "on": "true", "n": "false", "no": "false", "off": "false",
  ]
}
