import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ClusterCommands
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage

@Suite("Commands that wait", .timeLimit(.minutes(5)))
struct WaitingTests {
  private func run(_ script: String, in captured: CapturedSession) -> Task<Int32, Never> {
    Task { await captured.run(ScriptReader(name: "-", text: Array(script.utf8))) }
  }

  private func wipe(_ server: RealEtcd) async throws {
    server.kill()
    try FileManager.default.removeItem(atPath: server.dataDirectory)
    try await server.restart()
  }

  // MARK: Outages and wipes

  @Test("A watch in a pipe reports an outage and a wipe at once, and continues on the new history")
  func watchAtPrompt() async throws {
    let server = try await RealEtcd.start(.etch)
    let terminal = try PromptTests.start(["--endpoints", server.clientURL], environment: ["NO_COLOR": "1"])
    _ = try terminal.run("put /app/a 1; put /app/b 2")
    terminal.type("watch /app/ | grep port\r")
    try terminal.wait(for: "press Ctrl-C to stop")
    server.kill()
    try terminal.wait(for: "not receiving changes, retrying")
    try FileManager.default.removeItem(atPath: server.dataDirectory)
    try await server.restart()
    try terminal.wait(for: "history went back (wiped or restored)")
    _ = try await RemoteEtcd(.init(endpoints: [server.clientURL])).put(PutRequest("/app/port", "80\n81"))
    try terminal.wait(for: #"PUT /app/port@2 = $'80\n81'"#)
  }

  @Test("After a wipe, `undo` leaves another client's key alone, even without a watch")
  func undo() async throws {
    let server = try await RealEtcd.start(.etch)
    let terminal = try PromptTests.start(["--endpoints", server.clientURL], environment: ["NO_COLOR": "1"])
    _ = try terminal.run("put /a mine")
    // The prompt reports an outage only after it has seen the cluster, and `log` notes the revision.
    _ = try terminal.run("log /a")
    server.kill()
    try terminal.wait(for: "is not responding")
    try FileManager.default.removeItem(atPath: server.dataDirectory)
    try await server.restart()
    try terminal.wait(for: "history went back")
    let other = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    _ = try await other.put(PutRequest("/a", "theirs"))
    #expect(try terminal.run("undo").contains("nothing to undo"))
    #expect(try await other.range(RangeRequest("/a")).kvs.count == 1)
  }

  @Test("`undo` notices a new history that has reached the same revision", arguments: ["put /a mine", "del /a"])
  func undoAfterRefill(line: String) async throws {
    let server = try await RealEtcd.start(.etch)
    let stage = try Stage(on: try RemoteEtcd(.init(endpoints: [server.clientURL])), mode: .prompt)
    await stage.run("put /a old")
    await stage.run(line)
    try await wipe(server)
    let other = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    for key in ["/b", line.hasPrefix("put") ? "/a" : "/c"] { _ = try await other.put(PutRequest(key, "theirs")) }
    // The session reconnects with a read.
    await stage.run("get /b")
    #expect(await stage.run("undo").errors.contains("history went back"))
    #expect(try await other.range(RangeRequest("/b")).header.revision == 3)
    await stage.session.end()
  }

  @Test("A watch logs in again after a wipe, because its old token would make the new cluster wait")
  func login() async throws {
    let server = try await RealEtcd.start(.etch)
    func fill(_ count: Int) async throws {
      let lines = String(repeating: "put /x 1\n", count: count) + "user add root:secret\nauth enable\n"
      #expect(try await etch("--endpoints", server.clientURL, input: lines).status == 0)
    }
    try await fill(50)
    let terminal = try PromptTests.start(["--endpoints", server.clientURL, "--user", "root:secret"])
    _ = try terminal.run("watch /a &")
    try await wipe(server)
    try await fill(0)
    try terminal.wait(for: "continuing on the new history")
    #expect(try terminal.run("put /a 1").contains("OK"))
  }

  @Test("`await` doesn't exit as for a timeout if a compaction may hide the change")
  func awaitCompacted() async throws {
    let captured = CapturedSession(try EtcdNode.boot())
    #expect(await run("put /a 1\nput /a 2\ncompaction 3\nawait /a --rev 2 --timeout 1m", in: captured).value == 1)
  }

  @Test("A mirror stops if its destination is wiped while no key changes")
  func wipedDestination() async throws {
    let (source, destination) = (try EtcdNode.boot(), try await RealEtcd.start(.etch))
    _ = try await source.put(PutRequest("/a", "1"))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    let captured = CapturedSession(source)
    let script = run("make-mirror \(destination.clientURL)", in: captured)
    // The mirror has had the answer to its first write once it makes the second.
    for value in ["1", "2"] {
      _ = try await source.put(PutRequest("/a", value))
      try await eventually { try await reader.range(RangeRequest("/a")).values == [value] }
    }
    try await wipe(destination)
    #expect(await script.cancellableValue == 1)
    #expect(captured.sink.errors.contains("destination's history went back") && !captured.sink.errors.contains("run: "))
  }

  @Test("A mirror stops if its own write takes a wiped destination back to the old revision")
  func wipedDestinationAtSameRevision() async throws {
    let (source, destination) = (try EtcdNode.boot(), try await RealEtcd.start(.etch))
    for key in ["/skipped", "/copied"] { _ = try await source.put(PutRequest(key, "1")) }
    // This deletion leaves the destination's revision unchanged, which is no sign of a wipe.
    _ = try await source.deleteRange(DeleteRangeRequest("/skipped"))
    let client = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    let mirror = Mirror(from: source, Data(), startingAt: 3, to: client, Data())
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision == 5 }
    try await wipe(destination)
    _ = try await source.put(PutRequest("/later", "1"))
    try await eventually { mirror.resumeRevision != 5 }
    try #require(mirror.resumeRevision == nil)
    let error = await #expect(throws: EtcdError.self) { try await running.value }
    #expect(error?.message == "the destination's history went back")
  }

  @Test("`await` says \"no change\" only if it could have seen one", arguments: [false, true])
  func awaitTimeout(isFrozen: Bool) async throws {
    let server = try await RealEtcd.start(.etch)
    let etcd = try RemoteEtcd(.init(endpoints: [server.clientURL]))
    let captured = CapturedSession(etcd, isTerminal: true, isRemote: true)
    let script = run("await /a --timeout 4s", in: captured)
    try await eventually { captured.sink.errors.contains("waiting for a change of /a") }
    _ = try await RemoteEtcd(.init(endpoints: [server.clientURL])).put(PutRequest("/other", "1"))
    if isFrozen { server.freeze() }
    defer { server.kill() }
    #expect(await script.cancellableValue == (isFrozen ? 1 : 5))
    #expect(captured.sink.errors.contains(isFrozen ? "cannot tell whether /a changed" : "no change of /a within 4s"))
  }

  @Test("A mirror waits for its destination, and stops without writing when its source is wiped")
  func mirror() async throws {
    let (source, destination) = (try await RealEtcd.start(.etch), try await RealEtcd.start(.etch))
    let writer = try RemoteEtcd(.init(endpoints: [source.clientURL]))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    func copy() async -> [String]? { try? await reader.range(RangeRequest("/", "0")).values }
    _ = try await writer.put(PutRequest("/a", "1"))
    let captured = CapturedSession(try RemoteEtcd(.init(endpoints: [source.clientURL])), isRemote: true)
    let script = run("make-mirror \(destination.clientURL)", in: captured)
    try await eventually { await copy() == ["1"] }
    destination.kill()
    _ = try await writer.put(PutRequest("/b", "2"))
    try await eventually { captured.sink.errors.contains("cannot write to the destination, retrying") }
    try await destination.restart()
    try await eventually { await copy() == ["1", "2"] }
    try await wipe(source)
    #expect(await script.cancellableValue == 1)
    #expect(captured.sink.errors.contains("history went back") && captured.sink.errors.contains("deletes nothing"))
    #expect(await copy() == ["1", "2"])
  }

  @Test("The command that an interrupted mirror prints also copies the deletions since then")
  func mirrorResumes() async throws {
    let (source, destination) = (try await RealEtcd.start(.etch), try await RealEtcd.start(.etch))
    let writer = try RemoteEtcd(.init(endpoints: [source.clientURL]))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    func copy() async throws -> [String] { try await reader.range(RangeRequest("/my copy/", "/my copy0")).values }
    let first = try Conversation(
      Program.etch,
      [
        "--endpoints", source.clientURL, "make-mirror", destination.clientURL, "--prefix=/a/",
        "--dest-prefix=/my copy/",
      ])
    for value in ["1", "2"] {
      _ = try await writer.put(PutRequest("/a/\(value)", value))
      try await eventually { try await copy().last == value }
    }
    let errors = try first.end(by: SIGTERM).errorText
    let command = try #require(errors.firstMatch(of: /run: (.*)/)?.1, "\(errors)")
    _ = try await writer.deleteRange(DeleteRangeRequest("/a/1"))
    let second = try Conversation("sh", ["-c", "exec \(command)"])
    try await eventually { try await copy() == ["2"] }
    #expect(try second.end(by: SIGTERM).status == 0)
  }

  // MARK: Locks and leases

  @Test(
    "A lock is lost with its key, long before its lease would end",
    arguments: ["lock /l --ttl 600 sleep 600", "lock /l --ttl 600 &\nsleep 600", "elect /l me --ttl 600 &\nsleep 600"])
  func deletedKey(script: String) async throws {
    let etcd = try EtcdNode.boot()
    let captured = CapturedSession(etcd)
    let running = run(script, in: captured)
    try await eventually { try await etcd.range(RangeRequest("/l/", "/l0")).count == 1 }
    // A background job first reads its key.
    if script.contains("&") { try await eventually { captured.sink.errors.contains("[1]") } }
    _ = try await etcd.deleteRange(DeleteRangeRequest("/l/", "/l0"))
    #expect(await running.cancellableValue == 1)
    #expect(captured.sink.errors.contains("session expired"))
  }

  @Test("A waiting lock names the holder, and fails once its own lease is gone")
  func waiter() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (0xabc, 600) })
    _ = try await etcd.put(PutRequest("/l/abc", lease: 0xabc))
    let captured = CapturedSession(etcd)
    let running = run("lock /l --ttl 9 true", in: captured)
    try await eventually { captured.sink.errors == "waiting for /l, which is held by /l/abc\n" }
    for lease in try await etcd.leaseLeases(.init()).leases where lease.id != 0xabc {
      _ = try await etcd.leaseRevoke(.with { $0.id = lease.id })
    }
    #expect(await running.cancellableValue == 1)
    #expect(captured.sink.errors.contains("mutex: session is expired"))
  }

  @Test(
    "A script fails if it loses a lease, unless it may have revoked the lease itself",
    arguments: [
      (before: "", revokes: false, flag: "off", status: Int32(1)), ("", true, "all", 0), ("!true", false, "on", 0),
      ("!true", false, "all", 128),
    ])
  func lostLease(before: String, revokes: Bool, flag: String, status: Int32) async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 6) })
    let captured = CapturedSession(etcd)
    let script = """
      :set warnings-as-errors \(flag)
      \(before)
      lease keep-alive 7 &
      \(revokes ? "lease revoke 7" : "")
      await /done --rev 1
      """
    let running = run(script, in: captured)
    try await eventually { captured.sink.errors.contains("[1] keeping") }
    if !revokes { _ = try await etcd.leaseRevoke(.with { $0.id = 7 }) }
    try await eventually { captured.sink.errors.contains("[1] ended") && captured.session.jobs.all.isEmpty }
    _ = try await etcd.put(PutRequest("/done", "1"))
    #expect(await running.cancellableValue == status, "\(captured.sink.errors)")
    #expect(captured.sink.errors.contains("has expired or was revoked") != revokes)
  }

  // MARK: Output

  @Test("A background watch replaces or extends a file", arguments: [(">", ""), (">>", "old\n")])
  func file(sign: String, kept: String) async throws {
    let folder = TemporaryFolder()
    let path = try folder.write("old\n", to: "my log")
    let captured = CapturedSession(try EtcdNode.boot())
    #expect(await run("watch /a \(sign) '\(path)' &\nput /a 1", in: captured).value == 0, "\(captured.sink.errors)")
    #expect(try folder.read("my log") == kept + "PUT\n/a\n1\n")
    #expect(captured.sink.output == "OK\n")
  }

  #if os(Linux)
    @Test("A background watch whose file is full fails its script")
    func fullFile() async throws {
      let captured = CapturedSession(try EtcdNode.boot())
      #expect(await run("watch /a > /dev/full &\nput /a 1", in: captured).value == ExitStatus.io)
      #expect(captured.sink.errors.contains("cannot write to /dev/full"))
    }
  #endif

  @Test("Events from before a watch have no time, and a change of lease is shown")
  func events() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 600) })
    for key in ["/a", "/b"] { _ = try await etcd.put(PutRequest(key, lease: 7)) }
    let captured = CapturedSession(etcd, isTerminal: true)
    #expect(await run("watch / --prefix --rev 3 &\nput /a '' > /dev/null\ndel /b > /dev/null", in: captured).value == 0)
    let lines = captured.sink.output.replacing(/\d\d:\d\d:\d\d/, with: "TIME").split(separator: "\n")
    #expect(
      lines == [
        "[1] replayed PUT /b@3 = ''", "[1] TIME PUT /a@4  lease removed  value unchanged",
        "[1] TIME DELETE /b@5  had lease 0000000000000007",
      ])
  }

  @Test("A second key that sorts before the first is explained")
  func emptyRange() async throws {
    #expect(try await Aftermath("watch get /k").errors.contains("use `watch KEY`"))
  }
}

extension Task where Failure == Never {
  /// Unlike `value`, this lets the test's time limit end a command that waits forever.
  fileprivate var cancellableValue: Success {
    get async { await withTaskCancellationHandler(operation: { await value }, onCancel: { cancel() }) }
  }
}
