import ShellFlags
import ShellLanguage
import ShellTerminal

/// Takes a command's output, for `let`, `$(…)`, `| put` and `| each`.
struct Capture {
  let command: CommandTable.Parsed
  let session: Session
  /// The position for errors.
  let place: Word?

  /// Returns the output with the evidence that it is secret. Nil if a dry run has skipped a step of the command.
  ///
  /// - Parameters:
  ///   - subject: names the output in the error for one that is too large.
  ///   - isExact: true if a program's unfinished last line gets no newline.
  ///   - run: runs the command, with its output on the console that it is given.
  func output(
    as subject: String, isExact: Bool = false, ifTooLarge remedy: String?, _ run: (Console) async throws -> Void
  )
    async throws -> (result: KeptResult, trace: ValueTrace)?
  {
    let result = KeptResult(errors: session.console, isExact: isExact)
    let output = Console(sink: result, to: .redirection())
    let skippedCountBefore = session.script.skippedSteps.count
    let trace = ValueTrace(passesThroughProgram: runsPrograms)
    do {
      try await trace.collect(from: command, session.variables) { try await run(output) }
    } catch  where result.isFull {
      // Ignore this failure: the command was stopped at the size limit, which is reported below.
    }
    output.flush()
    if result.isFull {
      throw ShellError(
        "\(subject) is larger than \(KeptResult.limit)", remedy: remedy, status: ExitStatus.invalidInput, at: place)
    }
    return session.script.skippedSteps.count == skippedCountBefore ? (result, trace) : nil
  }

  /// The output as a variable's value. As in Bash, a command whose "no" is wanted has a value too.
  ///
  /// - Parameter isForShell: true if a program's or etcdctl's output loses all its final newlines, as in Bash's `$(…)`.
  func value(as subject: String, isForShell: Bool = false, wantsNo: Bool, _ run: (Console) async throws -> Void)
    async throws -> (value: InsertedValue, no: ShellError?)?
  {
    var no: ShellError?
    let captured = try await output(as: subject, ifTooLarge: "filter the output, or write it to a file with `> FILE`") {
      do {
        try await run($0)
      } catch {
        no = wantsNo ? command.no(in: error) : nil
        if no == nil { throw error }
      }
    }
    guard let (result, trace) = captured else { return nil }
    var bytes = command.context.isForEtcdctl ? result.output : result.value
    // `get --keys-only` prints an empty line after each name.
    let isListing = command.command.listsItems?(command.flags) == true && command.redirection == nil
    if isListing || (isForShell && (runsPrograms || command.context.isForEtcdctl)) {
      while bytes.last == UInt8(ascii: "\n") { bytes.removeLast() }
    }
    var value = InsertedValue(bytes, trace: trace.result(bytes))
    if let source = command.words.last, source.bytes == bytes { value.takeFacts(from: source) }
    let newline = UInt8(ascii: "\n")
    if (isForShell && bytes.last == newline) || bytes.trimmed.contains(newline), value.flaw == nil {
      value.flaw = .newline
    }
    let layers = command.layers
    let listings = (layers + layers.flatMap { $0.loop?.sample.layers ?? [] }).filter {
      $0.command.listsItems?($0.flags) == true
    }
    if !listings.isEmpty {
      value.flaw = listings.map(flaw).first { $0 != .listing } ?? .listing
      let isOneName = layers.allSatisfy { $0.loop == nil } && !bytes.contains(where: " \t\n".utf8.contains)
      if isOneName { value.item = ItemKind(ofDirectoryInText: bytes) }
    }
    if bytes.trimmed.elementsEqual("null".utf8), runsPrograms {
      value.flaw = .null
      value.trace = nil  // It is no secret, and the error must be able to name it.
    }
    value.revision = result.revision
    return (value, no)
  }

  private func flaw(of listing: CommandTable.Parsed) -> InsertedValue.Flaw {
    // `keys /tenants/$name` without a name lists all tenants.
    if listing.words.contains(where: { $0.endsInEmptyVariable(asPrefix: false) }) { return .lostSegment }
    let hasExclusions =
      listing.flags.isGiven(Scope.exclusions) || listing.flags.isGiven(Scope.optionalExclusions)
    return hasExclusions || listing.systemLine?.emptyName(in: session.variables) != nil ? .guardedListing : .listing
  }

  private var runsPrograms: Bool {
    command.layers.contains { $0.effects.union($0.redirection?.effects ?? []).contains(.runsPrograms) }
  }

  /// The error for a dry run that can't continue without the output of a skipped step. The dry run then has no result.
  func unknownInDryRun(_ subject: String, otherwise alternative: String? = nil) -> ShellError {
    session.script.skippedSteps.isResultUnknown = true
    let hasSkippedProgram = runsPrograms && !session.settings.writes.runsKeptPrograms
    let remedies = [hasSkippedProgram ? "pass --run-let to run the program anyway" : nil, alternative].compactMap(
      \.self)
    return ShellError(
      "the dry run cannot know \(subject), because it skipped a step",
      cause: hasSkippedProgram
        ? nil : "even with --run-let, it skips what writes a file, waits or changes more than keys",
      remedy: remedies.isEmpty ? nil : remedies.joined(separator: ", or "), status: ExitStatus.unsupported, at: place)
  }

  /// Throws unless `-v` supplies the value of a variable whose command the dry run has skipped.
  func checkIsParameter(_ name: String) throws(ShellError) {
    if session.variables.parameters.contains(name) { return }
    // In a loop, one value would stand for those of all items.
    let remedy = RunningLoop.current == nil ? "set the variable with -v \(name)=VALUE" : nil
    throw unknownInDryRun("the value of \(name)", otherwise: remedy)
  }
}

extension Invocation {
  private var capture: Capture {
    guard let inner else { preconditionFailure("\(command.name) has no command inside it") }
    return Capture(command: inner, session: session, place: words.first)
  }

  /// Runs the inner command. See ``Capture/output(as:isExact:ifTooLarge:_:)``.
  package func captureInner(as subject: String, ifTooLarge remedy: String? = nil) async throws
    -> (result: KeptResult, trace: TracedValue)?
  {
    let captured = try await capture.output(as: subject, isExact: true, ifTooLarge: remedy) {
      try await runInner(on: $0)
    }
    return captured.map { ($0, $1.result($0.value)) }
  }

  /// Runs the inner command, and stores its result in a variable.
  package func storeInner(as name: String) async throws {
    let result = try await capture.value(as: "the value for \(name)", wantsNo: context.wantsAnswer) {
      try await runInner(on: $0)
    }
    guard let (value, no) = result else { return try capture.checkIsParameter(name) }
    try session.changeVariables { try $0.keep(value, as: name) }
    if let no { throw no }
  }

  package func unknownInDryRun(_ subject: String) -> ShellError { capture.unknownInDryRun(subject) }
}
