import GoText

/// The flags on an etcd member's command line. Its environment variables and configuration file are unknown, so an
/// absent flag doesn't imply the default value.
struct MemberFlags: Sendable {
  private let values: [String: String]

  init(commandLine: [String]) { values = GoValue.flags(in: commandLine) }

  /// False if the member has a configuration file, which makes etcd ignore all other flags.
  var areInEffect: Bool { values["config-file", default: ""].isEmpty }

  func isEnabled(_ name: String) -> Bool { values[name].flatMap(GoValue.bool) == true }

  func number(_ name: String) -> Int64? { values[name].flatMap { try? GoValue.integer($0) } }
}
