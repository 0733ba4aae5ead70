import EtcdServer

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

/// Runs lines on a store with three keys, and returns the output followed by the notes and the error.
func feedback(on lines: String, isTerminal: Bool = true, program: ProgramName = .etch) async throws -> String {
  let etcd = try EtcdNode.boot()
  try await CapturedSession(etcd).run("put /app/a 1\nput /app/b 2\nput rel/dir/c 3")
  let captured = CapturedSession(etcd, isTerminal: isTerminal, program: program)
  var failure = ""
  do {
    try await captured.run(lines)
  } catch {
    failure = captured.session.describe(ShellError(any: error)) + "\n"
  }
  captured.session.console.flush()
  await captured.session.end()
  return captured.sink.output + captured.sink.errors + failure
}
