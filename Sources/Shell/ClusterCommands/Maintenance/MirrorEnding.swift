import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// Tells the user why a mirror has stopped, and how to continue it.
struct MirrorEnding {
  let mirror: Mirror
  let invocation: Invocation

  /// - Parameter failure: nil if a signal has stopped the mirror.
  func report(_ failure: (any Error)?) throws {
    // Attach the advice on resuming to the error. After an interruption no error is shown, so print the advice instead.
    if let failure, !Task.isCancelled { throw explained(failure) }
    if let advice {
      // Start a new line after the ^C that the terminal has echoed.
      let lineBreak = invocation.personReadsMessages ? "\n" : ""
      invocation.inform(lineBreak + advice.text, run: advice.commands)
    }
    try Task.checkCancellation()
  }

  private func explained(_ failure: any Error) -> any Error {
    let destinationError = (failure as? Mirror.DestinationError).map { explained(atDestination: $0.reason) }
    guard let advice else { return destinationError ?? failure }
    var error = destinationError ?? ShellError(any: failure)
    // If the mirror cannot resume, drop the remedy of a source error, such as using a later revision. It wouldn't help.
    let isFromSource = failure is EtcdError
    if isFromSource, mirror.resumeRevision == nil { error.remedy = nil }
    error.remedy = [error.remedy, advice.text].compactMap(\.self).joined(separator: "; ")
    error.commands += advice.commands
    return error
  }

  /// Describes an error from the destination. Standard remedies that refer to the source's connection are replaced.
  private func explained(atDestination reason: EtcdError) -> ShellError {
    var error = ShellError(reason)
    let problem = "cannot write to the destination \(invocation.words[0].shown)"
    error.cause = [problem, reason.cause].compactMap(\.self).joined(separator: ": ")
    let namesFlagOrCommand = !error.commands.isEmpty || error.remedy?.contains(/--|`/) == true
    // Keep a remedy only if it names no flag or command, which would apply to the source, or if it is about the size
    // limit, which holds for either cluster.
    let remedyFitsDestination = !namesFlagOrCommand || reason.isTooLarge
    error.commands = []
    if reason.is(.noSpace) {
      error.remedy = "connect to the destination, and free space there with `fix nospace`"
    } else if reason.is(.userEmpty, .authFailed, .permissionDenied) {
      error.remedy = "check --dest-user and --dest-password, and that this user may write the keys in the destination"
    } else if remedyFitsDestination {
      return error
    } else if reason.connectionProblem == .certificate || reason.connectionProblem == .protocolMismatch {
      error.remedy = "check the destination's scheme, host name and port, and --dest-cacert, --dest-cert and --dest-key"
    } else {
      error.remedy = "check the destination's address, and run `status` there"
    }
    return error
  }

  /// Advice on how to continue mirroring, or nil if the user can simply repeat the command.
  private var advice: (text: String, commands: [SuggestedCommand])? {
    if invocation.audience == .etcdctl { return nil }
    if let revision = mirror.resumeRevision {
      return ("the mirror can resume where it stopped", [command(resumingAt: revision)])
    }
    guard mirror.count > 0 || mirror.start > 1 else { return nil }
    let text = """
      the mirror cannot resume. To copy all keys again, run it without --rev; that deletes nothing, so keys that the \
      source no longer has remain in the destination
      """
    return (text, [])
  }

  /// The user's command line, with another `--rev`.
  private func command(resumingAt revision: Int64) -> SuggestedCommand {
    var command: SuggestedCommand = "make-mirror \(invocation.words[0].bytes) --rev \(revision)"
    for flag in [MirrorFlags.prefix, MirrorFlags.destinationPrefix] {
      guard let key = invocation.given(flag) else { continue }
      command = "\(command) \(syntax: flag.spelling) \(invocation.argument(forKey: key))"
    }
    for flag in [MirrorFlags.noDestinationPrefix, MirrorFlags.allowsPlaintext] {
      if let isOn = invocation.given(flag) {
        command = "\(command) \(syntax: flag.spelling)\(syntax: isOn ? "" : "=false")"
      }
    }
    for flag in [MirrorFlags.certificateFile, MirrorFlags.keyFile, MirrorFlags.caFile] {
      if let path = invocation.given(flag) { command = "\(command) \(syntax: flag.spelling) \(path)" }
    }
    if let limit = invocation.given(MirrorFlags.operationsMax) { command = "\(command) --max-txn-ops \(limit)" }
    // Never print the password. The resumed command prompts for it.
    if let user = invocation.given(MirrorFlags.user) { command = "\(command) --dest-user \(user.prefix { $0 != ":" })" }
    return command
  }
}
