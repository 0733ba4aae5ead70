import ShellLanguage
import ShellSyntax

extension Session {
  /// Runs the command on etch's command line, commits its writes if it is atomic, and returns the exit status.
  package func runSingleCommand(_ words: [Word], showing show: HeldWrites.ShowDifferences) async -> Int32 {
    holdWritesBack()
    var status = ExitStatus.success
    do {
      try await run(Statement(words: words))
    } catch let request as ExitRequest {
      status = request.status ?? status
    } catch let failure as ExitAfterReport {
      status = failure.status
    } catch {
      status = table.status(ofFailure: report(error), in: words)
    }
    return await HeldWrites(session: self).settle(after: status, show)
  }

  /// Prints an error that belongs to no line of a script, and returns its exit status.
  package func report(_ error: any Error) -> Int32 {
    let error = ShellError(any: error)
    console.writeErrorLine("Error: \(describe(error))")
    return error.status
  }
}

extension CommandTable {
  /// The exit status of a failed single command. `health` reserves 1 and 2 for its verdicts, so its errors become 3.
  package func status(ofFailure status: Int32, in words: [Word]) -> Int32 {
    let looksLikeVerdict = words.first?.text == "health" && program == .etch && (1...2).contains(status)
    return looksLikeVerdict ? 3 : status
  }
}
