/// The command line of an external program, with heuristics that tell which cluster the program uses.
package struct ExternalProgram {
  let text: String
  /// True if the program reads the command's output through a pipe or redirection.
  let readsOutput: Bool

  /// True if the command line runs etch or etcdctl, also through `xargs`, `sh -c` or `$(…)`.
  package var runsEtcdClient: Bool { !clientCalls.isEmpty }

  /// True if the command line selects a cluster with a variable, or with a flag on every call of etch or etcdctl.
  var selectsCluster: Bool {
    if text.contains(/ETCDCTL_(ENDPOINTS|CONTEXT)=/) { return true }
    let flag = /--(endpoints|context|local|ssh|data-dir|from-snapshot|replay|nodes)\b/
    return text.contains(flag) && clientCalls.allSatisfy { $0.contains(flag) }
  }

  private var clientCalls: [Substring] {
    // Match the name as the program, or before a subcommand or flag, but not in `grep etch` or `cp etch /usr/bin`.
    let asProgram = /^\s*(xargs(\s+-\S+)*\s+)?(\S*\/)?(etch|etcdctl)(\s|$)/
    let withArguments = /[\s'"\/](etch|etcdctl)\s+(--?)?[a-z]/
    return text.split(whereSeparator: "|;&(`\n".contains).filter { call in
      call.contains("etc") && (call.contains(asProgram) || call.contains(withArguments))
    }
  }
}

extension CommandTable.Parsed {
  /// The external programs that this command runs or pipes to. Those of an inner command, as in `time`, are left out.
  package var externalPrograms: [ExternalProgram] {
    var programs: [ExternalProgram] = []
    if let start = startOfProgram {
      let text = words.dropFirst(start).map(\.text).joined(separator: " ")
      programs.append(ExternalProgram(text: text, readsOutput: false))
    }
    if let line = redirection?.output?.line, line.runsPrograms {
      programs.append(ExternalProgram(text: line.text, readsOutput: true))
    }
    return programs
  }

  /// The line that the system shell runs for `!`, a pipe or a redirection; nil if there is none.
  var systemText: String? { command.runsSystemLine ? words.first?.text : redirection?.systemText }

  /// The position of a program's name among the words; nil if the command runs no program.
  var startOfProgram: Int? {
    guard effects.contains(.runsPrograms) else { return nil }
    if command.syntax == .programAfterDashes { return wordsBeforeDashes }
    return command.parameters.firstIndex { $0.kind == .text }
  }
}
