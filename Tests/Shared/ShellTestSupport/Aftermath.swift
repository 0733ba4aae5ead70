import EtcdServer

@testable import ShellCore
@testable import ShellLanguage

/// The result of some lines on a store with a history, and the keys that they leave.
struct Aftermath: Equatable {
  var output = ""
  var errors = ""
  var keys = ""

  /// Revisions 2 to 6.
  static let history = "put /app/a 1\nput /app/b 1\nput /app/a 2\nput /apple 1\nput /app 0\n"
  /// The keys that the history leaves.
  static let untouched = "/app=0 /app/a=2 /app/b=1 /apple=1"

  init(_ lines: String, isTyped: Bool = false) async throws {
    let etcd = try EtcdNode.boot()
    try await CapturedSession(etcd).run(Self.history)
    let captured =
      isTyped
      ? CapturedSession(etcd, mode: .prompt, input: SameAnswerPerson(answer: "y")) : CapturedSession(etcd)
    do {
      try await captured.run(lines)
    } catch {
      let error = ShellError(any: error)
      captured.session.console.writeErrorLine("Error: \(error.text())")
    }
    captured.session.console.flush()
    (output, errors) = (captured.sink.output, captured.sink.errors)
    keys = try await RestoredKey.all(on: etcd)
      .map { String(decoding: $0.key + [UInt8(ascii: "=")] + $0.value, as: UTF8.self) }.joined(separator: " ")
    await captured.session.end()
  }
}
