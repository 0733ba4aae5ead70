import ShellLanguage
import ShellSyntax
import ShellTerminal
import SystemShell

extension SystemLine {
  static let runsInBash = ChildProcess.isInstalled("bash")

  /// The program and arguments that run a text in the system shell. With `-p`, Bash ignores BASH_ENV and SHELLOPTS.
  static func shell(running text: String) -> [String] {
    runsInBash ? ["bash", "--norc", "-p", "-c", text, "bash"] : ["sh", "-c", text, "sh"]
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
  /// The owner for the session's child processes. They count as running under a lock while the script holds any.
  package var programOwner: ChildProcess.Owner { programOwner { false } }

  /// - Parameter holdsOwnLock: tells whether the command that runs the program still holds a lock for it.
  package func programOwner(holdsOwnLock: @escaping @Sendable () -> Bool) -> ChildProcess.Owner {
    var owner = ChildProcess.Owner(console: console, warn: warnAtOnce) { [jobs] in
      holdsOwnLock() || !jobs.holders.isEmpty
    }
    owner.guardsPrograms = program == .etch
    return owner
  }

  /// Runs a line in the system shell, printing on `output` if there is one, and returns its exit status.
  package func run(
    _ line: SystemLine, _ arguments: [String] = [], printingOn output: Console? = nil, isCondition: Bool = false
  ) async throws(ShellError) -> Int32 {
    // Each line gets a new shell, so in a script etch itself must track `PROGRAM &` for a later `wait`.
    if conventions.stopsOnJobFailure, output == nil, line.isWait || line.outline.isBackground {
      if line.isWait { try await jobs.backgroundPrograms.wait() } else { try startInBackground(line) }
      return ExitStatus.success
    }
    let variables = try programVariables(for: line)
    let check = PipelineCheck(
      line, inBash: SystemLine.runsInBash, isStored: output?.result != nil, isCondition: isCondition)
    defer { check?.removeFiles() }
    console.lendTerminal()
    defer { console.takeTerminalBack() }
    var input = programInput
    // A typed `$(cat)` reads what the person types, as in Bash.
    if case .own = input, isTypedAtPrompt, output?.result != nil, console.isTerminal { input = .terminal }
    let child = try ChildProcess.start(
      SystemLine.shell(running: check?.text ?? line.text) + arguments, adding: variables, for: programOwner,
      printingOn: output, withErrors: false, input: input)
    // At the prompt, the terminal sends Ctrl-C to the program, which decides what it means.
    let status = conventions.survivesInterrupts ? await child.wait() : await child.waitOrStop()
    if status == ExitStatus.success { try check?.refuseEmptyMatch(in: output) }
    return status
  }

  private func startInBackground(_ line: SystemLine) throws(ShellError) {
    let variables = try programVariables(for: line)
    let check = PipelineCheck(line, inBash: SystemLine.runsInBash, isStored: false, isJob: true)
    // The wrapping shell waits for the program in order to report its status. It ignores Ctrl-C, because etch stops it,
    // and closes its own output, so that only the program can keep etch's output open.
    let text = "trap '' INT; \(check?.text ?? line.text)\nexec >/dev/null 2>&1; wait $!"
    let child = try ChildProcess.start(
      SystemLine.shell(running: text), adding: variables, for: programOwner, input: .nothing)
    // Messages show only the program's name, because the arguments may contain a password.
    let name = line.commands.compactMap(\.call.first).first?.text ?? "sh"
    let place = script[\.place].map { " (\($0.name):\($0.line))" } ?? ""
    jobs.backgroundPrograms.add(.init(process: child, name: name + place, check: check, warn: warnAfterwards))
  }
}

extension PipelineCheck {
  /// Throws if the output is stored, and is empty after a predicate has found nothing.
  func refuseEmptyMatch(in output: Console?) throws(ShellError) {
    guard let output, let result = output.result, ItemList.current == nil,  // A list for `each` may be empty.
      let name = predicateWithoutMatch
    else { return }
    output.flush()
    guard result.value.isEmpty else { return }
    throw ShellError(
      "the pipeline's output is empty, because \(name) exited with status 1",
      remedy: "to accept an empty result, write (PROGRAM || true)"
    ).asNo
  }
}

extension Session {
  /// The remedy for a `!` line that has failed because only etch has one of its commands; nil for any other failure.
  package func remedy(forMissingProgramIn line: SystemLine) -> String? {
    let names = line.commands.compactMap { $0.nestedCalls.last?.first?.programName }
    let name = names.first { table.beginsCommand($0) && !variables.findsProgramOrBuiltin($0) }
    return name.map { "the system shell cannot run etch's `\($0)`; \(Consumer.advice(for: $0))" }
  }
}
