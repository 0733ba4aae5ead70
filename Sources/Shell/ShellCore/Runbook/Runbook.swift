import ShellInput
import ShellLanguage
import ShellSyntax

/// Checks lines that were pasted from a shell script, such as `etcdctl put /a 1`, and reports differences from Bash.
package struct Runbook: Sendable {
  private(set) var session: Session
  /// The session with whose cluster and user the lines must agree; nil if the connection is not known yet.
  package var connected: Session?
  /// The script that the lines come from; nil at the prompt.
  let script: ScriptReader?
  /// True once a line that runs etcdctl or etch has been read.
  var hasClientLines = false
  /// A note that a line means something else in Bash. It is shown only once ``hasClientLines`` is true.
  var pendingNote: Warning?
  /// The same for a line that changes keys, which is an error.
  var pendingRefusal: ShellError?
  var hasShownNote = false
  /// True after a line such as `user add NAME`, which people follow with the password.
  package var mayPrecedePassword = false

  /// The commands that act on the members named by --endpoints, unless they have --cluster.
  private static let memberCommands = [
    "defrag", "snapshot save", "endpoint health", "endpoint status", "endpoint hashkv",
  ]

  package init(in session: Session, for script: ScriptReader? = nil) {
    self.session = session
    self.script = script
    connected = session
  }

  /// A copy for checking the next lines in another session.
  package func continued(in other: Session) -> Runbook {
    var runbook = self
    runbook.session = other
    return runbook
  }

  /// Throws if the line must not run. For an `export` line, also records its variables.
  ///
  /// - Parameter line: the command that would run, after any translation.
  package func check(_ line: Line, of kind: LineKind) async throws {
    do {
      switch kind {
      case .own: break
      case .client(let pasted): try await check(pasted, as: line)
      case .export(let words): try await export(words)
      case .prefixed(let words, _): try await check(prefix: words)
      case .compound:
        throw BashAgreement.Difference(syntax: "etcdctl or etch after another command", word: line.statement.words[0])
      }
    } catch let difference as BashAgreement.Difference {
      throw line.masked(refusal(of: line, kind, for: difference), in: session)
    }
  }

  /// Checks the line in a `$(…)`, to which the variables from `export` apply too.
  package func check(_ substitution: PendingWords.Substitution) async throws {
    guard var pasted = substitution.kind.pasted else { return }
    try refuseOutputVariables(in: session.script.exported)
    pasted.environment.merge(session.script.exported) { own, _ in own }
    try await check(substitution.line, of: .client(pasted))
  }

  /// Checks the variables before one of etch's own commands.
  private func check(prefix words: [Word]) async throws {
    for word in words { try BashAgreement.checkIsOneWord(word) }
    let environment = Dictionary(words.compactMap(\.assignment)) { $1 }
    try refuseOutputVariables(in: environment)
    guard let connected else { return }
    try await PastedConnection(environment: environment, flags: [], in: connected, exported: [:], expand: expanded)?
      .verify(needsSameEndpoints: false)
  }

  private func refuseOutputVariables(in environment: [String: Word]) throws(ShellError) {
    for name in PastedCommand.outputVariables {
      guard let word = environment[name] else { continue }
      throw .badArguments("\(name) would not apply to this command", remedy: "give it the flag instead", at: word)
    }
  }

  private func check(_ pasted: PastedCommand, as line: Line) async throws {
    let layers = (try? line.command.get().layers) ?? []
    try refuseSecondClient(in: layers)
    if let flag = pasted.launchFlag {
      throw ShellError(
        "the command was not run, because --\(flag.name) applies only when etch starts",
        remedy: "run the command outside etch, or put ! before it")
    }
    for word in pasted.removedWords { try BashAgreement.checkIsOneWord(word) }
    try agreement.check(line)
    let requested = try PastedConnection(
      environment: pasted.environment, flags: pasted.connectionFlags, in: connected ?? session,
      exported: session.script.exported, expand: expanded)
    if let requested, connected != nil {
      let needsSameEndpoints =
        layers.contains { Self.memberCommands.contains($0.command.name) }
        && !line.statement.words.contains { $0.text == "--cluster" }
      try await requested.verify(needsSameEndpoints: needsSameEndpoints)
    }
    if pasted.isRangeImplied, let keys = layers.first?.words, keys.count == 2, !keys[1].bytes.isEmpty {
      let message = Warning.impliedRange(from: Quoting.quoted(keys[0].bytes), to: Quoting.quoted(keys[1].bytes))
      session.note(Warning(message, at: keys[1], repetition: .once))
    }
  }

  /// Records exported variables. They don't change the connection, but later pasted lines are checked against them.
  private func export(_ words: [Word]) async throws {
    // Record the variables before the checks, because `--keep-going` continues after a refused line.
    for word in words {
      guard let (name, typed) = word.assignment else { continue }
      let value = typed.expansions.isEmpty ? expanded(typed) : value(assignedBy: word)
      session.script.exported[name] = value ?? typed
      session.changeVariables { $0.export(value?.bytes, as: name) }
    }
    for word in words {
      try BashAgreement.checkIsOneWord(word)
      if word.assignment == nil, !Word.isVariableName(word.bytes) {
        throw BashAgreement.Difference(syntax: "this argument of `export`", word: word)
      }
    }
    guard let connected else { return }
    do {
      try await PastedConnection(
        environment: session.script.exported, flags: [], in: connected, exported: session.script.exported,
        expand: expanded
      )?
      .verify(needsSameEndpoints: false)
    } catch  where !session.isTypedAtPrompt {
      throw ShellError.badArguments(
        "`export` does not change the connection, so etch would still use \(connected.node.name)",
        remedy: "set the variables before you start etch, or use `connect ENDPOINTS`", at: words[0])
    }
  }

  /// Throws if the pasted line also pipes to or runs another etcdctl or etch, which might use a different cluster.
  package func refuseSecondClient(in layers: [CommandTable.Parsed]) throws(ShellError) {
    guard layers.flatMap(\.externalPrograms).contains(where: { $0.callsClient(session.table) }) else {
      return
    }
    throw ShellError(
      "the line was not run, because it runs etcdctl or etch more than once",
      cause: "only the first would use \(session.node.name); the others may connect to a different cluster",
      remedy: """
        use a single command, such as `del --prefix PREFIX` or `edit KEY`; or put ! before the line to run all of it \
        in the system shell, without this session's connection
        """)
  }

  /// Runs a pasted command as a shell script would: without a current directory.
  package func runAtTopLevel(_ body: () async throws -> Void) async throws {
    let directory = session.viewpoint.directory
    session.viewpoint.directory = []
    defer { if session.viewpoint.directory.isEmpty { session.viewpoint.directory = directory } }
    try await body()
  }

  var agreement: BashAgreement { BashAgreement(variables: session.variables) }

  /// The error for a difference from Bash. If the line also has its own error, that is the more exact message.
  private func refusal(of line: Line, _ kind: LineKind, for difference: BashAgreement.Difference) -> ShellError {
    var error = ShellError.badArguments("etch cannot run this line as Bash would", at: difference.word)
    switch (kind, line.mistake, line.command) {
    case (.client, let mistake?, _): error = mistake
    case (.client, nil, _) where difference.mayHideFlags:
      error = ShellError(
        "the command was not run, because it uses backticks or takes flags from a variable", at: difference.word)
    // The difference describes a separator.
    case (.client, _, _) where line.problem?.isAboutSeparator(difference.word) == true: break
    case (.client, _, .failure(let parseError)), (.compound, _, .failure(let parseError)): error = parseError
    default: break
    }
    error.cause = "in a line for Bash, etch does not support \(difference.syntax)"
    if let remedy = difference.remedy {
      error.remedy = remedy
      return error
    }
    let hasCorrection = kind.pasted != nil && line.mistake != nil && error.remedy != nil
    return hasCorrection ? error : error.advising(generalRemedy)
  }

  /// The remedy for any shell syntax that etch lacks. It never suggests running a script file with Bash, which would
  /// drop `-v` and `--atomic`, and apply `rm` to local files.
  var generalRemedy: String {
    let isScriptFile = ![nil, "-c"].contains(session.input.scriptName)
    if isScriptFile { return "see `help lines for etcdctl`" }
    return """
      put literal text in single quotes; or put ! before the line to run it in the system shell, without this \
      session's connection
      """
  }

  /// Nil if the value needs a `$(…)`, which etch doesn't run for a setting that it only compares or ignores.
  private func value(assignedBy word: Word) -> Word? {
    guard let parsed = try? session.line(Statement(words: [word])).validCommand(), parsed.pending == nil else {
      return nil
    }
    return parsed.words.last
  }

  /// Expands the word's variables. Returns nil if one is set neither in the session nor in etch's environment.
  private func expanded(_ word: Word) -> Word? {
    var insertions: [Word.Insertion] = []
    for (name, place) in word.references {
      let exported = session.script.exported[name].map { InsertedValue($0.bytes) }
      guard let value = exported ?? session.variables.value(of: name) else { return nil }
      insertions.append(.init(value, of: name, at: place))
    }
    var word = word
    try? word.insert(insertions)
    return word
  }
}

extension ShellError {
  /// The error with `remedy` in place of all its advice.
  func advising(_ remedy: String) -> ShellError {
    var error = self
    error.usage = nil
    error.commands = []
    error.remedy = remedy
    return error
  }
}
