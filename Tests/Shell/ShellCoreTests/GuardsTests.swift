import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTerminal
@testable import ShellTestSupport

/// Crosses the examples of every command in the table with every wrapper and every guard.
@Suite("Every guard holds for every command, however it is wrapped", .timeLimit(.minutes(10)))
struct GuardsTests {
  enum Wrapper: CaseIterable {
    case none, time, nested, assignment, alias, file, pipe

    /// The lines that prepare, and the one that runs.
    func lines(around line: String, in folder: TemporaryFolder) throws -> (setup: String, line: String) {
      switch self {
      case .none: ("", line)
      case .time: ("", "time \(line)")
      case .nested: ("", "repeat 1 time \(line)")
      case .assignment: ("", "let x = \(line)")
      case .alias: ("alias w \(line)", "time w")
      case .file: ("", "source \(try folder.write(line + "\n", to: "script"))")
      case .pipe: ("", "\(line) | true")
      }
    }
  }

  enum Guard: CaseIterable {
    case readOnly, past, every, explain

    var setup: String { [.readOnly: ":set readonly on", .past: "at 2"][self] ?? "" }
    var lead: String { [.every: "every 1ms ", .explain: "explain "][self] ?? "" }

    var refusal: String {
      switch self {
      case .readOnly: "this session is read-only"
      case .past: "past revision 2"
      case .every, .explain: "`every` can only run read-only commands"
      }
    }
  }

  private let table = CommandTable.standard

  @Test(
    "The table knows which lines write, and no guard lets one through",
    arguments: CommandTable.standard.commands.map(\.name))
  func cross(name: String) async throws {
    let (etcd, folder) = (try EtcdNode.boot(), TemporaryFolder())
    _ = try await etcd.put(PutRequest("/app/port", "8080"))
    for line in try examples(of: name, in: folder) {
      let plain = try await run(line, on: etcd)
      let parsed = try Line(try Tokenizer.statements(in: line)[0], table, Settings()).command.get()
      let effects = parsed.allEffects
      #expect(!plain.said.contains("only allowed to read"), "\(line) writes, and the table says that it doesn't")
      // A renewal changes nothing that could be taken back.
      let isRecorded =
        plain.session.withWriteLog { $0.journal.last(wholeLine: false) } != nil || name == "lease keep-alive"
      #expect(!plain.hasWritten || isRecorded, "undo would skip over \(line)")
      for wrapper in TestTier.sample(Wrapper.allCases, every: Wrapper.allCases.count, for: line) {
        let (setup, wrapped) = try wrapper.lines(around: line, in: folder)
        for check in Guard.allCases {
          let files = try FileManager.default.contentsOfDirectory(atPath: folder.path)
          let result = try await run(check.lead + wrapped, after: "\(setup)\n\(check.setup)", on: etcd)
          let comment: Comment = "\(check): \(check.lead)\(wrapped), for \(line): \(result.said)"
          #expect(!result.hasWritten, comment)
          if check == .explain {
            #expect(result.callCount == 0, comment)
            #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == files, comment)
          } else if !["every", "explain"].contains(name), wrapper != .pipe || parsed.command.syntax == .usual {
            #expect(result.said.contains(check.refusal) == effects.writes, comment)
          }
        }
      }
    }
    await etcd.close()
  }

  @Test(
    "A password is found behind every wrapper", arguments: ["login joe:x", "user add joe:x", "context c --password x"])
  func passwords(line: String) {
    let wrappers = table.commands.filter(\.wraps)
    #expect(wrappers.count >= 4)
    for command in wrappers {
      let words = command.parameters.dropLast().map { $0.kind == .choice(["="]) ? "=" : $0.kind == .text ? "x" : "1" }
      let wrapped = ([command.name] + words + [line]).joined(separator: " ")
      #expect(SecretFinder(table: table).holdsSecret(wrapped), "\(wrapped)")
    }
  }

  @Test(
    "Commands that write many keys share their dry run and their question",
    arguments: ["del", "rm", "cp", "mv", "revert", "import", "undo", "lease revoke", "txn"])
  func plans(name: String) throws {
    #expect(Set(try #require(table[name]).flags.map(\.name)).isSuperset(of: ["dry-run", "yes"]))
  }

  /// The examples that are this command on one line, with their files in a folder.
  private func examples(of name: String, in folder: TemporaryFolder) throws -> [String] {
    // The examples of these would take a while, or print beside the tests' output.
    let quick = [
      "sleep": "sleep 0", "!": "! true", "repeat": "repeat 1 put /app/port 1", "every": "every 1ms get /app/port",
      "top": "top 1ms", "each": "keys /app | each k put $k 1", "false": "false",
    ]
    if let line = quick[name] { return [line] }
    let lines = try #require(table[name]).examples.filter { !$0.contains("\n") }.map { example in
      example.replacing(/\ &$/, with: "").replacing(/\b(backup\.|restored\.|setup\.|default\.etcd)/) {
        folder.file(String($0.1))
      }
    }
    let own = lines.filter { (try? table.parse(try Tokenizer.statements(in: $0)[0].words))?.command.name == name }
    #expect(!own.isEmpty)
    return own
  }

  private func run(
    _ line: String, after setup: String = "", on etcd: EtcdNode
  ) async throws -> (session: Session, said: String, hasWritten: Bool, callCount: Int) {
    let spy = Spy(etcd)
    let session = Session(
      node: Session.Node(etcd: spy, name: "spied", kind: .remote), console: Console(sink: spy),
      input: CapturedSession.NoInput(), mode: .prompt, table: table
    ) { _ in throw ShellError("this test opens no connections") }
    for statement in try Tokenizer.statements(in: setup) { try? await session.run(statement) }
    spy.begin()
    var said = ""
    let statement = try Tokenizer.statements(in: line)[0]
    do { try await spy.canceller.start { Task { try await session.run(statement) } }.value } catch {
      said = ShellError(any: error).message
    }
    await session.jobs.stopAll()
    return spy.state.withLock { (session, $0.errors + said, $0.hasWritten, $0.callCount) }
  }

  /// Passes reads on, and notes writes without applying them. Ends a command that writes, watches or goes on and on.
  private final class Spy: EtcdWrapper, Console.Sink {
    let base: any Etcd
    let canceller = TaskCanceller<Void, any Error>()
    let state = Mutex((hasBegun: false, hasWritten: false, callCount: 0, flushCount: 0, errors: ""))

    init(_ base: any Etcd) { self.base = base }

    func begin() { state.withLock { $0 = (true, false, 0, 0, "") } }

    private func note(writes: Bool, ends: Bool = false) throws(EtcdError) {
      let count = state.withLock { state in
        state.hasWritten = state.hasWritten || writes
        state.callCount += 1
        return state.callCount
      }
      guard writes || ends || count > 20 else { return }
      canceller.cancel()
      throw .cancelled
    }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      try note(writes: rpc.mayWrite(request))
      return try await base.call(rpc, request, at: endpoint)
    }

    func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
      try note(writes: true)
      throw .cancelled
    }

    func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
      try note(writes: false, ends: true)
      throw .cancelled
    }

    func write(_ bytes: [UInt8], toErrors: Bool) {
      if toErrors { state.withLock { $0.errors += String(decoding: bytes, as: UTF8.self) } }
    }

    /// Commands that go on flush their output when they begin, and after each round.
    func flush() {
      let isOver = state.withLock { state in
        state.flushCount += 1
        return state.hasBegun && state.flushCount > 2
      }
      if isOver { canceller.cancel() }
    }
  }
}
