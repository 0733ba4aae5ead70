import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellCore
@testable import ShellTestSupport

@Suite("A lock or lease that is lost", .timeLimit(.minutes(5)))
struct LockLossTests {
  /// Grants leases, and then never answers.
  private struct Frozen: EtcdWrapper {
    let base: any Etcd

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if request is LeaseGrantRequest { return try await base.call(rpc, request, at: endpoint) }
      throw await silence()
    }

    func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
      throw await silence()
    }

    private func silence() async -> EtcdError {
      try? await Task.sleep(for: .seconds(3600))
      return .cancelled
    }
  }

  @Test("The loss waits neither for the answer to a renewal nor for that to the revocation")
  func silentServer() async throws {
    let node = try EtcdNode.boot()
    let lease = try await KeptLease(Frozen(base: node), timeToLive: 2)
    try await lease.waitForLoss()
    await lease.revoke()
    await node.close()
  }

  @Test("The prompt says so, and stops the lock's program")
  func program() async throws {
    let (etcd, home) = (try await RealEtcd.start(.etch), TemporaryFolder())
    let terminal = try PseudoTerminal.prompt(["--endpoints", etcd.clientURL], home: home)
    // On a slow machine, a lock may be lost before its program has started.
    try await eventually {
      terminal.type("lock /q --ttl 3 -- sh -c 'echo runs $((20 + 3)); exec sleep 3600'\r")
      return (try? terminal.wait(for: "runs 23", seconds: 20)) != nil
    }
    etcd.freeze()
    try terminal.wait(for: "stopping sh, because the lock was lost", seconds: 120)
    try terminal.wait(for: "the lock was lost while sh was running", seconds: 120)
  }

  @Test(
    "A lock is lost with its key, long before its lease would end",
    arguments: ["lock /l --ttl 600 sleep 600", "lock /l --ttl 600 &\nsleep 600", "elect /l me --ttl 600 &\nsleep 600"])
  func deletedKey(script: String) async throws {
    let etcd = try EtcdNode.boot()
    let captured = CapturedSession(etcd)
    let running = captured.start(script)
    try await eventually { try await etcd.range(RangeRequest("/l/", "/l0")).count == 1 }
    // A background job first reads its key.
    if script.contains("&") { try await eventually { captured.sink.errors.contains("[1]") } }
    _ = try await etcd.deleteRange(DeleteRangeRequest("/l/", "/l0"))
    #expect(await running.cancellableValue == 1)
    #expect(captured.sink.errors.contains("session expired"))
  }

  @Test("A single command stops its program when the lock is lost, except under the name etcdctl")
  func singleCommand() async throws {
    let etcd = try await RealEtcd.start(.etch)
    let output = try await runInShell(
      """
      export ETCDCTL_ENDPOINTS=\(etcd.clientURL); ln -s "$ETCH" etcdctl
      etch lock /l -- sh -c 'etch del $ETCD_LOCK_KEY >/dev/null; sleep 600' 2>/dev/null; echo $?
      ./etcdctl lock /l -- sh -c 'etch del $ETCD_LOCK_KEY'; echo $?
      """)
    #expect(output.text == "1\n1\n0\n", "\(output)")
  }

  @Test(
    "A program under a lock and its children are killed with etch",
    arguments: [
      "lock /l -- sh job", "lock /l -- env -i /bin/sh job", "-c 'lock /l &' -c '!sh job'",
      "-c 'lock /l &' -c '!sh job &' -c 'sleep 600'",
    ])
  func killed(arguments: String) async throws {
    // The pipe ends only when the last process that could write to it is gone.
    let output = try await runInShell(
      """
      echo 'sleep 600 & echo started; kill -9 $(cat pid); wait' > job
      { sh -c 'echo $$ > pid; exec etch --nodes 1 "$@"' sh \(arguments); } 2>&1 | grep -o 'started\\|killed sleep'
      """)
    #expect(output.text == "started\nkilled sleep\n", "\(output)")
  }

  #if os(Linux)
    @Test("A program under a lock is killed with etch even without /bin/sh", .needsUserNamespaces)
    func killedWithoutShell() async throws {
      let output = try await runInShell(
        """
        echo 'sleep 600 & echo started; kill -9 $PPID; wait' > job; cp "$(command -v bash)" shell
        unshare -Urm ./shell -c 'mount --bind /dev/null /bin/sh && exec etch --nodes 1 lock /l -- ./shell job' 2>&1 |
          grep -o 'started\\|killed sleep'
        """)
      #expect(output.text == "started\nkilled sleep\n", "\(output)")
    }
  #endif

  @Test("A lock outlasts an outage at the end of its program")
  func outageAtEnd() async throws {
    let folder = TemporaryFolder()
    let failureCount = Mutex(0)
    let etcd = FarEtcd(try EtcdNode.boot()) { request, _ in
      guard request is RangeRequest, access(folder.file("done"), F_OK) == 0 else { return }
      let count = failureCount.withLock { exchange(&$0, with: $0 + 1) }
      if count < 3 { throw EtcdError(.unavailable, "connection refused") }
    }
    try await CapturedSession(etcd).run("lock /l --ttl 600 -- touch \(folder.file("done"))")
    #expect(failureCount.withLock { $0 } > 3)
  }

  @Test("A background program survives a script that releases its lock and ends")
  func released() async throws {
    let output = try await runInShell(
      """
      mkfifo gate
      { etch --nodes 1 -c 'lock /l &' -c '!cat gate &' 2>/dev/null; echo survived > gate; } | tail -n 1
      """)
    #expect(output.text == "survived\n", "\(output)")
  }

  @Test("A waiting lock names the holder, and fails once its own lease is gone")
  func waiter() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (0xabc, 600) })
    _ = try await etcd.put(PutRequest("/l/abc", lease: 0xabc))
    let captured = CapturedSession(etcd)
    let running = captured.start("lock /l --ttl 9 true")
    try await eventually { captured.sink.errors == "waiting for /l, which is held by /l/abc\n" }
    for lease in try await etcd.leaseLeases(.init()).leases where lease.id != 0xabc {
      _ = try await etcd.leaseRevoke(.with { $0.id = lease.id })
    }
    #expect(await running.cancellableValue == 1)
    #expect(captured.sink.errors.contains("mutex: session is expired"))
  }

  @Test(
    "A script fails if it loses a lease, unless it has revoked the lease itself",
    arguments: [
      (before: "", revokes: false, flag: "off", status: Int32(1)), ("", true, "all", 0), ("!true", false, "off", 1),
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
    let running = captured.start(script)
    try await eventually { captured.sink.errors.contains("[1] keeping") }
    if !revokes { _ = try await etcd.leaseRevoke(.with { $0.id = 7 }) }
    try await eventually { captured.sink.errors.contains("[1] ended") && captured.session.jobs.all.isEmpty }
    _ = try await etcd.put(PutRequest("/done", "1"))
    #expect(await running.cancellableValue == status, "\(captured.sink.errors)")
    #expect(captured.sink.errors.contains("has expired or was revoked") != revokes)
  }
}
