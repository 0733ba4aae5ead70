import EtcdAPI
import GoText
import ShellCore
import ShellFlags
import ShellOutput

/// The command that resumes a ``RollingOperation``.
struct ResumeCommand {
  var command: Command
  var arguments: [String] = []
  /// The flags that select the operation, such as `--rolling`.
  var flags: [String] = []
  /// The program after `--`.
  var program: [String] = []

  /// The complete command. It includes the flags of `invocation`, the stopped command, that still apply.
  func suggestion(after invocation: Invocation) -> SuggestedCommand {
    let flags = flags + inheritedFlags(from: invocation) + inheritedGlobalFlags(from: invocation)
    var words = command.name.split(separator: " ").map(String.init)
    if arguments.contains(where: { $0.utf8.first == UInt8(ascii: "-") }) {
      words += flags + ["--"] + arguments  // Keeps an argument with a leading dash from being read as a flag.
    } else {
      words += arguments + flags
    }
    if !program.isEmpty { words += ["--"] + program }
    return "\(arguments: words)"
  }

  private func inheritedFlags(from invocation: Invocation) -> [String] {
    var words: [String] = []
    if let timeout = invocation.flags.given(RollingOperation.timeout) {
      words += [RollingOperation.timeout.spelling, GoValue.text(timeout)]
    }
    // `member add`, which can resume a `member replace`, lacks this flag.
    let acceptsMetricsURLs = command.flags.contains { $0.name == MetricsURLs.flag.flag.name }
    if acceptsMetricsURLs, let urls = invocation.flags.given(MetricsURLs.flag) {
      words += [MetricsURLs.flag.spelling, urls]
    }
    if invocation.flags[Confirmation.yes] { words.append(Confirmation.yes.spelling) }
    return words
  }

  private func inheritedGlobalFlags(from invocation: Invocation) -> [String] {
    var words: [String] = []
    // Omit the session's timeout, which is added with the connection flags when the suggestion is printed.
    let sessionTimeout = invocation.session.connection.commandTimeout
    if let timeout = invocation.given(GlobalFlags.commandTimeout), timeout != sessionTimeout {
      words += [GlobalFlags.commandTimeout.spelling, GoValue.text(timeout)]
    }
    let format = invocation.format
    let acceptsFormat = (try? format.check(canWrite: command.output)) != nil
    if acceptsFormat, format != .simple || invocation.isGiven(GlobalFlags.format) {
      words += [GlobalFlags.format.spelling, format.rawValue]
    }
    return words
  }
}

extension CommandFlag {
  var spelling: String { "--\(flag.name)" }
}
