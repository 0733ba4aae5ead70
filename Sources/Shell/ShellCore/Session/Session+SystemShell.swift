import ShellTerminal
import ShellLanguage

extension Invocation {
  /// Runs a line in the system's shell, which takes over the terminal meanwhile.
  ///
  /// - Parameter arguments: available to the line as `$1` and so on.
  /// - Returns: the exit status.
  package func runInSystemShell(_ line: String, _ arguments: String...) async throws(ShellError) -> Int32 {
    console.flush()
    return try await session.runInSystemShell(line, arguments)
  }
}

extension Session {
  package func runInSystemShell(_ line: String, _ arguments: [String]) async throws(ShellError) -> Int32 {
    let variables = try variables.forPrograms(in: line)
    console.lendTerminal()
    defer { console.takeTerminalBack() }
    return try await ChildProcess.run(
      ["sh", "-c", line, "sh"] + arguments, adding: variables, input: programInput,
      endsWhenCancelled: !conventions.survivesInterrupts)
  }
}
