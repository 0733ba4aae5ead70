import EtcdAPI
import Platform
import ShellInput
import ShellLanguage

extension Invocation {
  /// Runs this `lab` command in the etch process that owns the cluster.
  func run(throughLabSocket path: String) async throws(ShellError) {
    guard let socket = UnixSocket.connected(to: path) else {
      let reason = SystemCalls.errorText()
      throw ShellError(
        "cannot connect to the lab socket \(path)", cause: reason,
        remedy: "run lab commands while `etch --nodes N -- PROGRAM` is running, as the same user",
        status: ExitStatus.badConnection)
    }
    defer { close(socket) }
    let name = command.name.split(separator: " ").map(String.init)
    let request = LabRequest(
      words: name + ["-w", format.rawValue, "--"] + words.map(\.text),
      timeout: CommandTimeout.current ?? session.connection.commandTimeout, isTerminal: console.isTerminal,
      isColored: console.isColored)
    guard let response = await Self.response(to: request, from: socket) else {
      throw ShellError(
        "the embedded cluster did not respond, so \(command.name) may or may not have taken effect",
        status: ExitStatus.badConnection)
    }
    console.writeRaw(response.output)
    if let failure = response.failure {
      throw ShellError(
        failure.message, cause: failure.cause, remedy: failure.remedy,
        status: failure.status)
    }
  }

  private static func response(to request: LabRequest, from socket: Int32) async -> LabResponse? {
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        startThread {
          request.send(to: socket)
          continuation.resume(returning: LabResponse.receive(from: socket))
        }
      }
    } onCancel: {
      shutdown(socket, Int32(SHUT_RD))  // Ends the thread's blocking read.
    }
  }
}

extension Session {
  /// True if this process runs under `etch -- PROGRAM`, and the parent has a single node instead of a cluster.
  var parentHasSingleNode: Bool { usesNodeOfParent && environmentVariable(LabSocket.variable) == nil }
}
