import EtcdAPI
import ShellLanguage
import Synchronization

@testable import Connections
@testable import EtcdShell
@testable import KeyCommands
@testable import Scripting
@testable import ShellCore
@testable import ShellInput
@testable import ShellSyntax
@testable import ShellTerminal

/// A session that records its output.
final class CapturedSession: Sendable {
  final class Sink: Console.Sink {
    private let texts = Mutex<(output: [UInt8], errors: [UInt8])>(([], []))

    func write(_ bytes: [UInt8], toErrors: Bool) {
      texts.withLock { if toErrors { $0.errors += bytes } else { $0.output += bytes } }
    }

    var output: String { texts.withLock { String(decoding: $0.output, as: UTF8.self) } }
    var errors: String { texts.withLock { String(decoding: $0.errors, as: UTF8.self) } }
  }

  let sink = Sink()
  let session: Session

  init(
    _ etcd: any Etcd, lab: (any Lab)? = nil, mode: Session.Mode = .script, isTerminal: Bool = false,
    program: ProgramName = .etch, input: any LineInput = NoInput(), isRemote: Bool = false,
    connection: Connection = Connection()
  ) {
    let console = Console(sink: sink, to: isTerminal ? .terminal(isColored: false) : .stream)
    var node = Session.Node(etcd: etcd, name: isRemote ? "remote" : "memory", kind: isRemote ? .remote : .memory)
    node.lab = lab
    node.monitor = CallMonitor()
    node.user = connection.user
    session = Session(
      node: node, console: console, input: input, mode: mode, table: .standard, program: program,
      localNodes: .forTests, connection: connection
    ) { connection in try connection.open(console) }
  }

  /// Runs lines up to the first error, which is thrown. The session stays open.
  ///
  /// - Returns: what these lines have printed.
  @discardableResult
  func run(_ lines: String) async throws -> (output: String, errors: String) {
    let (earlierOutput, earlierErrors) = (sink.output, sink.errors)
    try await session.run(lines: lines)
    session.console.flush()
    return (
      String(decoding: sink.output.utf8.dropFirst(earlierOutput.utf8.count), as: UTF8.self),
      String(decoding: sink.errors.utf8.dropFirst(earlierErrors.utf8.count), as: UTF8.self)
    )
  }

  /// Runs a script, and ends the session.
  ///
  /// - Returns: the exit status.
  func run(_ reader: ScriptReader) async -> Int32 {
    let status = await Script(in: session, checksFirst: false).run([reader], showing: session.show)
    await session.end()
    return status
  }

  struct NoInput: LineInput {
    var lineNumber: Int { 1 }
    func nextLine(prompt: String) async throws -> [UInt8]? { nil }
    func remainingBytes() async throws -> [UInt8]? { nil }
  }
}

extension Session {
  /// Runs lines up to the first error, without the checks that a script or a prompt adds.
  func run(lines: String, rule: SystemLineRule = .firstWordOnly) async throws {
    for statement in try Tokenizer.statements(in: lines, rule: rule) { try await run(statement) }
  }
}
