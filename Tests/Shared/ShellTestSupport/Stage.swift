import EmbeddedCluster
import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport

@testable import Connections
@testable import EtcdShell
@testable import Scripting
@testable import ShellPrompt
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTerminal

/// A session on a node with a few keys, with a folder for the files that examples name. Two stages answer the same lines alike.
final class Stage: Sendable {
  struct Outcome: Equatable {
    var status: Int32
    var bytes: [UInt8]
    var errors: String
    /// The calls to the node.
    var requests: [String]

    var output: String { String(decoding: bytes, as: UTF8.self) }
  }

  struct Step {
    var line: String
    var outcome: Outcome
    var before: [String: String]
    var after: [String: String]
    /// The text that the line has left in out.txt.
    var file: String?
  }

  /// The lease that the examples name.
  static let lease: Int64 = 0x37e5_a20d_b1eb_f907

  /// The keys at revision 2.
  static let keys = ["/app/port", "/app/db/host", "/apple", "/other", "top"]

  let folder = TemporaryFolder()
  let node: any Etcd
  let session: Session
  private let witness: Witness
  private let interpreter: PromptInterpreter

  /// - Parameter command: decides between a single node and a cluster.
  convenience init(for command: Command, mode: Session.Mode = .script) async throws {
    let cluster = command.place == .lab ? try await EmbeddedCluster.boot(.init(nodeCount: 3)) : nil
    try self.init(on: try cluster ?? EtcdNode.boot(), lab: cluster, mode: mode)
    if command.examples.contains(where: { $0.contains(String(Self.lease, radix: 16)) }) {
      _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (Self.lease, 600) })
    }
    _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, "80") }))
  }

  /// - Parameter whenCalled: runs before each call to the node.
  init(
    on node: any Etcd, lab: (any Lab)? = nil, mode: Session.Mode = .script, program: ProgramName = .etch,
    isTerminal: Bool = false,
    hasMonitor: Bool = true, whenCalled: @escaping @Sendable () -> Void = {}
  ) throws {
    self.node = node
    witness = Witness(base: node, whenCalled: whenCalled)
    var used = Session.Node(etcd: witness, name: "memory", kind: .memory)
    used.lab = lab
    if hasMonitor { used.monitor = CallMonitor() }
    session = Session(
      node: used,
      console: Console(
        sink: witness, to: isTerminal ? .terminal(isColored: false) : .stream, passesControls: program != .etch),
      input: mode == .prompt ? AgreeingPerson(screen: witness) : CapturedSession.NoInput(), mode: mode,
      table: program == .etch ? .standard : .etcdctl, program: program,
      localNodes: .forTests, connection: Connection()
    ) { _ in throw CancellationError() }
    interpreter = PromptInterpreter(session: session)
    try folder.write("put /app/port 8080\n", to: "setup.etch")
  }

  /// Runs lines in the way of the session's mode, with the names of files moved into the folder.
  @discardableResult
  func run(_ lines: String, checksFirst: Bool = false) async -> Outcome {
    if session.mode == .prompt { return outcome(await type(placed(lines))) }
    if session.mode == .oneShot, let arguments = Self.arguments(in: placed(lines)) {
      return outcome(await session.runSingleCommand(arguments, showing: session.show))
    }
    let reader = ScriptReader(name: "script", text: Array((placed(lines) + "\n").utf8))
    return outcome(await Script(in: session, checksFirst: checksFirst).run([reader], showing: session.show))
  }

  /// Runs lines from a file, as `-f` does.
  @discardableResult
  func runFile(_ lines: String) async throws -> Outcome {
    try folder.write(placed(lines) + "\n", to: "script")
    let reader = try ScriptReader.file(folder.file("script"))
    return outcome(await Script(in: session).run([reader], showing: session.show))
  }

  private func type(_ lines: String) async -> Int32 {
    do {
      let reader = ScriptReader(name: "prompt", text: Array(lines.utf8), isTyped: true)
      reader.use(session.systemLineRule, continuation: session.continuation)
      while let line = try await reader.nextStatement() { try await interpreter.runWithoutEditor(line, readBy: reader) }
      return 0
    } catch let failure as ExitAfterReport {
      return failure.status
    } catch let request as ExitRequest {
      return request.status ?? 0
    } catch {
      return session.report(error)
    }
  }

  /// The words that a system shell would pass; nil if the lines need a script.
  private static func arguments(in lines: String) -> [Word]? {
    guard !lines.contains("\n"), let statement = try? CommandTable.standard.parser.firstStatement(in: lines),
      statement.redirections.isEmpty,
      !statement.isBackground
    else { return nil }
    return statement.words.map { Word($0.bytes, endsBare: false) }
  }

  /// Runs a command's examples, each of its own in the form that `change` gives it, and ends the session.
  ///
  /// - Parameter change: returns nil for an example that is to run as it is, and to be left out of the result.
  func runExamples(of command: Command, _ change: (String) -> String?) async throws -> [Step] {
    var steps: [Step] = []
    for example in command.examples {
      guard command.isRun(by: example), let line = change(example) else {
        await run(example)
        continue
      }
      let before = try await contents()
      let outcome = await run(line)
      let file = try? folder.read("out.txt").replacingOccurrences(of: folder.file(""), with: "")
      steps.append(Step(line: line, outcome: outcome, before: before, after: try await contents(), file: file))
      try? FileManager.default.removeItem(atPath: folder.file("out.txt"))
    }
    await session.end()
    return steps
  }

  /// Each key's value and revision. Empty for a cluster, which the lab may have stopped.
  func contents() async throws -> [String: String] {
    if session.node.lab != nil { return [:] }
    let all = try await node.range(RangeRequest("\0", "\0"))
    return Dictionary(
      uniqueKeysWithValues: all.kvs.map {
        (String(decoding: $0.key, as: UTF8.self), "\(String(decoding: $0.value, as: UTF8.self))@\($0.modRevision)")
      })
  }

  func placed(_ lines: String) -> String {
    ["backup.", "restored.", "setup.", "out."].reduce(lines.replacingOccurrences(of: "--total 200", with: "--total 10"))
    {
      $0.replacingOccurrences(of: " \($1)", with: " " + folder.file($1))
    }
  }

  /// All that has happened since the last call.
  private func outcome(_ status: Int32) -> Outcome {
    session.console.flush()
    var outcome = witness.take()
    outcome.status = status
    outcome.errors = outcome.errors.replacingOccurrences(of: folder.file(""), with: "")
    if outcome.output.contains(folder.path) {
      outcome.bytes = Array(outcome.output.replacingOccurrences(of: folder.file(""), with: "").utf8)
    }
    return outcome
  }
}

/// Notes a session's output and its calls, and takes chance and time out of leases.
private final class Witness: EtcdWrapper, Console.Sink {
  let base: any Etcd
  private let seen = Mutex(Stage.Outcome(status: 0, bytes: [], errors: "", requests: []))
  private let lastLease = Atomic(Stage.lease)
  private let whenCalled: @Sendable () -> Void

  init(base: any Etcd, whenCalled: @escaping @Sendable () -> Void) { (self.base, self.whenCalled) = (base, whenCalled) }

  func take() -> Stage.Outcome {
    seen.withLock { seen in
      defer { (seen.bytes, seen.errors, seen.requests) = ([], "", []) }
      return seen
    }
  }

  func write(_ bytes: [UInt8], toErrors: Bool) {
    seen.withLock { if toErrors { $0.errors += String(decoding: bytes, as: UTF8.self) } else { $0.bytes += bytes } }
  }

  private func note(_ request: some Message) {
    seen.withLock { $0.requests.append("\(type(of: request)) \(request.textFormatString())") }
    whenCalled()
  }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    note(request)
    return try await base.watch(request)
  }

  func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse {
    note(request)
    return try await base.rangeInParts(request)
  }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    var request = request
    if var grant = request as? LeaseGrantRequest {
      grant.id = lastLease.add(1, ordering: .relaxed).newValue
      request = grant as! Request
    }
    note(request)
    let response = try await base.call(rpc, request, at: endpoint)
    guard var left = response as? LeaseTimeToLiveResponse, left.ttl > 0 else { return response }
    left.ttl = left.grantedTtl
    return left as! Response
  }
}

private struct AgreeingPerson: LineInput {
  let screen: Witness

  var isTyped: Bool { true }
  var lineNumber: Int { 1 }
  func nextLine(prompt: String) async throws -> [UInt8]? {
    screen.write(Array("\(prompt)y\n".utf8), toErrors: true)
    return Array("y".utf8)
  }
  func remainingBytes() async throws -> [UInt8]? { nil }
}
