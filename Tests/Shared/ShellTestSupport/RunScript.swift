import EtcdAPI
import EtcdServer
import Recovery

@testable import ShellCore
@testable import ShellInput

typealias ScriptOutcome = (status: Int32, output: String, errors: String)

/// Runs a script in a session of its own, by default on a new node.
func runScript(_ text: String, on etcd: (any Etcd)? = nil, keepsGoing: Bool = false) async throws -> ScriptOutcome {
  try await runScript(Array(text.utf8), named: "script", on: etcd, keepsGoing: keepsGoing)
}

/// The same for bytes that need not be text.
func runScript(
  _ bytes: [UInt8], named name: String, on etcd: (any Etcd)? = nil, keepsGoing: Bool = false
) async throws -> ScriptOutcome {
  let captured = CapturedSession(try etcd ?? EtcdNode.boot())
  captured.session.change { $0.keepsGoing = keepsGoing }
  let status = await captured.run(ScriptReader(name: name, text: bytes))
  return (status, captured.sink.output, captured.sink.errors)
}
