import EtcdAPI
import Platform
import ShellLanguage
import ShellTerminal

/// Lets the program of `etch --nodes N -- PROGRAM` run `lab` commands on the embedded cluster.
///
/// The socket is in a directory that only this user can enter, and accepts no other commands.
package struct LabSocket: Sendable {
  /// The environment variable that contains the socket's path.
  package static let variable = "ETCH_LAB_SOCKET"

  package let path: String
  private let directory: String
  private let session: Session

  /// - Parameter session: runs the commands.
  package init(serving session: Session) throws(ShellError) {
    guard let directory = UnixSocket.makePrivateDirectory(prefix: "etch-lab") else { throw Self.creationFailure() }
    self.directory = directory
    self.session = session
    path = "\(directory)/socket"
    guard let listener = UnixSocket.listening(at: path) else {
      defer { remove() }
      throw Self.creationFailure()
    }
    startThread { [self] in acceptConnections(from: listener) }
  }

  /// Makes the socket unreachable. Its thread ends with the process.
  package func remove() {
    unlink(path)
    rmdir(directory)
  }

  private static func creationFailure() -> ShellError {
    let reason = SystemCalls.errorText()
    return ShellError(
      "cannot create the socket for `etch lab` in \(UnixSocket.temporaryDirectory)", cause: reason,
      remedy: "set TMPDIR to a writable directory", status: ExitStatus.io)
  }

  private func acceptConnections(from listener: Int32) {
    while true {
      let connection = accept(listener, nil, nil)
      if connection >= 0 {
        startThread { serve(connection) }
      } else {
        // The cluster's clients may be using all file descriptors for a moment.
        usleep(10_000)
      }
    }
  }

  private func serve(_ connection: Int32) {
    guard let request = LabRequest.receive(from: connection) else {
      close(connection)
      return
    }
    Task {
      let response = await respond(to: request)
      startThread {
        response.send(to: connection)
        close(connection)
      }
    }
  }

  private func respond(to request: LabRequest) async -> LabResponse {
    let output = CollectedText()
    let console = Console(sink: output, isTerminal: request.isTerminal, isColored: request.isColored)
    var failure: LabResponse.Failure?
    do {
      let parsed = try session.table.parse(request.words.map { Word($0) })
      guard parsed.command.place == .lab else { throw ShellError("the lab socket accepts only lab commands") }
      try await CommandTimeout.$current.withValue(request.timeout) { try await session.run(parsed, on: console) }
    } catch {
      let error = ShellError(any: error)
      failure = LabResponse.Failure(
        message: error.message, plainMessage: error.plainMessage, cause: error.cause, remedy: error.remedyWithCommands,
        status: error.status)
    }
    console.flush()
    return LabResponse(output: output.all, failure: failure)
  }
}
