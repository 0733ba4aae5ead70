import EmbeddedCluster
import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport

@testable import EtcdShell
@testable import ShellCore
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

  /// The lease that the examples name.
  static let lease: Int64 = 0x37e5_a20d_b1eb_f907

  /// The keys at revision 2.
  static let keys = ["/app/port", "/app/db/host", "/apple", "/other", "top"]

  let folder = TemporaryFolder()
  let node: any Etcd
  let session: Session
  private let witness: Witness

  /// - Parameter command: decides between a single node and a cluster.
  init(for command: Command? = nil, mode: Session.Mode = .script) async throws {
    let cluster = command?.place == .lab ? try await EmbeddedCluster.boot(.init(nodeCount: 3)) : nil
    node = try cluster ?? EtcdNode.boot()
    witness = Witness(base: node)
    var used = Session.Node(etcd: witness, name: "memory", isEmbedded: true)
    (used.isInMemory, used.lab) = (true, cluster)
    session = Session(
      node: used, console: Console(sink: witness, isTerminal: false), input: CapturedSession.NoInput(), mode: mode,
      table: .standard, program: .etch, localNodes: .forTests, connection: Connection()
    ) { _ in throw CancellationError() }
    if command?.examples.contains(where: { $0.contains(String(Self.lease, radix: 16)) }) == true {
      _ = try await node.leaseGrant(.with { ($0.id, $0.ttl) = (Self.lease, 600) })
    }
    _ = try await node.txn(TxnRequest(Self.keys.map { .put($0, "80") }))
    try folder.write("put /app/port 8080\n", to: "setup.etch")
  }

  /// Runs lines as a script, with the names of files moved into the folder.
  @discardableResult
  func run(_ lines: String) async -> Outcome {
    let reader = ScriptReader(name: "script", text: Array((placed(lines) + "\n").utf8))
    return outcome(await Script(in: session).run([reader], showing: session.show))
  }

  func placed(_ lines: String) -> String {
    ["backup.", "restored.", "setup.", "out."].reduce(lines.replacingOccurrences(of: "--total 200", with: "--total 10"))
    {
      $0.replacingOccurrences(of: " \($1)", with: " " + folder.file($1))
    }
  }

  /// All that has happened since the last call.
  func outcome(_ status: Int32) -> Outcome {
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

  init(base: any Etcd) { self.base = base }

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
  }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    note(request)
    return try await base.watch(request)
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

extension Command {
  /// The commands whose examples end by themselves within seconds, and reach no other host and no terminal.
  static let staged = CommandTable.standard.commands.filter {
    !["connect", "make-mirror", "every", "fg", "elect", "check perf", "check datascale", "!"].contains($0.name)
  }

  /// True if the line runs this command. The other examples prepare for it, or show its effect.
  func isRun(by line: String) -> Bool { line == name || line.hasPrefix(name + " ") || line.hasPrefix(name + "\n") }

  /// A line of this command with more words after its name.
  func adding(_ words: String, to line: String) -> String { "\(name) \(words)\(line.dropFirst(name.count))" }

  /// True if the output has times, sizes or rates.
  var measures: Bool { [.health, .lab, .maintenance].contains(group) || ["time", "version"].contains(name) }
}
