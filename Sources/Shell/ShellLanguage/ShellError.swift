import EtcdAPI

/// An error that stopped a command, with its cause and remedy if they are known.
///
///     script.etch:3:9: unknown flag: --prefxi                          <- where, message
///       remedy: did you mean --prefix?                                 <- cause and remedy, where known
public struct ShellError: Error, Sendable, Equatable {
  public var message: String
  /// etch's own words, if ``message`` is a copy of the text of etcdctl or the v2 API.
  public private(set) var ownMessage: String?
  /// The messages from before secrets were masked in them, or from another audience. They are only used for matching,
  /// and are never printed.
  public var otherWordings: [String] = []
  public var cause: String?
  /// The syntax of the command, if it was used incorrectly.
  public var usage: String?
  public var remedy: String?
  public var commands: [SuggestedCommand]
  /// A line below the explanation, such as how long the command took.
  public var footnote: String?
  public var status: Int32
  /// True for a command's "no", such as a missing key, on which a condition may branch. An outage or a typo is none.
  public var isNo = false
  /// True if a `$(…)` has failed, so that the command around it has not run.
  public var precedesCommand = false
  /// The position of the word that caused the error, counted from 1. Nil if the whole statement did.
  public var line: Int?
  public var column: Int?
  /// The offset in the word at which inserting a slash would correct the command.
  public var missingSlashOffset: Int?

  public init(
    _ message: String, cause: String? = nil, usage: String? = nil,
    remedy: String? = nil, run commands: [SuggestedCommand] = [], status: Int32 = ExitStatus.error, at word: Word? = nil
  ) {
    self.message = message
    self.cause = cause
    self.usage = usage
    self.remedy = remedy
    self.commands = commands
    self.status = status
    self.line = word?.line
    self.column = word?.column
  }

  /// An error in the arguments of a command; exits with ``ExitStatus/badArguments``.
  public static func badArguments(
    _ message: String, cause: String? = nil, usage: String? = nil,
    remedy: String? = nil, run commands: [SuggestedCommand] = [], at word: Word? = nil
  ) -> ShellError {
    ShellError(
      message, cause: cause, usage: usage, remedy: remedy, run: commands,
      status: ExitStatus.badArguments,
      at: word)
  }

  public init(_ error: EtcdError) {
    let status =
      switch error {
      case _ where error.code == .cancelled: ExitStatus.interrupted
      // etcdctl requests its token while connecting, so this counts as a failed connection.
      case _ where error.is(.authFailed): ExitStatus.badConnection
      default: ExitStatus.error
      }
    self.init(
      error.message, cause: error.cause, remedy: error.remedy, run: error.commands,
      status: status)
  }

  public init(any error: any Error) {
    switch error {
    case let error as ShellError: self = error
    case let error as EtcdError: self.init(error)
    case is CancellationError: self.init("interrupted", status: ExitStatus.interrupted)
    default: self.init(String(describing: error))
    }
  }

  /// The same error, as a command's "no".
  public var asNo: ShellError {
    var error = self
    error.isNo = true
    return error
  }

  /// The same error with a new message, made from the old one.
  public func rewording(_ transform: (String) -> String) -> ShellError {
    var error = self
    error.message = transform(message)
    error.ownMessage = ownMessage.map(transform)
    error.otherWordings = otherWordings.map(transform)
    return error
  }

  /// The same error with the text of etcdctl or the v2 API as its message. It keeps its own as ``ownMessage``.
  public func copyingEtcdctl(_ text: String?) -> ShellError {
    guard let text else { return self }
    var error = self
    error.ownMessage = message
    error.message = text
    return error
  }

  /// The error without the text that it copies from etcdctl.
  public var inOwnWords: ShellError {
    var error = self
    error.message = error.ownMessage.take() ?? message
    return error
  }

  /// The error for a log. If its message is a copy of etcdctl's, etch's own comes first in the cause.
  public var explainedForLog: ShellError {
    guard let ownMessage else { return self }
    var error = self
    error.cause = [ownMessage, cause].compactMap(\.self).joined(separator: "; ")
    return error
  }

  /// Every message that a user or a script may have seen for this error.
  public var wordings: [String] { [message, ownMessage].compactMap(\.self) + otherWordings }

  /// True if the error is at this word, or has no position.
  package func mayBeAt(_ word: Word) -> Bool { line == nil || (line == word.line && column == word.column) }

  /// The message with its explanation.
  public func text(formatter: SuggestedCommand.Formatter = \.promptLine) -> String {
    var text = message
    if let cause { text += "\n  cause:  \(cause)" }
    if let usage { text += "\n  usage: \(usage)" }
    if let remedy { text += "\n  remedy: \(remedy)" }
    for command in commands { text += "\n  \(formatter(command))" }
    if let footnote { text += "\n\(footnote)" }
    return text
  }

  /// The usage, the remedy and its commands on one line, for output that has a single field for them.
  public var remedyWithCommands: String? {
    var advice = [usage.map { "usage: \($0)" }, remedy].compactMap(\.self).joined(separator: "; ")
    if !advice.isEmpty, !commands.isEmpty { advice += ": " }
    advice += commands.map(\.text).joined(separator: ", ")
    return advice.isEmpty ? nil : advice
  }
}
