import EtcdAPI
import ShellCore
import ShellLanguage
import ShellTerminal
import SwiftProtobuf
import Synchronization

/// `--check`: finds the mistakes in a script without a cluster.
///
/// Each line is parsed. Its command then runs as far as its first request, because only the command knows which of its flags
/// go together, and how it reads its further lines. A command that would use a file or a program is only parsed.
struct ScriptCheck {
  /// Stands for the result of a `let`. It is also a number, a time and the ID of a lease.
  private static let unknown = Array("1".utf8)

  private let session: Session
  private let etcd = AbsentEtcd()
  private let console: Console

  init(_ launch: Launch, _ console: Console) {
    self.console = console
    let node = Session.Node(etcd: etcd, name: "nothing", isEmbedded: false)
    var settings = launch.settings
    (settings.isDryRun, settings.isReadOnly) = (false, settings.staysReadOnly && !settings.isDryRun)
    session = Session(
      node: node, console: Console(sink: NoOutput(errors: console)), input: CheckInput(), mode: .script,
      table: launch.table,
      settings: settings
    ) { [etcd] _ in throw etcd.refusal() }
    session.changeVariables { $0 = launch.variables }
  }

  /// - Returns: the status of the first mistake, or success.
  func run(_ readers: [ScriptReader]) async -> Int32 {
    var status = ExitStatus.success
    for reader in readers {
      let own = await run(reader)
      if status == ExitStatus.success { status = own }
    }
    return status
  }

  private func run(_ reader: ScriptReader) async -> Int32 {
    var status = ExitStatus.success
    session.push(CheckInput(script: session.input(of: reader)))
    defer { session.pop() }
    while true {
      var statement: Statement?
      do {
        statement = try await reader.nextStatement()
        guard let statement else { return status }
        let habits = Result { () throws(ShellError) in try session.review(statement) }
        let checked = await outcome { try await check(statement) }
        try habits.get()
        try checked.get()
      } catch {
        if status == ExitStatus.success {
          status = (error as? ExitAfterReport)?.status ?? ShellError(any: error).status
        }
        if error is ExitAfterReport { continue }
        let error = ShellError(
          any: statement.map { PasswordMask($0, table: session.table).applied(to: error) } ?? error)
        let (line, column) = (error.line ?? statement?.line ?? 1, error.column ?? statement?.words.first?.column ?? 1)
        console.writeErrorLine("\(reader.name):\(line):\(column): \(error.text(forPerson: session.isForPerson))")
        // A file that can't be read has no next line.
        if statement == nil, error.status == ExitStatus.io { return status }
      }
    }
  }

  private func outcome(of body: () async throws -> Void) async -> Result<Void, any Error> {
    do { return .success(try await body()) } catch { return .failure(error) }
  }

  /// Leaves out the errors that a made-up value may have caused.
  private func check(_ statement: Statement) async throws {
    let variables = session.variables
    let guessed = session.settings.expanded(statement.words).filter { word in
      var word = word
      word.openTemplate()
      return word.references.contains { variables.values[$0.name] != nil && !variables.parameters.contains($0.name) }
    }
    let resolved: Statement
    do {
      resolved = try session.resolved(statement)
    } catch {
      assign(in: statement)
      throw error
    }
    defer { assign(in: resolved) }
    do {
      try await check(resolved: resolved, isGuessed: !guessed.isEmpty)
    } catch let error as ShellError {
      if !guessed.contains(where: { error.line == nil || ($0.line, $0.column) == (error.line, error.column) }) {
        throw error
      }
    }
  }

  /// Defines the variable of a `let`, also if its command has a mistake, which is reported once.
  private func assign(in statement: Statement) {
    guard let assignment = try? session.table.parse(Array(statement.words.prefix(3))),
      assignment.command.syntax == .assignment, assignment.words.count == 2
    else { return }
    session.changeVariables { $0.keep(Self.unknown, revision: 1, as: assignment.words[0].text) }
  }

  private func check(resolved statement: Statement, isGuessed: Bool) async throws {
    let tail = session.table.redirection(in: statement, Settings())
    if let tail { try tail.check(in: statement) }
    var parsed = try session.table.parse(statement, Settings())
    var isKept = false
    while parsed.wraps {
      if parsed.command.syntax == .assignment,
        parsed.words.count > 1 || parsed.words.first?.bytes.contains(UInt8(ascii: "=")) == true
      {
        _ = try session.variableName(in: Statement(words: parsed.words))
        try session.checkCommand(Statement(words: parsed.words))
        isKept = true
      }
      guard var words = parsed.innerWords else { return }
      // The pipe of a command inside `assert --fails`.
      if parsed.command.readsFlags, let sign = statement.tail?.index, case let count = statement.words.count - sign,
        count < words.count, (try? session.parse(words)) == nil
      {
        words.removeLast(count)
      }
      parsed = try session.parse(words)
    }
    try session.checkForm(of: parsed, isBackground: statement.isBackground, isKept: isKept)
    let effects = parsed.effects
    if effects.contains([.runsLines, .readsFiles]) { return isGuessed ? () : try await follow(parsed.words[0]) }
    let isRedirected = tail?.kind == .read
    let needsCluster = parsed.command.group != .session && parsed.command.place == .anywhere
    if needsCluster || effects.contains(.configures),
      effects.isDisjoint(with: [.readsFiles, .writesFiles, .runsPrograms]),
      !isRedirected
    {
      try await rehearse(parsed, isKept: isKept)
    } else if effects.contains(.readsInput), !isRedirected, let data = try? await session.input.data(),
      data.scriptName != nil
    {
      // The rest of the script is the command's data.
      while try await data.nextLine(prompt: "") != nil {}
    }
  }

  /// Checks a file that the script sources.
  private func follow(_ file: Word) async throws {
    guard session.inputDepth < 20 else { throw ShellError("\(file.shown) sources itself", at: file) }
    let status = await run(try ScriptReader.file(file.text))
    if status != ExitStatus.success { throw ExitAfterReport(status: status) }
  }

  /// Runs a command until it needs the cluster.
  private func rehearse(_ parsed: CommandTable.Parsed, isKept: Bool) async throws {
    let canceller = TaskCanceller<Void, any Error>()
    etcd.whenCalled.withLock { $0 = canceller.cancel }
    let output = isKept ? Console(sink: KeptResult(errors: session.console), isRedirected: true) : nil
    do {
      try await canceller.start { Task { [session] in try await session.run(parsed, on: output) } }.value
    } catch  where canceller.isCancelled || error is ExitAfterReport {}
  }
}

/// Passes on the warnings about a script, and nothing that its commands print.
private struct NoOutput: Console.Sink {
  let errors: Console

  func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors, bytes.starts(with: "warning: ".utf8) { errors.writeError(String(decoding: bytes, as: UTF8.self)) }
  }
}

/// A script's lines, and made-up data in the place of standard input.
private struct CheckInput: LineInput {
  var script: (any LineInput)?

  var lineNumber: Int { script?.lineNumber ?? 1 }
  var scriptName: String? { script?.scriptName }

  func nextLine(prompt: String) async throws -> [UInt8]? {
    guard let script else { return Array("data".utf8) }
    return try await script.nextLine(prompt: prompt)
  }

  func nextSecret(prompt: String) async throws -> String? { "secret" }
  func remainingBytes() async throws -> [UInt8]? { Array("data".utf8) }

  func data() async throws -> any LineInput {
    (try? await script?.data()) == nil ? CheckInput() : self
  }
}

/// Answers nothing, and tells when it is asked.
private final class AbsentEtcd: Etcd {
  let whenCalled = Mutex<@Sendable () -> Void>({})

  var endpoints: [String] {
    _ = refusal()
    return []
  }

  func refusal() -> EtcdError {
    whenCalled.withLock { $0 }()
    return .cancelled
  }

  func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response { throw refusal() }

  func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream { throw refusal() }

  func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    throw refusal()
  }

  func snapshot(_ request: SnapshotRequest, at endpoint: String) async throws(EtcdError) -> ResponseStream<
    SnapshotResponse
  > {
    throw refusal()
  }

  func close() async {}
}
