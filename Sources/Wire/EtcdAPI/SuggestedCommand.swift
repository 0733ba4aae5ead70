import GoText

/// A command that an error or a diagnostic suggests, ready for the user to copy and run.
///
/// The literal parts are syntax. Each interpolated value is exactly one argument, whatever characters it contains:
///
///     let command: SuggestedCommand = "member add \(name) \(url) --wait"
public struct SuggestedCommand: Sendable, Hashable {
  /// The command as it is typed at etch's prompt, without connection flags. A system shell reads the same arguments.
  public private(set) var text: String
  /// True if only the system shell can run it, as with `ulimit -n 1024` or `etch --nodes 5`.
  public private(set) var needsSystemShell = false
  /// The endpoints to use instead of the session's; empty if the session's will do.
  public var endpoints: [String] = []
  private var needsRoot = false

  /// Marks a complete command line for the system shell.
  public static func system(_ command: SuggestedCommand) -> SuggestedCommand {
    var command = command
    command.needsSystemShell = true
    return command
  }

  /// Marks one program with its arguments for the system shell, to be run by root.
  public static func asRoot(_ command: SuggestedCommand) -> SuggestedCommand {
    var command = system(command)
    command.needsRoot = true
    return command
  }

  /// The command with `sudo` in front, if it must be run by root.
  public var withSudo: SuggestedCommand {
    var command = self
    if needsRoot { command.text = "sudo \(text)" }
    command.needsRoot = false
    return command
  }
}

extension SuggestedCommand: ExpressibleByStringInterpolation {
  public struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text = ""

    public init(literalCapacity: Int, interpolationCount: Int) {}

    public mutating func appendLiteral(_ literal: StaticString) { text += literal.description }

    public mutating func appendInterpolation(_ argument: some Collection<UInt8>) { text += shellQuoted(argument) }

    public mutating func appendInterpolation(_ argument: some StringProtocol) { text += shellQuoted(argument.utf8) }

    public mutating func appendInterpolation(_ number: some BinaryInteger) { text += number.description }

    /// Embeds a command, or a part of one.
    public mutating func appendInterpolation(_ command: SuggestedCommand) { text += command.text }

    /// Appends several arguments, separated by spaces.
    public mutating func appendInterpolation(arguments: [String]) {
      text += arguments.map { shellQuoted($0.utf8) }.joined(separator: " ")
    }

    /// Appends a command's last arguments, after `--` if one of them would be read as a flag.
    public mutating func appendInterpolation(operands: [some Collection<UInt8>]) {
      if operands.contains(where: { $0.first == UInt8(ascii: "-") }) { text += "-- " }
      text += operands.map { shellQuoted($0) }.joined(separator: " ")
    }

    /// Appends text without quoting it, such as the name of a command. It must not come from a server or a file.
    public mutating func appendInterpolation(syntax: String) { text += syntax }
  }

  public init(stringLiteral text: StaticString) { self.text = text.description }

  public init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }
}

extension SuggestedCommand {
  /// A function that formats a command as an output line, beginning with a ``Label``.
  public typealias Formatter = (SuggestedCommand) -> String

  /// The labels that precede a command. A line that begins with one is never wrapped.
  public enum Label: String, CaseIterable {
    /// For the shell at which the user is typing.
    case run = "run: "
    /// For a command that needs the system shell, shown while the user is in etch.
    case runOutsideEtch = "run outside etch: "
    /// Like ``run``, for a command that etcd may deny to the current user.
    case runWithRootRole = "run (requires the root role): "
  }

  /// The command with its label, for etch's own prompt.
  public var promptLine: String {
    let label: Label = needsSystemShell ? .runOutsideEtch : .run
    return label.rawValue + text
  }

  /// ``text``, followed by `--endpoints` if ``endpoints`` is set. The caller adds the other connection flags.
  public var textWithEndpoints: String {
    if endpoints.isEmpty { return text }
    let command: SuggestedCommand = "\(self) --endpoints \(endpoints.joined(separator: ","))"
    return command.text
  }
}
