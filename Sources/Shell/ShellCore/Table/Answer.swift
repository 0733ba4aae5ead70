import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import ShellSyntax
import SystemShell

/// A command's "no": the failure on which `if`, `while` and `||` branch. Any other failure stops the script.
package struct No: Sendable {
  /// Tells whether a line can have this answer.
  let applies: @Sendable (CommandTable.Parsed) -> Bool
  /// Recognises it among the errors that don't have `isNo` yet.
  let matches: @Sendable (any Error) -> Bool
  /// Tells whether a line succeeds despite this answer, unless etch itself branches on it.
  var needsAsking: @Sendable (CommandTable.Parsed) -> Bool = { _ in false }

  /// The command sets `isNo` on the error.
  package static let marked = marked { _ in true }

  package static func marked(if applies: @escaping @Sendable (CommandTable.Parsed) -> Bool) -> No {
    No(applies: applies) { _ in false }
  }

  /// For a command that reports its "no" as a result in these lines, instead of failing.
  package func onlyIfAsked(in lines: @escaping @Sendable (CommandTable.Parsed) -> Bool) -> No {
    var no = self
    no.needsAsking = lines
    return no
  }

  package static func etcd(_ kind: EtcdError) -> No {
    No(applies: { _ in true }) { ($0 as? EtcdError)?.is(kind) == true }
  }

  /// The cluster is unhealthy, or can't be reached.
  package static let unhealthy = No(applies: { _ in true }) { error in
    if let failure = error as? ExitAfterReport { return failure.status != ExitStatus.badArguments }
    if let failure = error as? EtcdError { return failure.isUnavailableOrTimeout }
    return [ExitStatus.error, ExitStatus.unhealthy].contains(ShellError(any: error).status)
  }
}

extension CommandTable.Parsed {
  /// True if the line can fail with a "no".
  package var hasNo: Bool {
    if isBackground { return false }
    if command.runsSystemLine || redirection?.output?.kind == .pipe { return true }
    if command.syntax == .variable { return (try? pending?.soleSubstitution?.line.command.get())?.hasNo == true }
    guard let inner else { return command.no?.applies(self) == true }
    return (command.syntax == .assignment || command.name == "time") && inner.hasNo
  }

  /// The error as the command's "no"; nil if it is a real failure.
  package func no(in error: any Error) -> ShellError? {
    guard hasNo, !Task.isCancelled else { return nil }
    guard let failure = error as? ExitAfterReport else { return (error as? ShellError).flatMap { $0.isNo ? $0 : nil } }
    var summary = failure.summary
    summary.status = failure.status
    return summary.isNo ? summary : nil
  }

  /// Sets `isNo` if the command has declared this error of its own as its "no".
  func marking(_ error: any Error) -> any Error {
    guard context.wantsAnswer, command.no?.matches(error) == true else { return error }
    guard var failure = error as? ExitAfterReport else { return ShellError(any: error).asNo }
    failure.summary.isNo = true
    return failure
  }
}

extension Invocation {
  /// The error if a script branches on a failed health check, but the cluster refuses the login. The check reports that
  /// as a finding, although it says nothing about the cluster's health.
  func loginFailure() async -> EtcdError? {
    guard context.wantsAnswer, command.effects.contains(.judgesHealth) else { return nil }
    let request = RangeRequest(KeyRange(key: Data("health".utf8))) { $0.serializable = true }
    do {
      _ = try await CommandTimeout.$current.withValue(.seconds(1)) { try await etcd.range(request) }
      return nil
    } catch {
      return (error as? EtcdError).flatMap { $0.is(.authFailed, .userEmpty, .invalidAuthToken) ? $0 : nil }
    }
  }
}

extension SystemLine {
  /// True if the line's exit status means "no".
  package func isNo(_ status: Int32) -> Bool {
    commands.last?.answersWithOne == true ? status == 1 : (1...125).contains(status)
  }
}
