import EtcdAPI
import EtcdState
import Foundation
import Platform
import TestSupport
import Testing

@testable import EtcdServer

@Suite("A node measures responses, events and leases", .timeLimit(.minutes(3))) struct ResponseMemoryTests {
  private static let value = String(repeating: "x", count: 100_000)
  private static let deletion = DeleteRangeRequest.with {
    ($0.key, $0.rangeEnd, $0.prevKv) = (Data("k".utf8), Data("l".utf8), true)
  }
  private var configuration = NodeConfiguration.inMemory

  init() {
    let budget = MemoryBudget(bytes: 1 << 20) { _ in 1 << 20 }
    configuration.responseMemory = { budget }
  }

  /// A node with 2 MB of values, and room for a response of 1 MB.
  private func filledNode() async throws -> EtcdNode {
    let node = try EtcdNode.boot(configuration)
    for number in 10..<30 { _ = try await node.put(PutRequest("k\(number)", Self.value)) }
    return node
  }

  @Test(
    "A transaction whose response doesn't fit is refused, and changes nothing",
    arguments: [
      [.range("k", "l")], Array(repeating: .range("k10"), count: 20),
      [.put("a"), .txn(TxnRequest([.range("k", "l")]))],
      [.with { $0.requestDeleteRange = deletion }], [.put("a", value)] + Array(repeating: .range("a"), count: 20),
      (10..<30).map { number in
        .with { $0.requestPut = .with { ($0.key, $0.prevKv) = (Data("k\(number)".utf8), true) } }
      },
    ] as [[RequestOp]])
  func transaction(operations: [RequestOp]) async throws {
    let node = try await filledNode()
    await #expect(throws: EtcdError.noMemoryForResponse) { try await node.txn(TxnRequest(operations)) }
    #expect(node.revision == 21)
    let otherBranch = TxnRequest(if: [.version("k10", .equal, 1)], [.range("k10", "k12")], else: operations)
    #expect(try await node.txn(otherBranch).responses[0].responseRange.kvs.count == 2)
  }

  @Test("A read or a deletion is refused only for what it returns")
  func ranges() async throws {
    let node = try await filledNode()
    await #expect(throws: EtcdError.noMemoryForResponse) { try await node.range(RangeRequest("k", "l")) }
    await #expect(throws: EtcdError.noMemoryForResponse) { try await node.deleteRange(Self.deletion) }
    var keysOnly = RangeRequest("k", "l")
    keysOnly.keysOnly = true
    #expect(try await node.range(keysOnly).kvs.count == 20)
    #expect(try await node.deleteRange(DeleteRangeRequest("k", "l")).deleted == 20)
  }

  @Test("A committed entry is applied, whether or not its reply fits or is awaited", arguments: [true, false])
  func committed(isAwaited: Bool) async throws {
    let node = try await filledNode()
    let entry = AppliedEntry(
      command: .deleteRange(Self.deletion), caller: .root, demand: isAwaited ? .reserved(0) : .none)
    switch node.applyInMemory([entry])[0] {
    case .success(.deleteRange(let response)): #expect(!isAwaited && response.deleted == 20 && response.prevKvs.isEmpty)
    case .failure(let error): #expect(isAwaited && error == .noMemoryAfterWrite)
    default: Issue.record("not a deletion's result")
    }
    #expect(node.stateMachine.keyCount == 0)
  }

  @Test(
    "A watch whose events don't fit ends with the reason, and others continue", arguments: [true, false], [true, false])
  func watch(isRemote: Bool, isFragmented: Bool) async throws {
    let node = try await filledNode()
    var request = WatchCreateRequest(prefix: "k")
    request.fragment = isFragmented
    let plain = try node.openWatch(request, id: 1, by: .root, isRemote: isRemote)
    request.prevKv = true
    let large = try node.openWatch(request, id: 2, by: .root, isRemote: isRemote)
    _ = try await (plain.next(), large.next(), node.deleteRange(DeleteRangeRequest("k", "l")))
    _ = try await node.put(PutRequest("k"))
    let end = try #require(try await large.next())
    #expect(end.canceled && end.events.isEmpty && end.header.revision == 0 && end.cancelReason.contains("revision 22"))
    #expect(try await large.next() == nil)
    #expect(try await plain.next()?.events.count == 20)
  }

  @Test("Leases, long keys and kept values count towards the limit")
  mutating func limit() async throws {
    configuration.memoryBytes = 1 << 20
    func countUntilFull(_ write: (EtcdNode, Int) async throws -> Void) async throws -> Int {
      let node = try EtcdNode.boot(configuration)
      for count in 0..<10_000 {
        do { try await write(node, count) } catch let error as EtcdError where error.isMemoryFull { return count }
      }
      return .max
    }
    #expect(try await countUntilFull { node, _ in _ = try await node.leaseGrant(.with { $0.ttl = 600 }) } == 2048)
    // Deleting a key copies it, so each counts twice.
    #expect(try await countUntilFull { _ = try await $0.put(PutRequest("\($1)" + Self.value)) } == 6)
    configuration.memoryBytes = 4 << 20
    let node = try await filledNode()
    for number in 30..<50 { _ = try await node.put(PutRequest("k\(number)", Self.value)) }
    let touches = (10..<50).map { number in
      RequestOp.with { $0.requestPut = .with { ($0.key, $0.ignoreValue) = (Data("k\(number)".utf8), true) } }
    }
    await #expect(throws: EtcdError.memoryFull(limit: 4 << 20)) { try await node.txn(TxnRequest(touches)) }
  }
}
