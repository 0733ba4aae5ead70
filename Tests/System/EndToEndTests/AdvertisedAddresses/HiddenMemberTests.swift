import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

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

  @Test("If the client's TLS settings don't fit, the cluster's health is unknown")
  func wrongSettings() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(
      .etch, .init(server: certificates.server, clientAuthority: certificates.authority))
    let trusting = ["--cacert", certificates.authority.certificate]
    let expired = ["--cert", certificates.expiredClient.certificate, "--key", certificates.expiredClient.key]
    for flags in [[], ["--cacert", certificates.otherAuthority.certificate], trusting, trusting + expired] {
      let status = try await etch(
        ["--endpoints", server.clientAddress, "status"] + flags, environment: .defaultTimeouts)
      #expect(status.status == 5 && status.text.contains("the cluster's health is unknown"), "\(status)")
    }
  }
}
