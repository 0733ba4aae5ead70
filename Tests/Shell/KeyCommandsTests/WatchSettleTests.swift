import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import KeyCommands
@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("watch --settle", .timeLimit(.minutes(5)))
struct WatchSettleTests {
  @Test("Changes during a run cause one more run, after it")
  func changesDuringRun() async throws {
    let (etcd, folder) = (try EtcdNode.boot(), TemporaryFolder())
    let program = try folder.write(
      "cd \(folder.path); echo begin >> log; until [ -e go ]; do sleep 0.01; done; echo end >> log", to: "run")
    let captured = CapturedSession(etcd)
    let script = "watch --prefix /a/ --settle 10ms -- sh \(program)"
    let watch = Task { await captured.run(.init(name: "-", text: Array(script.utf8))) }
    try await eventually { (try? folder.read("log")) == "begin\n" }
    _ = try await etcd.txn(TxnRequest((0..<50).map { .put("/a/\($0)", "1") }))
    try folder.write("", to: "go")
    try await eventually { try folder.read("log").count { $0 == "\n" } >= 4 }
    watch.cancel()
    _ = await watch.value
    #expect(try folder.read("log") == "begin\nend\nbegin\nend\n" && captured.sink.output == "")
  }

  @Test("The last change is passed on, also after a compaction has ended the watch")
  func compaction() async throws {
    let etcd = try EtcdNode.boot()
    for value in 1...5 { _ = try await etcd.put(.init("/a", "\(value)")) }
    _ = try await etcd.compact(.with { $0.revision = 5 })
    let request = WatchCreateRequest(KeyRange(key: "/a".data), from: 2)
    let bursts = Bursts(after: .milliseconds(5)).group(
      try await etcd.watch(request), of: request, KeyFilter(), on: etcd)
    while try await bursts.next().events.last?.kv.modRevision != 6 {}
    bursts.cancel()
    #expect(try await bursts.responses.next() == nil)
    await etcd.close()
  }

  @Test("The program is told the cluster, and SIGTERM ends it too")
  func termination() async throws {
    let (server, folder) = (try await RealEtcd.start(.etch), TemporaryFolder())
    defer { server.stop() }
    let program =
      "trap 'echo $ETCH_ENDPOINTS > \(folder.file("log")); exit' TERM; kill $PPID; for i in $(seq 600); do sleep 0.1; done"
    _ = try await Program.run(
      Program.etch, ["--endpoints", server.clientURL, "watch", "/a", "--settle", "1s", "--", "sh", "-c", program],
      timeout: .seconds(180))
    #expect(try folder.read("log") == server.clientURL + "\n")
  }

  @Test("It needs a program, and ends when that fails", arguments: [("", "needs a program"), ("-- false", "status 1")])
  func failures(words: String, reason: String) async throws {
    #expect(try await Aftermath("watch /app --settle 1s \(words)").errors.contains(reason))
  }
}
