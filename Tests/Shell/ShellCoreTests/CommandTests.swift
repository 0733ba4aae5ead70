import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellOutput
@testable import ShellSyntax
@testable import ShellTerminal
@testable import ShellTestSupport

struct NewestOptions: CommandOptions {
  static let after = Flag.integer("after", "ignore changes up to this revision")
  let revision: Int64

  init(_ arguments: some Arguments) throws { revision = try arguments.count(Self.after) }
}

extension Command {
  static let newest = Command(
    "newest", group: .navigation, summary: "Names the key that was changed last",
    parameters: [Parameter("directory", .directory, .reads, optional: true)],
    flags: [Scope.prefix, NewestOptions.after],
    examples: ["put /app/port 8080", "newest /app"], effects: .readsKeys, options: NewestOptions.self
  ) { options, invocation in
    var pages = try await invocation.scan(KeyRange(prefix: invocation.prefix(at: 0)), keysOnly: true)
    var newest: KeyValue?
    while let page = try await pages.next() {
      for kv in page where kv.modRevision > newest?.modRevision ?? options.revision { newest = kv }
    }
    guard let newest else { throw ShellError("there is no key here", status: ExitStatus.conditionFailed) }
    invocation.report(Quoting.quoted(newest.key), ["key": .key(newest.key), "revision": .count(newest.modRevision)])
  }
}

@Suite("The command of the contributors' page", .timeLimit(.minutes(5))) struct CommandTests {
  @Test("The page has the code that is tested")
  func page() throws {
    let code = try #require(ManualDocument.named("contributing.md").markdown.firstMatch(of: /(?s)```swift\n(.*?)```/)).1
    #expect(try String(contentsOfFile: #filePath, encoding: .utf8).contains(code))
  }

  @Test(
    "It gets all that the page promises",
    arguments: [
      ("newest", "/apple"), ("newest /app", "/app/b"), ("newest -r /app", "/app/b"), ("newest --prefix /app", "/apple"),
      ("cd /app\nnewest", "/app/b"), ("at 2\nnewest", "/app/a"), ("newest --rev -1", "/app/b"),
      ("newest | tr a-z A-Z", "/APPLE"), ("let key = newest\necho $key", "/apple"),
      ("newest -w json", #"{"key":"/apple","revision":4,"text":"/apple"}"#),
      ("assert --fails newest --after 4\nnewest --after 3", "/apple"),
      ("help newest | grep -c -e --rev -e 'changed last'", "2"),
    ])
  func run(lines: String, expected: String) async throws {
    let (node, sink) = (try EtcdNode.boot(), CapturedSession.Sink())
    for key in ["/app/a", "/app/b", "/apple"] { _ = try await node.put(PutRequest(key, "1")) }
    let session = Session(
      node: Session.Node(etcd: node, name: "memory", kind: .memory), console: Console(sink: sink),
      input: CapturedSession.NoInput(), mode: .script, table: CommandTable(CommandTable.standard.commands + [.newest])
    ) { _ in throw CancellationError() }
    for statement in try Tokenizer.statements(in: lines) { try await session.run(statement, on: session.console) }
    await session.end()
    #expect(sink.output == expected + "\n")
  }
}
