import EtcdAPI
import EtcdServer
import Foundation
import Keyspace
import SwiftProtobuf
import TestSupport
import Testing

@testable import KeyCommands

@Suite("A lock that is lost at the prompt", .timeLimit(.minutes(5)))
struct LostLockTests {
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
    let terminal = try PromptTests.start(["--endpoints", etcd.clientURL], home: home)
    // On a slow machine, a lock may be lost before its program has started.
    try await eventually {
      terminal.type("lock /q --ttl 3 -- sh -c 'echo runs $((20 + 3)); exec sleep 3600'\r")
      return (try? terminal.wait(for: "runs 23", seconds: 20)) != nil
    }
    etcd.freeze()
    try terminal.wait(for: "stopping sh, because the lock was lost", seconds: 120)
    try terminal.wait(for: "the lock was lost while sh was running", seconds: 120)
  }
}
