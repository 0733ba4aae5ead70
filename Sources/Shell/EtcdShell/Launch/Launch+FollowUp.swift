import Connections
import Platform
import ShellCore
import ShellFlags
import ShellLanguage

// The parts of the command line that keep etch running after its script: `-- PROGRAM` and `--stay`.
extension Launch {
  /// What etch does after the script has succeeded.
  enum FollowUp: Sendable, Equatable {
    case program([String])
    case prompt
    /// Serves other clients until a signal arrives.
    case serve
  }

  var runsProgram: Bool { if case .program? = followUp { true } else { false } }

  /// Removes `-- PROGRAM…` from the words, and returns the program. A `--` after a command belongs to that command.
  static func takeProgram(from words: inout [Word], _ table: CommandTable) throws(ShellError) -> [String]? {
    guard words.contains(where: { $0.text == "--" }) else { return nil }
    var position = words.startIndex
    var flags = FlagValues()
    var commandFlags: [Word] = []
    while position < words.endIndex, words[position].text != "--" {
      if words[position].looksLikeFlag {
        try table.readEarlyFlag(
          words[...], &position, GlobalFlags.program + GlobalFlags.all, into: &flags, others: &commandFlags)
      } else if isScriptPath(words[position].text) {
        position += 1
      } else {
        return nil
      }
    }
    guard position < words.endIndex else { return nil }
    let program = words[(position + 1)...]
    if program.isEmpty {
      throw .badArguments("-- must be followed by a program", remedy: "name the program, as in `etch -- go test ./...`")
    }
    if let word = program.first(where: { !$0.text.utf8.elementsEqual($0.bytes) }) {
      throw .badArguments(
        "the program's argument \(word.shown) is not valid UTF-8", remedy: "run the program from a shell script")
    }
    words.removeSubrange(position...)
    return program.map(\.text)
  }

  /// True for an environment variable that tells a client how to reach a cluster.
  static func isConnectionVariable(_ name: String) -> Bool {
    if name == LabSocket.variable || name == Connection.inheritedVariable { return true }
    guard name.hasPrefix("ETCDCTL_") else { return false }
    let currentName = V2GlobalFlags.successor(ofVariable: name)?.variable ?? name
    return GlobalFlags.connection.contains { $0.variable == currentName }
  }

  /// Sets `followUp` from `--stay` or from `program` (the words after `--`), and rejects conflicting flags.
  mutating func chooseFollowUp(_ flags: FlagValues, program: [String]?) throws(ShellError) {
    switch mode {
    case .usage, .manual, .oneShot: return
    case .prompt, .script: break
    }
    let sources = ScriptSource.all(in: flags)
    if let program {
      try Self.reject(
        GlobalFlags.remote + GlobalFlags.security, in: flags, with: "-- PROGRAM",
        cause: "the program always runs against an embedded node",
        remedy: "to run an etch command on an existing cluster, omit --")
      try Self.reject(
        Flag.list(GlobalFlags.stay), in: flags, with: "-- PROGRAM", cause: "etch exits when the program exits",
        remedy: "use --stay with --listen, and run the program from the prompt with !")
      try Self.reject(
        Flag.list(GlobalFlags.dryRun, GlobalFlags.check), in: flags, with: "-- PROGRAM",
        cause: "with this flag, the script writes no keys for the program to use",
        remedy: "to test only the script, omit `-- PROGRAM`")
      followUp = .program(program)
      embedded.needsPort = true
      // Standard input belongs to the program.
      mode = .script(sources)
    } else if flags[GlobalFlags.stay] {
      try Self.reject(
        Flag.list(GlobalFlags.dryRun, GlobalFlags.check, GlobalFlags.atomic), in: flags, with: "--stay",
        cause: "this flag would also apply to everything that you do after the script",
        remedy: "omit one of the two flags")
      try stay(after: sources)
    } else if sources.isEmpty, embedded.listens, hasNoInput {
      warnings.append(Warning("etch is exiting because it has no commands to run; add --stay to keep serving"))
    }
  }

  private mutating func stay(after sources: [ScriptSource]) throws(ShellError) {
    if isInteractive {
      if !sources.isEmpty { followUp = .prompt }
      return
    }
    guard embedded.listens else {
      throw .badArguments(
        "--stay requires a terminal or --listen",
        cause: "standard input is not a terminal, so etch cannot open a prompt",
        remedy: "add `--listen 127.0.0.1:2379` to serve other clients")
    }
    followUp = .serve
    if hasNoInput { mode = .script(sources) }  // Drops standard input as the default script.
  }

  /// True if standard input is /dev/null, as it is under `nohup` and after `&` in a shell script.
  private var hasNoInput: Bool {
    var input = stat()
    return !isInteractive && fstat(STDIN_FILENO, &input) == 0 && input.st_mode & S_IFMT == S_IFCHR
  }

  private static func reject(
    _ rejected: [Flag], in flags: FlagValues, with other: String, cause: String, remedy: String
  ) throws(ShellError) {
    guard let flag = rejected.first(where: flags.isGiven) else { return }
    throw .badArguments("--\(flag.name) and \(other) cannot be combined", cause: cause, remedy: remedy)
  }

  /// The socket through which `lab` commands control the embedded cluster of the parent etch process. Nil if there is
  /// none, or if the user has selected endpoints other than that cluster's, which ETCH_ENDPOINTS lists.
  func inheritedLabSocket(_ environment: [String: String]) -> String? {
    guard let path = environment[LabSocket.variable] else { return nil }
    let labEndpoints = Connection.endpoints(in: environment["ETCH_ENDPOINTS"] ?? "")
    let usesLab =
      !connection.endpoints.isEmpty && connection.sshDestination == nil
      && connection.endpoints.allSatisfy { labEndpoints.contains($0) || labEndpoints.contains("http://\($0)") }
    return (usesLab || !connection.specifiesCluster) ? path : nil
  }
}
