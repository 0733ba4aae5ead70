import Platform
import ShellLanguage
import ShellTerminal

extension Invocation {
  /// Runs an external program, sends its output where the command's output goes, and returns its exit status.
  /// The `owner` defaults to ``Session/programOwner``.
  package func run(
    _ program: [String], adding variables: [(String, String)], policy: ChildProcess.StopPolicy = .standard,
    for owner: ChildProcess.Owner? = nil
  ) async throws(ShellError) -> Int32 {
    console.flush()
    if session.mode == .oneShot { Termination.watch(SIGINT) }
    let jobConsole = isBackground && session.conventions.collectsJobOutput ? console : nil
    return try await ChildProcess.start(
      program, adding: session.endpointVariables + variables, for: owner ?? session.programOwner,
      printingOn: divertedOutput ?? jobConsole, withErrors: divertedOutput == nil, input: session.programInput,
      policy: policy
    ).waitOrStop()
  }
}
