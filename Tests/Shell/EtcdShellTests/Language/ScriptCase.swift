import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

/// The result of some lines on a node with the keys /a, /n, /doc, /t/a/x and /t/b/x.
struct ScriptCase {
  enum Source: CaseIterable { case file, pipe, prompt }

  private static let initial = ["/a": "one", "/n": "5", "/doc": #"{"port":80}"#, "/t/a/x": "1", "/t/b/x": "2"]

  let status: Int32
  /// The lines of the output, apart from `OK`, joined by `|`.
  let output: String
  let errors: String
  /// The keys that differ from the initial ones, as `KEY=VALUE` or `-KEY`.
  let changes: [String]

  init(_ lines: String, from source: Source = .file, _ configure: (inout Settings) -> Void = { _ in }) async throws {
    let stage = try Stage(on: EtcdNode.boot(), mode: source == .prompt ? .prompt : .script)
    _ = try await stage.node.txn(TxnRequest(Self.initial.map { .put($0, $1) }))
    stage.session.change(configure)
    let outcome = source == .file ? try await stage.runFile(lines) : await stage.run(lines)
    let keys = try await stage.node.range(RangeRequest(.all)).kvs.map {
      (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
    }
    await stage.session.end()
    status = outcome.status
    output = outcome.output.split(separator: "\n").filter { $0 != "OK" }.joined(separator: "|")
    errors = outcome.errors
    changes =
      keys.filter { Self.initial[$0] != $1 }.map { "\($0)=\($1)" }
      + Self.initial.keys.sorted().filter { name in !keys.contains { $0.0 == name } }.map { "-" + $0 }
  }

  func expectRefusal(_ message: String, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(status != 0 && errors.contains(message), "\(errors)", sourceLocation: sourceLocation)
    #expect(changes == [], sourceLocation: sourceLocation)
  }
}
