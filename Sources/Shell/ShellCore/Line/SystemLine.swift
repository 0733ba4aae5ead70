import Platform
import ShellLanguage
import ShellTerminal

/// A line for the system shell: the text after `!`, `|` or `>`. That shell reads it; etch only finds its pipes and the
/// files that it writes.
package struct SystemLine: Sendable {
  let text: String
  private(set) var isOnlyFile = false
  private let outline: SystemLineOutline

  package init(_ text: String) {
    self.text = text
    outline = SystemLineOutline(text)
  }

  /// The line that puts its input into a file.
  init(_ sign: Statement.Tail.Operator, file text: String) {
    // The script may have a variable named PATH.
    self.init("command -p cat \(sign.rawValue) \(text)")
    isOnlyFile = true
  }

  /// The files that the line writes by `>` and `>>`.
  ///
  /// - Parameter onlyReplaced: leaves out those after `>>`.
  func files(with variables: Variables, onlyReplaced: Bool = false) -> [String] {
    let targets = outline.targets.filter { !onlyReplaced || !$0.isAppended }
    let paths = targets.map { target in
      var word = target.name
      try? word.replaceVariables { name, _ in
        if let value = variables.values[name] { return value }
        return Array((Self.environment(name) ?? "").utf8)
      }
      return String(decoding: HomePath.expanded(word.bytes), as: UTF8.self)
    }
    return paths.filter { !$0.hasPrefix("/dev/") }
  }

  /// A variable in the name of such a file that neither etch, the environment nor the line itself sets.
  func unknownName(in variables: Variables) -> String? {
    let words = text.split { !$0.isLetter && !$0.isNumber && !"_${".contains($0) }
    return outline.targets.flatMap(\.name.references).map(\.name).first {
      variables.values[$0] == nil && Self.environment($0) == nil && !words.contains($0[...])
    }
  }

  private static func environment(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }

  /// The arguments that run the line.
  ///
  /// - Parameter checksPipes: fails the line if a program in the middle of a pipe fails. `pipefail` would also fail it
  ///   for a `grep` without a match and for a program whose reader exits early, and not every `sh` has it.
  func arguments(checkingPipes checksPipes: Bool) -> [String] {
    guard checksPipes, !outline.pipedCommands.isEmpty else { return ["sh", "-c", text] }
    var bytes = Array(text.utf8)
    let additions = outline.pipedCommands.flatMap { range in
      let command = String(decoding: bytes[range], as: UTF8.self)
      let rest = String(decoding: bytes[range.upperBound...], as: UTF8.self)
      let allowed = Self.allowedStatuses(of: command, followedBy: rest)
      let name = command.firstMatch(of: /[\w.\/-]+(?=[\s)]|$)/)?.output ?? "a program"
      return [
        (range.lowerBound, " { "), (range.upperBound, " || etch_check $? '\(name)' '\(allowed)'; } "),
      ]
    }
    for (index, text) in additions.sorted(by: { $0.0 > $1.0 }) { bytes.insert(contentsOf: text.utf8, at: index) }
    // Each command of a pipe runs in a subshell, which can reach the line's own shell only by a signal.
    // Status 141 means SIGPIPE.
    let check = """
      trap 'exit 1' USR1; etch_check() { case " 141 $3 " in *" $1 "*) ;; \
      *) echo "$2 failed with status $1 inside a pipeline; to ignore the failure, write (PROGRAM || true)" >&2; \
      kill -USR1 $$;; esac; };
      """
    return ["sh", "-c", check + String(decoding: bytes, as: UTF8.self)]
  }

  /// The exit statuses, separated by spaces, that don't count as a failure of a command in a pipeline.
  private static func allowedStatuses(of command: String, followedBy rest: String) -> String {
    // A closed pipe makes Python exit with 1 or 120, curl with 23, and xargs with 123 or 125.
    let readerExitsEarly = rest.contains(/^[^;&]*\|\s*(head\b|grep -\w*[qm])/)
    if readerExitsEarly { return "1 23 120 123 125" }
    // These programs exit with 1 for "no match" or "false", which xargs turns into 123.
    let isPredicate = command.contains(
      /(^|[\s(\/])(\w*grep|rg|ag|ack|diff|cmp|test|\[|expr|which|command -v|jq -\w*e\w*)\s|^\s*"?\$/)
    return isPredicate ? "1 123" : ""
  }
}

extension Invocation {
  /// Runs a line in the system shell, which takes over the terminal meanwhile.
  ///
  /// - Parameter arguments: available to the line as `$1` and so on.
  /// - Returns: the exit status.
  package func runInSystemShell(_ line: String, _ arguments: String...) async throws(ShellError) -> Int32 {
    console.flush()
    return try await session.run(SystemLine(line), arguments)
  }
}

extension Session {
  /// The environment variables that give programs an embedded node's client URLs. Only `etch -- PROGRAM` sets
  /// ETCDCTL_ENDPOINTS, because etcdctl rejects that together with `--endpoints`.
  package var endpointVariables: [(String, String)] {
    let urls = node.urls
    if urls.isEmpty { return [] }
    let names = ["ETCH_ENDPOINTS"] + (node.isDefaultForPrograms ? [GlobalFlags.endpoints.flag.variable] : [])
    return names.map { ($0, urls.joined(separator: ",")) }
  }

  /// - Parameter output: receives what the program prints; nil for the process's own output.
  package func run(
    _ line: SystemLine, _ arguments: [String] = [], printingOn output: Console? = nil
  ) async throws(ShellError) -> Int32 {
    let variables = try variables.forPrograms(in: line.text) + endpointVariables
    console.lendTerminal()
    defer { console.takeTerminalBack() }
    return try await ChildProcess.run(
      line.arguments(checkingPipes: settings.isStrict) + ["sh"] + arguments, adding: variables, printingOn: output,
      withErrors: false, input: programInput, endsWhenCancelled: !conventions.survivesInterrupts)
  }
}
