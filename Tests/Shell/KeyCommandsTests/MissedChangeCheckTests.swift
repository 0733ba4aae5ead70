import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import TestSupport
import Testing

@testable import KeyCommands
@testable import ShellTestSupport

@Suite("Changes that a watch has missed", .timeLimit(.minutes(3)))
struct MissedChangeCheckTests {
  @Test("A difference is reported exactly if the keys have changed since the watch was lost", arguments: [false, true])
  func randomWrites(usesPattern: Bool) async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let etcd = try EtcdNode.boot()
    let range = KeyRange(prefix: "/w/".data)
    let filter = KeyFilter(patterns: usesPattern ? [KeyPattern(Array("/w/*".utf8))] : [])
    func keys() async throws -> [KeyValue] { try await etcd.range(RangeRequest(range)).kvs }
    func write() async throws -> [Event] {
      var events: [Event] = []
      for _ in 0..<Int.random(in: 0...3, using: &random) {
        let key = ["/w/a", "/w/b", "/w/c", "/other"].randomElement(using: &random)!
        var event = Event()
        if Bool.random(using: &random) {
          _ = try await etcd.put(PutRequest(key, "1"))
          event.kv = try await etcd.range(RangeRequest(key)).kvs[0]
        } else {
          let response = try await etcd.deleteRange(DeleteRangeRequest(key))
          if response.deleted == 0 { continue }
          event.type = .delete
          event.kv.modRevision = response.header.revision
        }
        if key != "/other" { events.append(event) }
      }
      return events
    }
    for round in 0..<300 {
      let start = Bool.random(using: &random) ? try await etcd.currentRevision() + 1 : 0
      let past = try await write()
      let check = MissedChangeCheck(usesPattern ? .all : range, filter, from: start, on: etcd)
      if start > 0 { check.record(past) }
      try await check.verify {}
      check.record(try await write())
      let known = try await keys()
      _ = try await write()
      let revision = try await etcd.put(PutRequest("/other", "1")).header.revision
      _ = try await etcd.call(RPCs.compact, .with { $0.revision = revision })
      let isReported = (try? await check.verify {}) == nil
      let hasChanged = try await keys() != known
      #expect(isReported == hasChanged, "round \(round)")
    }
  }

  @Test("Changes before a future start revision are not missed")
  func futureStart() async throws {
    let etcd = try EtcdNode.boot()
    let check = MissedChangeCheck(KeyRange(key: "/a".data), KeyFilter(), from: 3, on: etcd)
    for key in ["/a", "/other", "/a"] {
      try await check.verify {}
      _ = try await etcd.put(PutRequest(key, "1"))
    }
    await #expect(throws: EtcdError.self) { try await check.verify {} }
  }

  @Test("Keys-only results without leases, as from etcd 3.7, are the same history", arguments: ["/a", "/renamed"])
  func upgrade(firstKey: String) async throws {
    let old = try EtcdNode.boot()
    let new = try EtcdNode.boot()
    for (etcd, first) in [(old, "/a"), (new, firstKey)] {
      _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 600) })
      for key in [first, "/b"] { _ = try await etcd.put(PutRequest(key, lease: 7)) }
    }
    var mark = HistoryMark()
    mark.record(try await HistoryMark.Sample(of: WatchCreateRequest(KeyRange.all, from: 0), on: old))
    let change = try await mark.compare(with: IndexOnlyEtcd(base: new), reading: Data(), isThorough: true).change
    #expect(change == (firstKey == "/a" ? nil : .otherContents(at: 3)))
  }
}
