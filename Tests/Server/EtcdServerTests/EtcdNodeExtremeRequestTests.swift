import EtcdAPI
import ProtobufWire
import SwiftProtobuf
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

/// Swift stops a program whose numbers overflow. If a request in the log did that, no member could start again.
@Suite(.timeLimit(.minutes(5))) struct EtcdNodeExtremeRequestTests {
  @Test("After requests with extreme values in every field, a node restarts with the same data")
  func everyField() async throws {
    var requests = ExtremeRequests(generator: SeededGenerator(seed: TestSeed.make()))
    for round in 0..<TestTier.count(everyday: 1, merge: 10) {
      let disk = SimulatedDisk(seed: 1)
      let node = try boot(on: disk)
      for _ in 0..<20 {
        for function in EtcdNode.functions { try await call(function, on: node, with: &requests) }
        for _ in 0..<10 {
          try await call(EtcdNode.function(for: RPCs.put), on: node, with: &requests)
          try await call(EtcdNode.function(for: RPCs.txn), on: node, with: &requests)
        }
        _ = try? await node.leaseKeepAlive(requests.next())
        if let watch = try? node.openWatch(requests.next(), id: 0, by: .root) {
          watch.requestProgress()
          for _ in 0..<3 { if case .behind = watch.poll() { watch.replay() } }
        }
        // An alarm would refuse all further writes.
        for alarm in try node.stateMachine.snapshot().alarms.alarms {
          _ = try await node.call(
            RPCs.alarm, .with { ($0.action, $0.memberID, $0.alarm) = (.deactivate, alarm.memberID, alarm.alarm) },
            at: nil)
        }
      }
      let before = try node.stateMachine.snapshot()
      // One way leaves a checkpoint, the other only the log.
      await round.isMultiple(of: 2) ? node.close() : node.closeWithCluster()

      let restarted = try boot(on: disk)
      let keys = try await restarted.range(RangeRequest("\0", "\0")).kvs
      let after = try restarted.stateMachine.snapshot()
      #expect(before.store.revision > 10)
      #expect(try keys == before.range(RangeRequest("\0", "\0")).kvs)
      #expect(after.store.revision == before.store.revision)
      #expect(Set(after.leases.ids) == Set(before.leases.ids))
      #expect(after.access.users == before.access.users && after.access.roles == before.access.roles)
      await restarted.close()
    }
  }

  private func boot(on disk: SimulatedDisk) throws -> EtcdNode {
    var configuration = NodeConfiguration(.folder("/data"))
    configuration.bcryptCost = 4
    return try EtcdNode.boot(configuration, in: NodeEnvironment(runtime: SteppedRuntime(), disk: disk, seed: 1))
  }

  private func call<Function: AnyNodeFunction>(
    _ function: Function, on node: EtcdNode, with requests: inout ExtremeRequests
  ) async throws {
    let request: Function.Request = try requests.next()
    _ = try? await node.answer { function.answer(node, request, .root, $0) }
  }
}

/// Fills messages of any type with a few values, so that they often refer to each other.
private struct ExtremeRequests {
  private static let numbers: [Int64] = [
    1, 2, 3, -1, -2, 1 << 31, 1 << 32, 9_000_000_000, .max - 1, .max, .min + 1, .min,
  ]
  private static let strings = ["", "\0", "a", "b", "a\0", "\u{e9}", "e\u{301}"].map { Array($0.utf8) }

  var generator: SeededGenerator

  mutating func next<Request: Message>() throws -> Request {
    try Request(serializedBytes: message(Request.protoMessageName, depth: 0))
  }

  private mutating func message(_ name: String, depth: Int) -> [UInt8] {
    var wire: [UInt8] = []
    for field in MessageSchema.etcd.messages[name]! where depth < 5 {
      func add(_ number: Int64) {
        wire.append(varint: UInt64(field.number << 3))
        wire.append(varint: UInt64(bitPattern: number))
      }
      func add(_ bytes: [UInt8]) {
        wire.append(varint: UInt64(field.number << 3 | 2))
        wire.append(varint: UInt64(bytes.count))
        wire += bytes
      }
      // Most requests need their keys and names, and few are valid with many options.
      let counts = field.isRepeated ? [0, 1, 1, 2] : [.bytes, .string].contains(field.kind) ? [1] : [0, 0, 1]
      for _ in 0..<pick(counts) {
        switch field.kind {
        case .message(let name): add(message(name, depth: depth + 1))
        case .bytes: add(pick(Self.strings + [[0xff]]))
        case .string: add(pick(Self.strings))
        case .bool: add(1)
        case .int64, .uint64, .uint32: add(pick(Self.numbers))
        case .enumeration: add(pick([1, 1, 2, 2, 3, 4, -1, Int64(Int32.max)]))
        }
      }
    }
    return wire
  }

  private mutating func pick<Value>(_ values: [Value]) -> Value { values.randomElement(using: &generator)! }
}
