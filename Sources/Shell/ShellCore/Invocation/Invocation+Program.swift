import Platform
import ShellLanguage
import ShellTerminal

extension Invocation {
  /// Runs a program that the line names, whose output is the command's.
  ///
  /// - Parameter owner: nil for the session's.
  package func run(
    _ program: [String], adding variables: [(String, String)], policy: ChildProcess.StopPolicy = .standard,
    for owner: ChildProcess.Owner? = nil
  ) async throws(ShellError) -> Int32 {
    console.flush()
    if session.mode == .oneShot { Termination.watch(SIGINT) }
    return try await ChildProcess.start(
      program, adding: session.endpointVariables + variables, for: owner ?? session.programOwner,
      printingOn: divertedOutput ?? (isBackground && session.conventions.collectsJobOutput ? console : nil),
      withErrors: divertedOutput == nil, input: session.programInput, policy: policy
    ).waitOrStop()
  }
}
