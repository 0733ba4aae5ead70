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
      // `inform` wraps long lines, so file contents and commands are written directly.
      for line in step.lines { console.writeError("      \(line)\n") }
      for remark in step.remarks { inform("    \(remark)") }
      for command in step.commands { console.writeError("      \(session.formatted(command))\n") }
    }
  }

  /// A command line that runs etch as root with the given arguments.
  func etchAsRoot(_ arguments: SuggestedCommand) -> SuggestedCommand {
    .asRoot("\(session.executablePath) \(arguments)")
  }

  /// Prints a note if a distribution such as k3s manages the members. Call this before changing the membership.
  func informIfDistributionManagesMembers() {
    guard let distribution = session.connection.localConfiguration?.installation?.distribution else { return }
    inform("note: \(distribution.membersAdvice)")
  }
}
