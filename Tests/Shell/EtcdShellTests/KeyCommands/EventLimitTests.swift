import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage

@Suite("A watch that reports too much", .timeLimit(.minutes(1)))
struct EventLimitTests {
  /// Writes many keys at once, so that the watch reports them together.
  private func write(to etcd: EtcdNode) async throws {
    _ = try await etcd.txn(.with { $0.success = (0..<120).map { .put("/a/\($0)", "1") } })
  }

  @Test("A person sees the first changes of a second, and the number of the others")
  func person() async throws {
    let etcd = try EtcdNode.boot()
    let captured = CapturedSession(etcd, mode: .prompt, isTerminal: true)
    for statement in try Tokenizer.statements(in: "watch --prefix /a/ &") { try await captured.session.run(statement) }
    try await write(to: etcd)
    try await eventually { captured.sink.output.contains("more") }
    let lines = captured.sink.output.split(separator: "\n")
    #expect(lines.count == 51)
    #expect(lines.last?.wholeMatch(of: /\[1\] \d\d:\d\d:\d\d and 70 more changes/) != nil)
    await captured.session.end()
  }

  @Test("A script gets every change")
  func script() async throws {
    let etcd = try EtcdNode.boot()
    try await write(to: etcd)
    let captured = CapturedSession(etcd)
    _ = await captured.run(ScriptReader(name: "script", text: Array("watch --prefix /a/ --rev 2 &".utf8)))
    #expect(captured.sink.output.split(separator: "\n").count == 360)
  }
}
