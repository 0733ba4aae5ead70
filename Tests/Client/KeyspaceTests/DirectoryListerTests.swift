import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import ShellTestSupport

/// Directories in a flat key space, and the number of requests that listing them takes.
@Suite(.timeLimit(.minutes(5))) struct DirectoryListerTests {
  private func list(_ etcd: StubEtcd, _ directory: String) async throws -> [String] {
    let prefix = DirectoryPath.prefix(of: directory.data)
    var level = DirectoryLister(below: prefix, on: etcd)
    var entries: [String] = []
    while let entry = try await level.next()?.name {
      if entry != prefix { entries.append(String(decoding: entry, as: UTF8.self)) }
    }
    return entries
  }

  @Test("A directory lists its keys and directories")
  func entries() async throws {
    let etcd = StubEtcd(keys: [
      "one", "two/three", "two/four/five", "/app", "/app/", "/app/a", "/app/b/c", "/app/b/d", "/app/bc", "/apple",
      "/z/",
    ])
    #expect(try await list(etcd, "") == ["/app", "/app/", "/apple", "/z/", "one", "two/"])
    #expect(try await list(etcd, "/") == ["/app", "/app/", "/apple", "/z/"])
    #expect(try await list(etcd, "/app") == ["/app/a", "/app/b/", "/app/bc"])
    #expect(try await list(etcd, "/app/") == ["/app/a", "/app/b/", "/app/bc"])
    #expect(try await list(etcd, "two") == ["two/four/", "two/three"])
    #expect(try await list(etcd, "/z") == [])
    #expect(try await list(etcd, "none") == [])
  }

  @Test("Listing gives the same entries as grouping all keys, in small and large directories")
  func random() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for round in 0..<TestTier.count(everyday: 15, merge: 60) {
      let alphabet = Array((round % 2 == 0 ? "ab//" : "019AZa/z~/").utf8)
      let keys = Set(
        (0..<Int.random(in: 1...(round % 3 == 0 ? 1000 : 40), using: &random)).map { _ in
          String(
            decoding: (0..<Int.random(in: 1...8, using: &random)).map { _ in alphabet.randomElement(using: &random)! },
            as: UTF8.self)
        })
      let etcd = StubEtcd(keys: Array(keys))
      for directory in ["", "/", "a", "a/", "/b", "//"] {
        let prefix = DirectoryPath.prefix(of: directory.data)
        var expected: [String] = []
        for key in keys.sorted(by: { $0.utf8.lexicographicallyPrecedes($1.utf8) }) {
          let data = key.data
          guard data.starts(with: prefix), data != prefix else { continue }
          let entry = String(decoding: DirectoryPath.entry(of: data, below: prefix).name, as: UTF8.self)
          if expected.last != entry { expected.append(entry) }
        }
        try #require(try await list(etcd, directory) == expected, "\(keys) in \(directory)")
      }
    }
  }

  @Test(
    "Listing twenty directories of many keys takes few round trips",
    arguments: [
      (0..<20).map { "node-\(100 + $0)" },
      (0..<20).map { "node-\($0)" },
      [
        "apiregistration", "clusterroles", "configmaps", "controllers", "cronjobs", "daemonsets", "deployments",
        "events",
        "ingress", "jobs", "leases", "minions", "namespaces", "persistentvolumes", "pods", "replicasets", "secrets",
        "serviceaccounts", "services", "statefulsets",
      ],
    ])
  func deep(names: [String]) async throws {
    let etcd = StubEtcd(keys: names.flatMap { name in (0..<1000).map { "/registry/\(name)/\($0)" } })
    #expect(try await list(etcd, "/registry") == names.map { "/registry/\($0)/" }.sorted())
    #expect(etcd.asked.keys <= 200)
    #expect(try await etcd.roundTrips(toList: "/registry/") <= 5)
  }

  @Test("Among many keys, etcd counts those of numbered directories only twice")
  func numbered() async throws {
    let names = (0..<100).map { String(format: "/shard-%02d/", $0) }
    let etcd = StubEtcd(keys: names.flatMap { name in (0..<520).map { name + "\($0)" } })
    #expect(try await list(etcd, "/") == names)
    #expect(etcd.countedKeys < 2 * 52_000)
    #expect(try await etcd.roundTrips(toList: "/") <= 4)
  }

  @Test("A directory of ten thousand keys is read once")
  func wide() async throws {
    let etcd = StubEtcd(keys: (0..<10_000).map { "/k\($0)" })
    #expect(try await list(etcd, "/").count == 10_000)
    #expect(etcd.asked.keys == 10_000)
    #expect(etcd.asked.requests == 3)
  }

  @Test("In a very wide directory, etcd need not count the rest for each page", arguments: [0, 4999])
  func veryWide(directoryEvery step: Int) async throws {
    let entries = (100_000..<180_000).map { step > 0 && $0 > 130_000 && $0 % step == 0 ? "/k\($0)/" : "/k\($0)" }
    let etcd = StubEtcd(keys: entries.flatMap { $0.hasSuffix("/") ? [$0 + "a", $0 + "b"] : [$0] })
    #expect(try await list(etcd, "/").elementsEqual(entries))
    // Each page up to the end of the directory would make it over 6 times.
    #expect(etcd.countedKeys < 4 * entries.count)
  }
}
