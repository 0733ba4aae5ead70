import EtcdAPI
import GoText

/// Reads a command line as Go's flag package does: `-flag`, `--flag`, `--flag=value` or `--flag value`. A boolean flag
/// takes its value only after `=`.
struct FlagReader {
  enum Outcome {
    case help
    case values
  }

  private(set) var values = FlagValues()
  private(set) var configFile: String?
  private(set) var wantsVersion = false
  /// The words after the flags, which etcd doesn't allow.
  private(set) var rest: [String] = []

  /// - Parameter arguments: the arguments without the program's name.
  /// - Throws: the error of Go's flag package, after which etcd prints its usage and exits with status 2.
  mutating func read(_ arguments: [String]) throws(EtcdError) -> Outcome {
    var position = 0
    while position < arguments.count {
      let argument = arguments[position]
      guard argument.utf8.count > 1, argument.hasPrefix("-") else { break }
      position += 1
      if argument == "--" { break }
      let body = argument.dropFirst(argument.hasPrefix("--") ? 2 : 1)
      if body.isEmpty || body.hasPrefix("-") || body.hasPrefix("=") {
        throw .refusal("bad flag syntax: \(argument)")
      }
      let parts = body.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      let name = parts[0]
      guard let flag = Self.flag(name) else {
        if name == "help" || name == "h" { return .help }
        throw .refusal("flag provided but not defined: -\(name)")
      }
      var text = parts.count == 2 ? parts[1] : nil
      if text == nil, flag.kind.hasOptionalValue {
        text = "true"
      } else if text == nil, position < arguments.count {
        text = arguments[position]
        position += 1
      }
      guard let text else { throw .refusal("flag needs an argument: -\(name)") }
      if let problem = flag.problem(with: text) {
        let kind = flag.kind == .bool ? "boolean value" : "value"
        let preposition = flag.kind == .bool ? "for" : "for flag"
        throw .refusal("invalid \(kind) \(GoValue.quoted(text)) \(preposition) -\(name): \(problem)")
      }
      store(flag, text)
    }
    rest = Array(arguments[position...])
    return .values
  }

  private static func flag(_ name: String) -> ServerFlag? {
    if name == FlagTable.configFile.name { return FlagTable.configFile }
    if name == FlagTable.version.name { return FlagTable.version }
    return FlagTable.flag(name)
  }

  private mutating func store(_ flag: ServerFlag, _ text: String) {
    switch flag.name {
    case FlagTable.configFile.name: configFile = text
    case FlagTable.version.name: wantsVersion = GoValue.bool(text)!
    default: values.set(flag, to: text, from: .commandLine)
    }
  }
}
