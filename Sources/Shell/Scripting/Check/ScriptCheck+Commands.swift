import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax
import ShellTerminal

// Checks the commands of one line.
extension ScriptCheck {
  /// What surrounds a command.
  struct Place {
    let reader: ScriptReader
    /// True for a line such as `etcdctl put a b`, whose keys `cd` doesn't affect.
    let isPasted: Bool
    /// True if `let`, `put` or `each` takes the output.
    var isCaptured = false
    /// True if the script may continue although the command fails or never runs, as after `assert --fails` or `repeat 0`.
    var mayFail = false
  }

  /// An error that no placeholder has caused, even if it is at a word that has one.
  struct CertainError: Error { let error: any Error }

  /// Throws the line's first mistake, unless a placeholder may be its cause.
  func check(_ line: Line, with placeholders: Placeholders, at place: Place) async throws {
    if isAutomatic, let mistake = line.mistake { throw mistake }
    do {
      // `--check` examines even a refused command, so that it consumes its input lines and they aren't taken for commands.
      try await check(try line.command.get(), of: line, with: placeholders, at: place)
    } catch let error as ShellError where line.mistake == nil && placeholders.mayCause(error) {
      forecast.isLost = true
    } catch {
      throw line.mistake ?? error
    }
    if let mistake = line.mistake { throw mistake }
  }

  private func check(_ parsed: CommandTable.Parsed, of line: Line, with placeholders: Placeholders, at place: Place)
    async throws
  {
    var parsed = parsed
    defer { record(parsed, with: placeholders, isPasted: place.isPasted) }
    if let pending = parsed.pending.take() {
      for substitution in pending.needed { try await check(substitution, at: place) }
      guard pending.isPlaceholderValid else { return forecast.isLost = true }
    }
    try Guards(of: session).checkForm(of: parsed, isCaptured: place.isCaptured)
    guard parsed.command.syntax != .quotation, var inner = parsed.inner else {
      return try await checkInnermost(parsed, of: line, with: placeholders, at: place)
    }
    if parsed.storesPipeline { try checkArguments(of: parsed, hasPlaceholders: !placeholders.isEmpty, at: place) }
    var innerPlace = place
    let syntax = parsed.command.syntax
    if syntax == .assignment || syntax == .loop || parsed.storesPipeline { innerPlace.isCaptured = true }
    if syntax == .comparisons || (syntax == .wrapper && parsed.command.name != "time") { innerPlace.mayFail = true }
    inner.context.syntax = parsed.context.syntax
    // The file that a wrapper reads is the input of its command.
    if let input = parsed.redirection?.input { inner.redirection = Redirection(input: input) }
    try await check(inner, of: line, with: placeholders, at: innerPlace)

    guard let loop = parsed.loop else { return }
    let earlier = session.variables
    session.changeVariables { $0.bind(loop.name, to: .placeholder) }
    forecast.loopDepth += 1
    defer {
      session.changeVariables { $0.restore(loop.name, from: earlier) }
      forecast.loopDepth -= 1
    }
    let body = session.line(of: loop)
    try await check(body, with: Placeholders(in: body, session.variables), at: place)
  }

  private func check(_ substitution: PendingWords.Substitution, at outer: Place) async throws {
    var runbook = Runbook(in: session, for: outer.reader)
    runbook.connected = nil
    try await runbook.check(substitution)
    var place = Place(reader: outer.reader, isPasted: substitution.kind.pasted != nil)
    place.isCaptured = true
    place.mayFail = outer.mayFail
    try await check(substitution.line, with: Placeholders(in: substitution.line, session.variables), at: place)
  }

  private func checkInnermost(
    _ parsed: CommandTable.Parsed, of line: Line, with placeholders: Placeholders, at place: Place
  )
    async throws
  {
    let hasPlaceholders = !placeholders.isEmpty
    // A file can't be checked if an earlier line may create it, its name may have a placeholder, or it may be a pipe.
    let isFileUnknown = parsed.filesToRead.contains {
      hasPlaceholders || mayHaveWritten($0.text) || $0.text.hasPrefix("/dev/")
    }
    if parsed.effects.contains([.runsLines, .readsFiles]) {
      return try await follow(
        sourcing: parsed.words[0], isNameKnown: !placeholders.contains(parsed.words[0]), at: place)
    }
    if hasPlaceholders, parsed.hasComparisons, !(isAutomatic && place.mayFail) {
      do { try invocation(of: parsed).checkOptions() } catch { throw CertainError(error: error) }
    }
    if !isAutomatic, !isFileUnknown, canRehearse(parsed) {
      return try await rehearse(parsed, isCaptured: place.isCaptured, hasData: !line.statement.hasGluedComment)
    }
    try checkArguments(of: parsed, hasPlaceholders: hasPlaceholders, at: place)
    if isAutomatic { return try await predict(parsed, hasPlaceholders: hasPlaceholders, at: place) }
    guard parsed.effects.contains(.readsInput), parsed.redirection?.input == nil,
      let data = try? await session.input.data(), data.scriptName != nil
    else { return }
    while try await data.nextLine(prompt: "") != nil {}  // The rest of the script is the command's data.
  }

  private func checkArguments(of parsed: CommandTable.Parsed, hasPlaceholders: Bool, at place: Place) throws {
    let invocation = invocation(of: parsed)
    if isAutomatic {
      if place.mayFail { return }
      if hasPlaceholders { return }
      if parsed.hasComparisons { return try invocation.checkOptions() }
    } else {
      try invocation.checkFormat()
    }
    let isAtTopLevel = !isAutomatic || forecast.isAtTopLevel
    if isAtTopLevel || place.isPasted { try invocation.checkOptions() }
    guard isAtTopLevel, parsed.effects.writes || parsed.selectsForWrite else { return }
    try Guards(of: session).checkKeys(of: parsed, mayWrite: true)
  }

  func invocation(of parsed: CommandTable.Parsed) -> Invocation {
    Invocation(parsed, session: session, viewpoint: Viewpoint(), console: session.console, etcd: etcd)
  }

  // MARK: Sourced files

  private func follow(sourcing file: Word, isNameKnown: Bool, at place: Place) async throws {
    let mayChange = mayHaveWritten(file.text) || mayHaveWritten(session.path(sourcing: file))
    // `--check` reads even a file that may change. The automatic check can't know what such a file defines.
    guard isNameKnown, !isAutomatic || !(mayChange || place.mayFail || session.isSpecialFile(sourcing: file)) else {
      return forecast.isLost = true
    }
    // A recursion through `each` ends when there are no more items.
    if forecast.loopDepth > 0, openFiles.contains(resolvedPath(session.path(sourcing: file))) { return }
    let reader: ScriptReader
    do {
      reader = try session.reader(sourcing: file)
    } catch {
      guard mayChange || (isAutomatic && forecast.mayHaveNewFiles) else { throw error }
      return forecast.isLost = true
    }
    await reader.lookForClientLines(session.table)
    await walk(reader)
  }
}

extension CommandTable.Parsed {
  /// The options of these commands judge only what was typed. Others may depend on a value or on the directory.
  fileprivate var hasComparisons: Bool { [.comparisons, .requests].contains(command.syntax) }
}
