import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellInput
@testable import ShellTestSupport

@Suite("A watch that reports too much", .timeLimit(.minutes(1)))
struct EventLimitTests {
  /// Writes many keys at once, so that the watch reports them together.
  private func write(to etcd: EtcdNode) async throws {
    _ = try await etcd.txn(.with { $0.success = (0..<120).map { .put("/a/\($0)", "1") } })
  }

  private func startWatch(on etcd: EtcdNode) async throws -> CapturedSession {
    let captured = CapturedSession(etcd, mode: .prompt, isTerminal: true)
    try await captured.run("watch --prefix /a/ &")
    return captured
  }

  @Test("A person sees a sample of a large transaction, and the command that shows the rest")
  func person() async throws {
    let etcd = try EtcdNode.boot()
    let captured = try await startWatch(on: etcd)
    try await write(to: etcd)
    try await eventually { captured.sink.output.contains("run: ") }
    let lines = captured.sink.output.split(separator: "\n")
    try #require(lines.count == 5)
    #expect(lines[3].wholeMatch(of: /\[1\] \d\d:\d\d:\d\d and 117 more changes/) != nil)
    #expect(lines[4] == "  to see them, run: log --rev 2 --prefix /a/")
    await captured.session.end()
  }

  @Test("Every change of a flood is either shown or counted, and the watch shows changes again afterwards")
  func flood() async throws {
    let etcd = try EtcdNode.boot()
    let captured = try await startWatch(on: etcd)
    for number in 0..<500 { _ = try await etcd.put(PutRequest("/a/\(number)", "1")) }
    func total() -> Int {
      let output = captured.sink.output
      return output.matches(of: /and (\d+) more/).reduce(output.ranges(of: " PUT ").count) { $0 + Int($1.1)! }
    }
    try await eventually { total() >= 500 }
    #expect(total() == 500)
    #expect(captured.sink.output.contains("more changes"))
    try await eventually {
      let before = total()
      _ = try await etcd.put(PutRequest("/a/last", "1"))
      try await eventually { total() > before }
      return captured.sink.output.contains("/a/last")
    }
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
