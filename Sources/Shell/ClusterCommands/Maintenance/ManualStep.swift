import EtcdAPI
import ShellCore

/// A step of a procedure that the user carries out on the members' machines.
struct ManualStep {
  var text: String
  /// The lines to put into a file.
  var lines: [String] = []
  var remarks: [String] = []
  var commands: [SuggestedCommand] = []
}

extension Invocation {
  func show(_ steps: [ManualStep]) {
    for (index, step) in steps.enumerated() {
      inform("  \(index + 1).  \(step.text)")
      // Only sentences may be wrapped.
      for line in step.lines { console.writeError("      \(line)\n") }
      for remark in step.remarks { inform("    \(remark)") }
      for command in step.commands { console.writeError("      \(session.formatted(command))\n") }
    }
  }

  /// A command of etch's, for the system shell on a member's machine.
  func etchAsRoot(_ arguments: SuggestedCommand) -> SuggestedCommand {
    .asRoot("\(session.executablePath) \(arguments)")
  }

  /// For every command that changes the members, before it does so.
  func noteIfDistributionManagesMembers() {
    guard let distribution = session.connection.localConfiguration?.installation?.distribution else { return }
    inform("note: \(distribution.membersAdvice)")
  }
}
