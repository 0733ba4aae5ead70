import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import LineEditing
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Tab on a remote cluster", .timeLimit(.minutes(2)))
struct KeyListerTests {
  @Test(
    "lists the first of 150 directories in four round trips, if their numbers have one length",
    arguments: [("/%03d/", 4), ("/dir-%03d/", 4), ("/dir%d/", 7)])
  func first(format: String, most: Int) async throws {
    let names = (0..<150).map { String(format: format, $0) }.sorted()
    var level = DirectoryLister(
      below: "/".data, on: StubEtcd(keys: names.flatMap { name in (0..<120).map { name + "\($0)" } }))
    var roundTrips = 0
    // One more than are shown tells that there are more.
    while level.frontier?.lexicographicallyPrecedes(KeyRange.end(ofPrefix: names[KeyLister.limit].data)) == true {
      _ = try await level.read()
      roundTrips += 1
    }
    #expect(roundTrips <= most)
  }

  @Test("takes one request while nothing changes, and shows every change")
  func again() async throws {
    let node = try await EtcdNode.boot(with: (0..<300).map { KeyValue("/d\($0 % 2)/\($0)".data, Data()) })
    let etcd = FarEtcd(node)
    let completer = Completer(waitingFor: CapturedSession(etcd, mode: .prompt).session)
    func tab() async -> (words: [String], requests: Int) {
      completer.forget()
      let before = etcd.counts.ranges
      return (await completer.complete("get /", cursor: 5).candidates.map(\.insertion), etcd.counts.ranges - before)
    }
    #expect(await tab().words == ["/d0/", "/d1/"])
    #expect(await tab() == (["/d0/", "/d1/"], 1))
    _ = try await node.put(PutRequest("/e"))
    #expect(await tab().words == ["/d0/", "/d1/", "/e"])
    #expect(await tab() == (["/d0/", "/d1/", "/e"], 1))
  }

  @Test("doesn't show the keys of another cluster at the same revision")
  func otherCluster() async throws {
    let listings = KnownListings()
    for name in ["/a", "/b"] {
      var entries: [[UInt8]] = []
      let etcd = FarEtcd(try await EtcdNode.boot(with: [KeyValue(name.data, Data())]))
      _ = try await listings.list([], on: etcd) { entries.append($0) }
      #expect(entries == [Array(name.utf8)])
    }
  }
}
