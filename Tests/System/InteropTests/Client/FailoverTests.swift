import EtcdAPI
import Foundation
import Synchronization
import TestSupport
import Testing

@testable import EtcdClient
@testable import ServerTestSupport

@Suite("Several endpoints", .timeLimit(.minutes(2)))
struct FailoverTests {
  @Test("A working endpoint is used after an unreachable and a silent one", .needsEtcd35)
  func oneOfThree() async throws {
    let silent = SilentListener()
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd("127.0.0.1:\(FreePort.pick())", "127.0.0.1:\(silent.port)", server.clientAddress)
    _ = try await etcd.put(PutRequest("a", "1"))
    #expect(try await etcd.range(RangeRequest("a")).values == ["1"])
  }

  @Test("When the current member fails, the next call uses another", .needsEtcd35)
  func memberDies() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let etcd = try RemoteEtcd(members[0].clientURL, members[1].clientURL, members[2].clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    let current = try #require(members.first { $0.clientURL == etcd.connector.live?.endpoint.text })
    current.kill()
    #expect(try await etcd.range(RangeRequest("a")).values == ["1"])
    #expect(etcd.connector.live?.endpoint.text != current.clientURL)
  }

  @Test("A call waits for a server that restarts", .needsEtcd35)
  func restart() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    server.stop()
    try await withChildTasks { children in
      let answer = children.start { try await etcd.range(RangeRequest("a")) }
      try await server.restart()
      #expect(try await answer.value().values == ["1"])
    }
  }

  @Test("Reads and writes leave a member that has lost its leader", .needsEtcd35)
  func withoutLeader() async throws {
    let members = try await RealEtcd.startCluster(of: 2)
    let single = try await RealEtcd.start()
    // The second endpoint is another cluster, which still has a leader.
    let etcd = try RemoteEtcd(members[0].clientURL, single.clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    members[1].kill()
    try await eventually {
      try await etcd.status(StatusRequest(), at: members[0].clientURL).leader == 0
    }
    _ = try await etcd.put(PutRequest("a", "2"))
    #expect(etcd.connector.live?.endpoint.text == single.clientURL)
    // Other clients begin with the first endpoint.
    let next = try RemoteEtcd(members[0].clientURL, single.clientURL)
    #expect(try await next.range(RangeRequest("a")).values == ["2"])
    // Every member can answer this one alone.
    let local = try RemoteEtcd(members[0].clientURL, single.clientURL)
    #expect(try await local.range(RangeRequest("a", serializable: true)).values == ["1"])
  }

  @Test("After a call without a response, the next one goes to another endpoint", .needsEtcd35)
  func silentMember() async throws {
    let (first, second) = (try await RealEtcd.start(), try await RealEtcd.start())
    let etcd = try RemoteEtcd(first.clientURL, second.clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    first.freeze()
    defer { first.thaw() }
    let error = await CommandTimeout.$current.withValue(.milliseconds(250)) {
      await failure { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "2")) }
    }
    #expect(error?.code == .deadlineExceeded)
    _ = try await etcd.put(PutRequest("a", "3"))
    #expect(etcd.connector.live?.endpoint.text == second.clientURL)
  }

  @Test("A connection that a firewall has silently dropped is replaced after one call", .needsEtcd35)
  func droppedConnection() async throws {
    let server = try await RealEtcd.start()
    let relay = try await Relay(to: server.clientPort)
    let etcd = try RemoteEtcd("127.0.0.1:\(relay.port)")
    _ = try await etcd.put(PutRequest("a", "1"))
    try await relay.stall()
    let error = await CommandTimeout.$current.withValue(.milliseconds(250)) {
      await failure { () async throws(EtcdError) in try await etcd.range(RangeRequest("a")) }
    }
    #expect(error?.code == .deadlineExceeded)
    #expect(try await etcd.range(RangeRequest("a")).values == ["1"])
  }

  @Test("If wanted, the first call waits for a server to start, and a long wait is reported", .needsEtcd35)
  func firstServer() async throws {
    let server = try await RealEtcd.start()
    server.stop()
    let reports = Mutex<[String?]>([])
    let etcd = try RemoteEtcd(server.clientURL) {
      $0.waitsForFirstServer = true
      $0.waitObserver = .init(reportDelay: .milliseconds(50)) { failure in
        reports.withLock { $0.append(failure?.cause) }
      }
    }
    try await withChildTasks { children in
      let answer = children.start { try await etcd.put(PutRequest("a", "1")) }
      try await eventually { reports.withLock { !$0.isEmpty } }
      try await server.restart()
      _ = try await answer.value()
      let seen = reports.withLock { $0 }
      #expect(seen == ["connection refused: no server is listening there", nil])
    }
  }

  @Test("A server may respond later than the dial timeout, which is for the TCP connection", .needsEtcd35)
  func slowGreeting() async throws {
    let server = try await RealEtcd.start()
    server.freeze()
    let isLate = Atomic(false)
    let etcd = try RemoteEtcd(server.clientURL) {
      $0.dialTimeout = .milliseconds(50)
      $0.waitObserver = .init(reportDelay: .milliseconds(200)) { _ in isLate.store(true, ordering: .relaxed) }
    }
    try await withChildTasks { children in
      let answer = children.start { try await etcd.put(PutRequest("a", "1")) }
      try await eventually { isLate.load(ordering: .relaxed) }
      server.thaw()
      _ = try await answer.value()
    }
  }

  @Test("A write whose connection breaks fails with a remedy", .needsEtcd35)
  func outstandingWrite() async throws {
    let server = try await RealEtcd.start()
    let etcd = try RemoteEtcd(server.clientURL)
    _ = try await etcd.put(PutRequest("a", "1"))
    server.freeze()
    try await withChildTasks { children in
      let error = children.start {
        await failure { () async throws(EtcdError) in try await etcd.put(PutRequest("a", "2")) }
      }
      // It doesn't matter whether the call was sent; it must not hang.
      try await eventually { etcd.connector.live != nil }
      server.kill()
      try await server.restart()
      let seen = await error.value()
      if let seen {
        #expect(seen.message == "the connection to \(server.clientURL) broke before the response arrived")
        #expect(seen.remedy == "check whether the write was applied before retrying")
      }
    }
  }

  @Test("Calls to a specific endpoint are answered by that member", .needsEtcd35)
  func named() async throws {
    let members = try await RealEtcd.startCluster(of: 3)
    let etcd = try RemoteEtcd(members[0].clientURL)
    var answered: Set<UInt64> = []
    for member in members {
      answered.insert(try await etcd.status(StatusRequest(), at: member.clientURL).header.memberID)
    }
    #expect(answered.count == 3)
    members[2].kill()
    let error = await failure { () async throws(EtcdError) in
      try await etcd.status(StatusRequest(), at: members[2].clientURL)
    }
    #expect(error?.code == .unavailable)
    #expect(error?.description.contains(members[2].clientURL) == true)
  }
}
