import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct HiddenMemberInteropTests {
  @Test("Through a gRPC load balancer, a rolling operation uses the members' own addresses", .needsProgram("haproxy"))
  func balancer() async throws {
    let cluster = try await ThreeMembers()
    try await cluster.etch(["status"], until: "cluster is healthy")
    let others = cluster.members.dropFirst().map { "server \($0.name) 127.0.0.1:\($0.port) proto h2" }
    let proxy = try await ReverseProxy.start(
      .haproxy, before: cluster.members[0].port, settings: (["balance roundrobin"] + others).joined(separator: "\n"))
    let output = try await etch("--endpoints", proxy.clientURL, "defrag", "--rolling")
    let expected = cluster.members.map { "Finished defragmenting etcd member[\($0.url)]" }
    #expect(output.status == 0 && expected.allSatisfy { output.text.contains($0) }, "\(output)")
    withExtendedLifetime(proxy) {}
  }
}
