import ShellLanguage
import ShellTerminal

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
  /// The addresses of an embedded node that listens, for programs. etcdctl would refuse its own variable beside the flag.
  package var endpointVariables: [(String, String)] {
    let urls = node.urls
    return urls.isEmpty ? [] : [("ETCH_ENDPOINTS", urls.joined(separator: ","))]
  }

  /// - Parameter output: receives what the program prints; nil for the process's own output.
  package func runInSystemShell(
    _ line: String, _ arguments: [String], printingOn output: Console? = nil
  ) async throws(ShellError) -> Int32 {
    let variables = try variables.forPrograms(in: line) + endpointVariables
    console.lendTerminal()
    defer { console.takeTerminalBack() }
    return try await ChildProcess.run(
      ["sh", "-c", line, "sh"] + arguments, adding: variables, printingOn: output, withErrors: false,
      input: programInput,
      endsWhenCancelled: !conventions.survivesInterrupts)
  }
}
