import EtcdAPI
import EtcdServer
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import ClusterCommands
@testable import EtcdShell
@testable import Keyspace
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Mirrors", .timeLimit(.minutes(1)))
struct MirrorTests {
  /// Fails one call.
  private final class Interrupted: EtcdWrapper {
    let base: any Etcd
    private let callsLeft: Atomic<Int>

    init(_ base: any Etcd, atCall number: Int) {
      self.base = base
      callsLeft = Atomic(number)
    }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if callsLeft.subtract(1, ordering: .relaxed).newValue == 0 { throw .stopped }
      return try await base.call(rpc, request, at: endpoint)
    }
  }

  /// Like a slow link: a transaction above a size times out.
  private final class Slow: EtcdWrapper {
    let base: any Etcd
    let bytesMax = Atomic(20_000)

    init(_ base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let size = (request as? TxnRequest)?.success.reduce(0) { $0 + $1.requestPut.value.count } ?? 0
      if size > bytesMax.load(ordering: .relaxed) { throw EtcdError(.deadlineExceeded, "context deadline exceeded") }
      return try await base.call(rpc, request, at: endpoint)
    }
  }

  /// Confirms one transaction, fails the next, and then continues without its data.
  private final class WipedAfterOneBatch: EtcdWrapper {
    private let original: EtcdNode
    private let replacement: EtcdNode
    private let batchCount = Atomic(0)

    init() throws {
      original = try EtcdNode.boot()
      replacement = try EtcdNode.boot()
    }

    var base: any Etcd { batchCount.load(ordering: .relaxed) < 2 ? original : replacement }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      if let txn = request as? TxnRequest, !txn.success.isEmpty, batchCount.add(1, ordering: .relaxed).newValue == 2 {
        throw EtcdError(.unavailable, "connection reset")
      }
      return try await base.call(rpc, request, at: endpoint)
    }
  }

  /// Like a stalled member: one transaction times out, and is applied later.
  private final class Stalling: EtcdWrapper {
    let base: any Etcd
    let stallsNext = Atomic(false)
    /// True to apply that transaction at once, as if a failover had lost only its response.
    let losesResponse = Atomic(false)
    let deniesReads = Atomic(false)
    private let held = Mutex<TxnRequest?>(nil)

    init(_ base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let reads = (request as? TxnRequest)?.success.map(\.requestRange) ?? [request as? RangeRequest ?? RangeRequest()]
      if deniesReads.load(ordering: .relaxed), reads.contains(where: { $0.key == "a".data }) { throw .permissionDenied }
      if let txn = request as? TxnRequest, stallsNext.exchange(false, ordering: .relaxed) {
        held.withLock { $0 = txn }
        if losesResponse.load(ordering: .relaxed) { _ = try await base.txn(txn) }
        throw .timeout
      }
      return try await base.call(rpc, request, at: endpoint)
    }

    func recover() async throws { _ = try await base.txn(try #require(held.withLock { $0 })) }
  }

  private func put(_ etcd: EtcdNode, _ key: String, _ value: String) async throws {
    _ = try await etcd.put(PutRequest(key, value))
  }

  private func contents(_ etcd: EtcdNode) async throws -> [String: String] {
    let all = KeyRange.all
    let kvs = try await etcd.range(
      .with {
        $0.key = all.key
        $0.rangeEnd = all.end
      }
    ).kvs
    return Dictionary(
      uniqueKeysWithValues: kvs.map {
        (String(decoding: $0.key, as: UTF8.self), String(decoding: $0.value, as: UTF8.self))
      })
  }

  @Test("The first copy waits for a source that has answered before")
  func interruptedSource() async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    for number in 0..<100 { try await put(source, "/app/\(number)", "\(number)") }
    await #expect(throws: EtcdError.stopped) {
      try await Mirror(from: Interrupted(source, atCall: 1), Data(), to: destination, Data()).run()
    }
    let mirror = Mirror(from: Interrupted(source, atCall: 2), Data(), to: destination, Data())
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision != nil }
    #expect(try await contents(destination) == contents(source))
  }

  @Test("After a timeout, the first copy sends less and repeats no confirmed write, but a revision stays whole")
  func slowDestination() async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    let value = String(repeating: "x", count: 1000)
    for number in 0..<100 { try await put(source, "old\(number)", value) }
    let link = Slow(destination)
    let hasTimedOut = Atomic(false)
    let mirror = Mirror(
      from: source, Data(), to: link, Data(),
      destinationOutage: Outage { if $0 != nil { hasTimedOut.store(true, ordering: .relaxed) } })
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision != nil }
    let copied = try await destination.range(RangeRequest("old", "ole")).kvs
    #expect(copied.count == 100 && copied.allSatisfy { $0.version == 1 })

    hasTimedOut.store(false, ordering: .relaxed)
    _ = try await source.txn(.with { $0.success = (0..<100).map { RequestOp.put("new\($0)", value) } })
    try await eventually { hasTimedOut.load(ordering: .relaxed) }
    link.bytesMax.store(.max, ordering: .relaxed)
    try await eventually { mirror.count == 200 }
    #expect(try await Set(destination.range(RangeRequest("new", "nex")).kvs.map(\.modRevision)).count == 1)
  }

  @Test("A key that one revision deletes and puts again survives a retry")
  func deletedAndPut() async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    try await put(source, "a", "old")
    let link = Slow(destination)
    let outage = Outage { _ in link.bytesMax.store(.max, ordering: .relaxed) }
    let mirror = Mirror(from: source, Data(), to: link, Data(), destinationOutage: outage)
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision != nil }

    link.bytesMax.store(0, ordering: .relaxed)
    let deletion = RequestOp.with { $0.requestDeleteRange.range = KeyRange(from: "a".data) }
    _ = try await source.txn(.with { $0.success = [deletion, .put("a", "new")] })
    try await eventually { mirror.count == 3 }
    #expect(try await contents(destination) == contents(source))
  }

  /// Starts a mirror, whose write of `late` to the key a times out, and is followed by `newer`. Nil is a deletion.
  private func afterTimeout(
    late: String?, newer: String?, isWriteOnly: Bool,
    _ body: (Mirror, _ source: EtcdNode, _ destination: EtcdNode, Stalling) async throws -> Void
  ) async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    try await put(source, "a", "0")
    let member = Stalling(destination)
    member.deniesReads.store(isWriteOnly, ordering: .relaxed)
    let mirror = Mirror(from: source, Data(), to: member, Data())
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.count == 1 }
    member.stallsNext.store(true, ordering: .relaxed)
    for value in [late, newer] {
      _ = try await source.txn(TxnRequest([value.map { .put("a", $0) } ?? .delete("a")]))
    }
    try await eventually { mirror.count == 3 }
    try await mirror.checkLateWrites(isLast: true)
    try await body(mirror, source, destination, member)
  }

  @Test(
    "A late write stops the mirror with an error that names its key",
    arguments: [("1", "2"), ("1", nil), (nil, "2")] as [(String?, String?)], [false, true])
  func lateWrite(values: (late: String?, newer: String?), isWriteOnly: Bool) async throws {
    try await afterTimeout(late: values.late, newer: values.newer, isWriteOnly: isWriteOnly) {
      mirror, _, copy, member in
      try await member.recover()
      let revision = copy.revision
      let error = await #expect(throws: ShellError.self) { try await mirror.checkLateWrites(isLast: true) }
      #expect(error?.message.hasSuffix("these keys: a") == true && copy.revision == revision)
    }
  }

  @Test(
    "Another client's value stays, and stops the mirror only if it could be the late write",
    arguments: [("cutover", false, false), ("1", false, true), ("cutover", true, true)])
  func otherClient(value: String, isWriteOnly: Bool, stops: Bool) async throws {
    try await afterTimeout(late: "1", newer: "2", isWriteOnly: isWriteOnly) { mirror, _, destination, _ in
      try await put(destination, "a", value)
      let result: Void? = try? await mirror.checkLateWrites(isLast: true)
      let stored = try await contents(destination)["a"]
      #expect((result == nil) == stops && stored == value)
    }
  }

  @Test("Deletions and further failovers don't look like a late write", arguments: [false, true])
  func failovers(isWriteOnly: Bool) async throws {
    try await afterTimeout(late: "1", newer: "2", isWriteOnly: isWriteOnly) { mirror, source, destination, member in
      member.losesResponse.store(true, ordering: .relaxed)
      for (index, operation) in [RequestOp.put("b", "1"), .delete("b"), .delete("a"), .put("a", "3")].enumerated() {
        member.stallsNext.store(index != 1, ordering: .relaxed)
        _ = try await source.txn(TxnRequest([operation]))
        try await eventually { mirror.count == 4 + index }
        try await mirror.checkLateWrites(isLast: true)
      }
      let copied = try await contents(destination)
      #expect(copied == ["a": "3"])
    }
  }

  @Test("A mirror stops if the destination has lost a batch that a retry skips")
  func wipeBetweenBatches() async throws {
    let source = try EtcdNode.boot()
    for key in ["a", "b", "c", "d"] { try await put(source, key, "1") }
    let mirror = Mirror(from: source, Data(), to: try WipedAfterOneBatch(), Data(), operationsMax: 2)
    let hasEnded = Atomic(false)
    let running = Task {
      defer { hasEnded.store(true, ordering: .relaxed) }
      try await mirror.run()
    }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision != nil || hasEnded.load(ordering: .relaxed) }
    try #require(mirror.resumeRevision == nil)
    let error = await #expect(throws: EtcdError.self) { try await running.value }
    #expect(error?.message == "the destination's history went back")
  }

  @Test("A destination's error names it, and advises its own flags")
  func destinationError() async throws {
    let destination = try await RealEtcd.start(.etch)
    _ = try await etch("--endpoints", destination.clientURL, input: "user add root:secret\nauth enable\n")
    let errors = try await etch("--nodes", "1", input: "put /a 1\nmake-mirror \(destination.clientURL)\n").errorText
    #expect(errors.contains("user name is empty") && errors.contains("the destination \(destination.clientURL)"))
    #expect(errors.contains("--dest-user") && !errors.contains("--user"))
  }

  @Test("A mirror copies existing keys and every later change to another prefix")
  func follows() async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    for number in 0..<2500 { try await put(source, "/app/\(number)", "\(number)") }
    try await put(source, "/other", "not copied")
    try await put(destination, "/kept", "1")
    let mirror = Mirror(from: source, "/app/".data, to: destination, "/copy/".data)
    let running = Task { try await mirror.run() }
    try await eventually { mirror.count >= 2500 }

    try await put(source, "/app/0", "changed")
    _ = try await source.deleteRange(DeleteRangeRequest("/app/1"))
    // Deletes more keys in one revision than fit into one transaction.
    _ = try await source.deleteRange(DeleteRangeRequest("/app/2", "/app/3"))
    try await put(source, "/app/new", "1")
    let expected = Dictionary(
      uniqueKeysWithValues: try await contents(source).filter { $0.key.hasPrefix("/app/") }.map {
        ("/copy/" + $0.key.dropFirst(5), $0.value)
      })
    try await eventually { try await contents(destination)["/copy/new"] != nil }
    #expect(try await contents(destination) == expected.merging(["/kept": "1"]) { $1 })
    running.cancel()
    await #expect(throws: (any Error).self) { try await running.value }
  }

  @Test("A mirror can begin at a revision, and keep to the destination's limit of operations")
  func fromRevision() async throws {
    let source = try EtcdNode.boot()
    var configuration = NodeConfiguration.inMemory
    configuration.maxTxnOps = 2
    let destination = try EtcdNode.boot(configuration)
    for number in 0..<5 { try await put(source, "old\(number)", "1") }
    _ = try await source.txn(
      .with { $0.success = (0..<5).map { RequestOp.put("new\($0)", "1") } })
    let mirror = Mirror(from: source, Data(), startingAt: 6, to: destination, Data(), operationsMax: 2)
    let running = Task { try await mirror.run() }
    try await eventually { mirror.count >= 6 }
    #expect(try await contents(destination).keys.sorted() == (0..<5).map { "new\($0)" } + ["old4"])
    running.cancel()
    _ = await running.result
  }

  @Test("Values that are too large for one transaction are copied in several")
  func largeValues() async throws {
    let (source, destination) = (try EtcdNode.boot(), try EtcdNode.boot())
    let value = String(repeating: "x", count: 400_000)
    for number in 0..<8 { try await put(source, "k\(number)", value) }
    let mirror = Mirror(from: source, Data(), to: destination, "m/".data)
    let running = Task { try await mirror.run() }
    try await eventually { mirror.count >= 8 }
    #expect(try await contents(destination).keys.sorted() == (0..<8).map { "m/k\($0)" })
    running.cancel()
    _ = await running.result
  }
}
