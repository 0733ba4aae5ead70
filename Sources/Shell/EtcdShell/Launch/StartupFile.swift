import Connections
import DiskIO
import ShellCore
import ShellInput
import ShellLanguage
import ShellSyntax

/// `~/.etchrc`: commands that run at the start of every prompt. Scripts and one-shots use only its contexts, so that
/// they work the same everywhere.
///
///     context prod --endpoints 10.0.0.1:2379,10.0.0.2:2379 --user alice
///     alias ll lease list -l
///     :set timing on
struct StartupFile: Sendable {
  let path: String

  /// Nil if the file doesn't exist.
  func reader() throws(ShellError) -> ScriptReader? { try exists ? ScriptReader.file(path) : nil }

  /// Parses the file's `context` lines without running anything. Errors in a line are collected in the result.
  func contexts(_ table: CommandTable) throws(ShellError) -> Contexts {
    var contexts = Contexts()
    guard try exists else { return contexts }
    let bytes = try TextFileReader.text(of: self.bytes(), name: path)
    let reader = ScriptReader(name: path, completeText: bytes)
    reader.use(table.parser.systemLineRule)
    var blocks = BlockReader(table.parser)
    while true {
      var name: String?
      var line = 1
      do throws(ShellError) {
        guard let statement = try reader.bufferedStatement() else { return contexts }
        line = statement.line
        let commands = blocks.commands(in: statement)
        guard let definition = commands.first(where: { $0.words[0].text == Command.context.name }) else { continue }
        name = definition.words.dropFirst().first { !$0.looksLikeFlag }?.text
        guard commands.count == 1, definition.position == .line else {
          throw ShellError(
            "a context cannot be defined in a list or block, because scripts read it without running the file",
            remedy: "put it on a line of its own, outside any block", at: definition.words[0])
        }
        if let word = statement.words.first(where: { String(validating: $0.bytes, as: UTF8.self) == nil }) {
          throw ShellError("\(word.shown) is not in UTF-8", remedy: "save the file as UTF-8", at: word)
        }
        let parsed = try table.parse(statement.words)
        // `context --help` parses as `help`.
        guard parsed.command.name == Command.context.name else { continue }
        let word = parsed.words[0]
        contexts.definitions[word.text] = .success(try Connection(context: parsed.flags, at: word))
      } catch {
        let failure = error.rewording { "\(path):\(error.line ?? line):\(error.column ?? 1): \($0)" }
        if let name {
          contexts.definitions[name] = .failure(failure)
        } else {
          contexts.failure = contexts.failure ?? failure
        }
      }
    }
  }

  private var exists: Bool {
    get throws(ShellError) {
      do throws(DiskError) { return try PosixDisk().exists(path) } catch { throw ShellError(error) }
    }
  }

  private func bytes() throws(ShellError) -> [UInt8] {
    do throws(DiskError) { return try PosixDisk().read(path, limit: .standard) } catch { throw ShellError(error) }
  }
}

extension Session {
  /// The contexts from `~/.etchrc`, and those defined in this session, which take precedence.
  func contexts() throws(ShellError) -> Contexts {
    var contexts = try startupFile.map(StartupFile.init)?.contexts(table) ?? Contexts()
    for (name, connection) in settings.contexts { contexts.definitions[name] = .success(connection) }
    return contexts
  }
}

/// The contexts that a session knows. An invalid definition doesn't affect the others.
struct Contexts {
  /// The last definition of each name, or the reason why it can't be read.
  var definitions: [String: Result<Connection, ShellError>] = [:]
  /// The first error that can't be attributed to a context's name, such as a syntax error.
  var failure: ShellError?

  var known: [String: Connection] { definitions.compactMapValues { try? $0.get() } }

  /// The errors of all invalid definitions, followed by ``failure``.
  var failures: [ShellError] {
    let named = definitions.sorted { $0.key < $1.key }.compactMap {
      if case .failure(let error) = $0.value { error } else { nil }
    }
    return named + (failure.map { [$0] } ?? [])
  }

  func connection(named word: Word) throws(ShellError) -> Connection {
    if let definition = definitions[word.text] { return try definition.get() }
    throw .noContext(word, among: self)
  }
}
