import Connections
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

  private let socket: PrivateSocket

  /// - Parameter session: runs the commands.
  package init(serving session: Session) throws(ShellError) {
    socket = try PrivateSocket(for: "`etch lab`") { Self.serve($0, in: session) }
  }

  package var path: String { socket.path }

  package func remove() { socket.remove() }

  private static func serve(_ connection: Int32, in session: Session) {
    guard let request = LabRequest.receive(from: connection) else {
      close(connection)
      return
    }
    Task {
      let response = await respond(to: request, in: session)
      startThread {
        response.send(to: connection)
        close(connection)
      }
    }
  }

  private static func respond(to request: LabRequest, in session: Session) async -> LabResponse {
    let output = CollectedText()
    let console = Console(sink: output, to: request.isTerminal ? .terminal(isColored: request.isColored) : .stream)
    var failure: LabResponse.Failure?
    do {
      let parsed = try session.table.parse(request.words.map { Word($0) })
      guard parsed.command.place == .lab else { throw ShellError("the lab socket accepts only lab commands") }
      try await CommandTimeout.$current.withValue(request.timeout) { try await session.run(parsed, on: console) }
    } catch {
      let error = ShellError(any: error)
      failure = LabResponse.Failure(
        message: error.message, cause: error.cause, remedy: error.remedyWithCommands,
        status: error.status)
    }
    console.flush()
    return LabResponse(output: output.all, failure: failure)
  }
}
