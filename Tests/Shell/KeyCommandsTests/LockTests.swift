import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import TestSupport
import Testing

@testable import KeyCommands
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

@Suite("Clients waiting for a lock", .timeLimit(.minutes(1)))
struct LockTests {
  /// Like a proxy that has lost its own watch.
  private final class WithoutEvents: EtcdWrapper {
    let base: any Etcd
    let beforeWatch: @Sendable () async -> Void

    init(_ base: any Etcd, beforeWatch: @escaping @Sendable () async -> Void) {
      self.base = base
      self.beforeWatch = beforeWatch
    }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      try await base.call(rpc, request, at: endpoint)
    }

    func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
      await beforeWatch()
      return try await base.watch(.with { $0.key = "never written".data })
    }
  }

  @Test("At its timeout, a waiter whose watch is silent takes a lock that has become free, and keeps others out")
  func silentWatch() async throws {
    let etcd = try EtcdNode.boot()
    let holder = try await KeptLease(etcd, timeToLive: 60)
    let held = try await lock(holder, on: etcd)
    let waiter = CapturedSession(WithoutEvents(etcd) { await holder.revoke() })
    try await waiter.run("lock /lock --timeout 3s &")
    let queue = try await line(on: etcd)
    #expect(queue.count == 1 && queue != [held.key])

    let late = CapturedSession(etcd)
    let attempt = Statement(words: ["lock", "/lock", "--timeout", "0", "true"].map { Word($0) })
    let error = await #expect(throws: ShellError.self) { try await late.session.run(attempt) }
    #expect(error?.status == ExitStatus.conditionFailed)
    #expect(try await line(on: etcd) == queue)
    await waiter.session.end()
  }

  @Test("A client that waits for a lock below its own name is not listed as the holder")
  func nested() async throws {
    let etcd = try EtcdNode.boot()
    for (key, lease) in [("/jobs/a/1", Int64(1)), ("/jobs/2", 2)] {
      _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (lease, 600) })
      _ = try await etcd.put(PutRequest(key, lease: lease))
    }
    let captured = CapturedSession(etcd)
    #expect(await captured.run(ScriptReader(name: "-", text: Array("locks".utf8))) == 0)
    #expect(captured.sink.output.contains(/\/jobs\W+waits/) && captured.sink.output.contains(/\/jobs\/a\W+held/))
    #expect(
      captured.sink.errors
        == "/jobs is blocked by the key /jobs/a/1, because etcd treats every key under a lock's name as a waiting client\n"
    )
  }

  @Test("Clients get the lock one after another, in the order they came")
  func inOrder() async throws {
    let etcd = try EtcdNode.boot()
    let holder = try await KeptLease(etcd, timeToLive: 60)
    _ = try await lock(holder, on: etcd)
    let (order, report) = AsyncStream.makeStream(of: Int.self)
    var waiting: [Task<Void, any Error>] = []
    for number in 0..<5 {
      let lease = try await KeptLease(etcd, timeToLive: 60)
      waiting.append(
        Task {
          let own = try await lock(lease, on: etcd)
          #expect(try await line(on: etcd).first == own.key)
          report.yield(number)
          await lease.revoke()
        })
      try await eventually { try await line(on: etcd).count >= number + 2 }
    }
    await holder.revoke()
    for task in waiting { try await task.value }
    report.finish()
    #expect(await order.reduce(into: []) { $0.append($1) } == [0, 1, 2, 3, 4])
    #expect(try await line(on: etcd) == [])
  }

  @Test("A cancelled client leaves no trace, and the clients behind it move up")
  func cancelled() async throws {
    let etcd = try EtcdNode.boot()
    let holder = try await KeptLease(etcd, timeToLive: 60)
    let held = try await lock(holder, on: etcd)
    let captured = CapturedSession(etcd, mode: .script)
    let waiter = Task { try await captured.session.run(Statement(words: ["lock", "/lock", "true"].map { Word($0) })) }
    try await eventually { try await line(on: etcd).count >= 2 }
    waiter.cancel()
    await #expect(throws: (any Error).self) { try await waiter.value }
    #expect(try await etcd.leaseLeases(.init()).leases.map(\.id) == [holder.id])
    #expect(try await line(on: etcd) == [held.key])
    await holder.revoke()
  }

  @Test(
    "With a trailing &, a lock is held while other commands run, and unwatch releases it",
    arguments: ["lock /lock &", "elect /lock me &"])
  func background(line: String) async throws {
    let etcd = try EtcdNode.boot()
    let captured = CapturedSession(etcd)
    try await captured.run("\(line)\nput a 1")
    #expect(try await self.line(on: etcd).count == 1)
    try await captured.run("unwatch 1")
    #expect(try await self.line(on: etcd) == [])
    #expect(try await etcd.leaseLeases(.init()).leases.isEmpty)
    try await captured.run(line)
    await captured.session.end()
    #expect(captured.sink.errors.split(separator: "\n").count == 2, "\(captured.sink.errors)")
  }

  @Test("A lease is kept alive in the background, and its end is reported")
  func keptLease() async throws {
    let etcd = try EtcdNode.boot()
    let lease = try await etcd.leaseGrant(.with { $0.ttl = 2 }).id
    let captured = CapturedSession(etcd)
    let words = ["lease", "keep-alive", String(lease, radix: 16)].map { Word($0) }
    try await captured.session.run(Statement(words: words, isBackground: true))
    _ = try await etcd.leaseRevoke(.with { $0.id = lease })
    try await eventually { captured.sink.errors.contains("[1] ended: keeping the lease ") }
    await captured.session.end()
  }

  @Test("A client that loses its place while waiting gets an error")
  func lost() async throws {
    let etcd = try EtcdNode.boot()
    let holder = try await KeptLease(etcd, timeToLive: 60)
    _ = try await lock(holder, on: etcd)
    let second = try await KeptLease(etcd, timeToLive: 60)
    let waiter = Task { try await lock(second, on: etcd) }
    try await eventually { try await line(on: etcd).count >= 2 }
    _ = try await etcd.leaseRevoke(.with { $0.id = second.id })
    await holder.revoke()
    await #expect(throws: EtcdError.sessionExpired) { try await waiter.value }
  }

  @Test("Revoking a client's lease ends its wait")
  func leaseRevoked() async throws {
    let etcd = try EtcdNode.boot()
    let lease = try await KeptLease(etcd, timeToLive: 2)
    _ = try await etcd.leaseRevoke(.with { $0.id = lease.id })
    try await lease.waitUntilGone()
  }

  private func lock(_ lease: KeptLease, on etcd: EtcdNode) async throws -> LockResponse {
    try await LockRecipe(etcd).lock(.with { ($0.name, $0.lease) = ("/lock".data, lease.id) })
  }

  /// The keys in the lock's queue, the first one first.
  private func line(on etcd: EtcdNode) async throws -> [Data] {
    let places = try await etcd.range(RangeRequest("/lock/", "/lock0")).kvs
    return places.sorted { $0.createRevision < $1.createRevision }.map(\.key)
  }
}
