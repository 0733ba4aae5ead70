import ShellFlags
import ShellLanguage
import SystemShell

/// The command line of an external program, with the calls of etch and etcdctl in it.
package struct ExternalProgram {
  struct ClientCall {
    let program: ProgramName
    let arguments: ArraySlice<SystemToken>
    /// True after `sudo`, which removes the environment's ETCDCTL_ variables.
    let losesEnvironment: Bool
  }

  package var onlyComputes: Bool { line.outline.commands.allSatisfy(\.onlyComputes) }

  /// The programs whose arguments are only text, or a command for another machine or container.
  private static let opaquePrograms: Set = [
    "echo", "printf", "grep", "man", "git", "logger", "ssh", "docker", "podman", "nerdctl", "crictl", "kubectl", "oc",
  ]
  /// The programs that read each argument as a line for the shell, as others do with the argument after `-c`.
  private static let evaluators: Set = ["eval", "watch", "parallel"]
  private static let depthLimit = 8

  let line: SystemLine
  /// True if the program reads the command's output through a pipe or redirection.
  let readsOutput: Bool

  /// All commands, including those within `$(…)` and `sh -c '…'`.
  var commands: [SystemCommand] { Self.commands(in: line, depth: 0) }

  private static func commands(in line: SystemLine, depth: Int) -> [SystemCommand] {
    line.outline.commands.flatMap { command -> [SystemCommand] in
      guard depth < depthLimit, let call = command.nestedCalls.last, let program = call.first?.programName,
        !opaquePrograms.contains(program)
      else { return [command] }
      let scripts = zip(call, call.dropFirst()).filter { previous, word in
        let followsFlag = previous.text.hasPrefix("-") && !previous.text.hasPrefix("--") && previous.text.hasSuffix("c")
        return !word.isBare && (followsFlag || evaluators.contains(program))
      }
      return [command] + scripts.flatMap { commands(in: SystemLine($1.text), depth: depth + 1) }
    }
  }

  /// True if one of the commands is etch or etcdctl.
  package func callsClient(_ table: CommandTable) -> Bool { !clientCalls(table).isEmpty }

  func clientCalls(_ table: CommandTable) -> [ClientCall] {
    commands.compactMap { command in
      let calls = command.nestedCalls
      guard let call = calls.last, !Self.opaquePrograms.contains(call[call.startIndex].programName) else { return nil }
      // After another program, as in `find -exec` or `flock`, require a command or a flag, unlike in `cp etch /bin`.
      let start = call.indices.first { index in
        guard ["etch", "etcdctl"].contains(call[index].programName) else { return false }
        let next = call[(index + 1)...].first?.text ?? ""
        let isClientFlag = GlobalFlags.all.contains { next == "--\($0.name)" || next.hasPrefix("--\($0.name)=") }
        let hasCommandAfterFlags = next.hasPrefix("-") && call[(index + 1)...].contains { table.beginsCommand($0.text) }
        return index == call.startIndex || isClientFlag || hasCommandAfterFlags || table.beginsCommand(next)
      }
      guard let start else { return nil }
      let losesEnvironment = calls.contains { $0.first?.programName == "sudo" && !$0.contains { $0.text == "-E" } }
      return ClientCall(
        program: ProgramName(path: call[start].text), arguments: call[(start + 1)...],
        losesEnvironment: losesEnvironment)
    }
  }
}

extension CommandTable.Parsed {
  /// The external programs that this command runs or pipes to. Those of an inner command, as in `time`, are left out.
  package var externalPrograms: [ExternalProgram] {
    var programs: [ExternalProgram] = []
    if let start = startOfProgram {
      let arguments = words.dropFirst(start).map { word in
        command.runsSystemLine ? word.text : SystemLine.quoting(word.text)
      }
      programs.append(ExternalProgram(line: SystemLine(arguments.joined(separator: " ")), readsOutput: false))
    }
    if let line = redirection?.output?.line, line.runsPrograms {
      programs.append(ExternalProgram(line: line, readsOutput: true))
    }
    return programs
  }

  /// The line that the system shell runs for `!`, a pipe or a redirection; nil if there is none.
  var systemLine: SystemLine? {
    command.runsSystemLine ? words.first.map { SystemLine($0.text) } : redirection?.output?.line
  }

  /// The position of a program's name among the words; nil if the command runs no program.
  var startOfProgram: Int? {
    guard effects.contains(.runsPrograms) else { return nil }
    if command.syntax == .programAfterDashes { return wordsBeforeDashes }
    return command.parameters.firstIndex { $0.kind == .text }
  }
}
