#if os(Linux)
  import EtcdAPI
  import EtcdClient
  import Foundation
  import TestSupport
  import Testing

  @Suite("A server with a full memory", .limitsMemory, .mergeTier, .serialized, .timeLimit(.minutes(20)))
  struct FullServerTests {
    private static let value = String(repeating: "x", count: 500_000)
    private static let everything = RangeRequest("/app/", "/app0")
    private static let deletion = DeleteRangeRequest.with {
      ($0.key, $0.rangeEnd, $0.prevKv) = (everything.key, everything.rangeEnd, true)
    }

    private func client(of server: RealEtcd) throws -> RemoteEtcd {
      var options = RemoteEtcd.Configuration(endpoints: [server.clientURL])
      options.commandTimeout = .seconds(120)
      return try RemoteEtcd(options)
    }

    private func watchWithPreviousValues(on etcd: RemoteEtcd) async throws -> WatchStream {
      var request = WatchCreateRequest(prefix: "/app/")
      request.prevKv = true
      let watch = try await etcd.watch(request)
      try #require(try await watch.next().created)
      return watch
    }

    @Test("It answers or refuses every RPC, says that it is full, restarts, and recovers by the remedy")
    func everyRPC() async throws {
      let server = try await RealEtcd.startCluster(of: 1, .etch) { $0.limitMemory(toMiB: 400) }[0]
      let etcd = try client(of: server)
      _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 3600) })
      var count: Int64 = 0
      let refusal = await #expect(throws: EtcdError.self) {
        while count < 1000 {
          _ = try await etcd.put(PutRequest("/app/\(count)", Self.value, lease: 7))
          count += 1
        }
      }
      try #require(refusal?.isMemoryFull == true)
      try await expectFullness(of: server)

      let watch = try await watchWithPreviousValues(on: etcd)
      await #expect(throws: EtcdError.noMemoryForResponse) { try await etcd.range(Self.everything) }
      await #expect(throws: EtcdError.noMemoryForResponse) { try await etcd.deleteRange(Self.deletion) }
      for operation in [RequestOp.range("/app/", "/app0"), .with { $0.requestDeleteRange = Self.deletion }] {
        await #expect(throws: EtcdError.noMemoryForResponse) {
          try await etcd.txn(TxnRequest([operation] + Array(repeating: .range("/app/0"), count: 127)))
        }
      }
      #expect(try await etcd.leaseTimeToLive(.with { ($0.id, $0.keys) = (7, true) }).keys.count == count)
      #expect(try await etcd.leaseKeepAlive(.with { $0.id = 7 }).ttl == 3600)
      #expect(try await etcd.rangeInParts(Self.everything).kvs.count == count)
      try await readPagesAtOnce(from: server)
      // An empty request gets the largest response of every other unary RPC.
      for method in RPCs.all where method.streaming == .unary {
        guard let path = method.gatewayPaths.first else { continue }
        _ = try await HTTPClient.request("POST", "/v3" + path, body: "{}", to: server.clientPort)
      }
      let folder = TemporaryFolder()
      for line in ["snapshot save \(folder.file("db"))", "export /app/ \(folder.file("keys.ndjson"))"] {
        let output = try await etch("--endpoints", server.clientURL, "--command-timeout", "5m", "-c", line)
        #expect(output.status == 0, "\(output)")
      }

      #expect(try await etcd.deleteRange(DeleteRangeRequest("/app/", "/app0")).deleted == count)
      #expect(try await watch.responses.next()?.cancelReason.contains("don't fit in the node's memory") == true)
      server.kill()
      try await server.restart()
      var history = RangeRequest("/app/", "/app0", revision: count + 1)
      history.countOnly = true
      #expect(try await client(of: server).range(history).count == count)
      let health = try await etch("--endpoints", server.clientURL, "health", "0.1s")
      #expect(health.status == 2 && health.text.contains("or discard the history"), "\(health)")
      let repair = try await etch(
        "--endpoints", server.clientURL, "-c", "fix nospace", "-c", "put /a 1", "-c", "status")
      #expect(repair.status == 0 && repair.text.contains("compacted revision"), "\(repair)")
    }

    private func expectFullness(of server: RealEtcd) async throws {
      func page(_ path: String) async throws -> String {
        try await HTTPClient.request("GET", path, to: server.clientPort).body
      }
      #expect(try await page("/health").contains("reached the memory limit"))
      #expect(try await page("/health?exclude=NOSPACE&serializable=true").contains(#""health":"true""#))
      #expect(try await page("/metrics").contains("\netcd_server_proposals_failed_total 1\n"))
      #expect(server.log.contains("refusing writes, because the memory is full"))
      let health = try await etch("--endpoints", server.clientURL, "health", "0.1s")
      #expect(health.status == 2 && health.text.contains("delete keys that you no longer need"), "\(health)")
      let repair = try await etch("--endpoints", server.clientURL, "fix", "nospace")
      #expect(repair.status == 1 && repair.errorText.contains("current keys or leases fill the memory"), "\(repair)")
      #expect(try await client(of: server).range(RangeRequest("/app/", "/app0", revision: 2)).count == 1)
    }

    /// Each page fits, but not all of them together.
    private func readPagesAtOnce(from server: RealEtcd) async throws {
      try await withThrowingDiscardingTaskGroup { group in
        for _ in 1...12 {
          group.addTask {
            var page = Self.everything
            page.limit = 30
            do {
              let response = try await client(of: server).range(page)
              #expect(response.kvs.count == 30)
            } catch let error as EtcdError {
              #expect(error == .noMemoryForResponse)
            }
          }
        }
      }
    }

    @Test("A server that is full of small keys can replay their deletion")
    func smallKeys() async throws {
      let server = try await RealEtcd.startCluster(of: 1, .etch) { $0.limitMemory(toMiB: 400) }[0]
      let etcd = try client(of: server)
      _ = try await etcd.leaseGrant(.with { ($0.id, $0.ttl) = (7, 3600) })
      let refusal = await #expect(throws: EtcdError.self) {
        for batch in 0..<10_000 {
          _ = try await etcd.txn(TxnRequest((0..<128).map { .put("/app/\(batch * 128 + $0)", lease: 7) }))
        }
      }
      try #require(refusal?.isMemoryFull == true)
      let revision = try await etcd.leaseRevoke(.with { $0.id = 7 }).header.revision
      server.kill()
      try await server.restart()
      let found = try await client(of: server).range(Self.everything)
      #expect(found.count == 0 && found.header.revision == revision)
    }

    @Test("A member with little memory applies what the others answer, and replays it")
    func cappedMember() async throws {
      let members = try await RealEtcd.startCluster(of: 3, .etch) {
        if $0.name == "node-c" { $0.limitMemory(toMiB: 450) }
      }
      let (roomy, capped) = (try client(of: members[0]), try client(of: members[2]))
      for number in 0..<280 { _ = try await roomy.put(PutRequest("/app/\(number)", Self.value)) }
      #expect(
        try await capped.txn(TxnRequest([.put("/a"), .range("/app/0"), .range("/app/1")])).responses[2].responseRange
          .count == 1)
      let watch = try await watchWithPreviousValues(on: capped)
      await #expect(throws: EtcdError.noMemoryForResponse) { try await capped.deleteRange(Self.deletion) }
      let deleted = try await roomy.deleteRange(Self.deletion)
      #expect(deleted.prevKvs.count == 280)
      #expect(try await watch.responses.next()?.canceled == true)
      members[2].kill()
      try await members[2].restart()
      var hashes: Set<UInt32> = []
      for member in members {
        let etcd = try client(of: member)
        #expect(try await etcd.range(Self.everything).header.revision == deleted.header.revision)
        hashes.insert(try await etcd.hashKV(HashKVRequest(), at: etcd.endpoints[0]).hash)
      }
      #expect(hashes.count == 1)
    }
  }
#endif
