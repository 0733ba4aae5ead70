import ShellLanguage
import ShellTerminal

// Shared by `let`, `| put` and `| each`, which take the output of their inner command.
extension Invocation {
  /// Runs the inner command, and returns its output with the evidence that it is secret. Nil if a dry run has skipped a
  /// step of it.
  ///
  /// - Parameters:
  ///   - subject: names the output in the error for one that is too large.
  ///   - isExact: true if a program's unfinished last line gets no newline.
  package func captureInner(as subject: String, isExact: Bool = false, ifTooLarge remedy: String? = nil) async throws
    -> (result: KeptResult, trace: TracedValue)?
  {
    let result = KeptResult(errors: session.console, isExact: isExact)
    let output = Console(sink: result, to: .redirection())
    let skippedCountBefore = session.script.skippedSteps.count
    let trace = ValueTrace(for: self)
    do {
      try await runInner(on: output, tracedBy: trace)
    } catch  where result.isFull {
      // Ignore this failure: the command was stopped at the size limit, which is reported below.
    }
    output.flush()
    if result.isFull {
      throw ShellError(
        "\(subject) is larger than \(KeptResult.limit)", remedy: remedy, status: ExitStatus.invalidInput,
        at: words.first)
    }
    return session.script.skippedSteps.count == skippedCountBefore ? (result, trace.result(result.value)) : nil
  }

  /// The error for a dry run that can't go on without the output of a skipped step. The dry run then has no result.
  package func unknownInDryRun(_ subject: String, otherwise alternative: String? = nil) -> ShellError {
    session.script.skippedSteps.isResultUnknown = true
    let hasSkippedProgram =
      inner?.allEffects.contains(.runsPrograms) == true && !session.settings.writes.runsKeptPrograms
    let remedies = [hasSkippedProgram ? "pass --run-let to run the program anyway" : nil, alternative].compactMap(
      \.self)
    return ShellError(
      "the dry run cannot know \(subject), because it skipped a step",
      cause: hasSkippedProgram
        ? nil : "even with --run-let, it skips what writes a file, waits or changes more than keys",
      remedy: remedies.isEmpty ? nil : remedies.joined(separator: ", or "), status: ExitStatus.unsupported,
      at: words.first)
  }
}
