import ShellLanguage

/// The reason why a command may not change the cluster.
package enum WriteBan: Sendable {
  case readOnly
  case past(revision: Int64)
  case imposed(ShellError)

  /// The refusal for all writes in this task, however deep they lie in wrappers, aliases and files.
  @TaskLocal private static var current: ShellError?

  /// Nil if commands may write.
  package init?(_ settings: Settings, _ viewpoint: Viewpoint) {
    if let refusal = Self.current {
      self = .imposed(refusal)
    } else if settings.isReadOnly, !settings.writes.isDryRun {
      self = .readOnly
    } else if viewpoint.revision != 0 {
      self = .past(revision: viewpoint.revision)
    } else {
      return nil
    }
  }

  package static func imposing(_ refusal: ShellError, during body: () async throws -> Void) async rethrows {
    try await $current.withValue(refusal, operation: body)
  }

  package func refusal(of command: Command, _ mode: Session.Mode) -> ShellError {
    switch self {
    case .imposed(let refusal): refusal
    case .readOnly:
      ShellError(
        "\(command.name) may write, and this session is read-only",
        remedy: mode == .oneShot ? "etch … -c ':set readonly off' -c '\(command.name) …'" : ":set readonly off",
        status: ExitStatus.badFeature)
    case .past(let revision):
      ShellError(
        "\(command.name) may write, and this session reads revision \(revision)", remedy: "at now",
        status: ExitStatus.badFeature)
    }
  }
}
