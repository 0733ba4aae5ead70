import Foundation
import TestSupport
import Testing

@Suite("Members that can't be reached from here", .timeLimit(.minutes(5)))
struct HiddenMemberTests {
  @Test("If all members advertise one address, its answer counts only for the member that gave it")
  func sharedAddress() async throws {
    let cluster = try await ThreeMembers { members in
      for index in 1...2 { members[index].advertised = members[0].url }
    }
    try await cluster.etch(["cluster-health"], until: "cluster is healthy")
    let rolling = try await cluster.etch(["defrag", "--rolling"])
    #expect(rolling.status == 1 && rolling.errorText.contains("2 of 3 members can't be defragmented"), "\(rolling)")
    #expect(try await cluster.etch(["raft"]).text.ranges(of: "no answer").count == 2)
    #expect(try await cluster.etch(["defrag", "--cluster"]).errorText.contains("several members advertise"))

    _ = await cluster.processes[2].end(by: SIGKILL)
    try await cluster.etch(["status"], until: "cluster is degraded")
    let health = try await cluster.etch(["cluster-health"], until: "cluster is degraded")
    #expect(health.status == 5 && health.text.ranges(of: "got healthy result").count == 1, "\(health)")
  }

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

  @Test("If the client's TLS settings don't fit, the cluster's health is unknown", .needsOpenSSL)
  func wrongSettings() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(
      .etch, .init(server: certificates.server, clientAuthority: certificates.authority))
    let trusting = ["--cacert", certificates.authority.certificate]
    let expired = ["--cert", certificates.expiredClient.certificate, "--key", certificates.expiredClient.key]
    for flags in [[], ["--cacert", certificates.otherAuthority.certificate], trusting, trusting + expired] {
      let status = try await etch(["--endpoints", server.clientAddress, "status"] + flags)
      #expect(status.status == 5 && status.text.contains("the cluster's health is unknown"), "\(status)")
    }
  }
}
