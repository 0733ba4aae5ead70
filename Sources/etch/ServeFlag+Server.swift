import EtcdShell
import ServerProcess
import ShellCore

extension ServeFlag {
  /// The flags of `etch serve` that have an effect.
  static let all = ServeCommand.effectiveFlags.map { flag in
    let value: Value =
      switch flag.value {
      case .none: .none
      case .file: .file
      case .oneOf(let words): .choice(words)
      case .other: .text
      }
    return ServeFlag(flag.name, value, flag.summary)
  }
}
