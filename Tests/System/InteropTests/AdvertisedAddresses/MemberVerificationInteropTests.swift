import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct MemberVerificationInteropTests {
  private static let releases = Set(RealEtcd.releases + [RealEtcd.newest, .etch]).sorted { $0.rawValue < $1.rawValue }
  private let root = ThreeMembers.root

  @Test("One endpoint gives the full status of a cluster with authentication, learners too", arguments: releases)
  func fullStatus(release: RealEtcd.Release) async throws {
    let cluster = try await ThreeMembers(release) { $0[0].flags = ["--strict-reconfig-check=false"] }
    let learner = ThreeMembers.Member(name: "node-d")
    try await cluster.etch(
      ["member", "add", "node-d", "--learner", "--peer-urls", learner.peerURL], until: "ETCD_NAME")
    let process = try await cluster.join(learner)
    try await cluster.enableAuthentication()
    // No member advertises the second, so the other addresses have to be proven.
    for endpoint in [cluster.members[0].url, "localhost:\(cluster.members[0].port)"] {
      let status = try await cluster.etch(root + ["status"], at: endpoint, until: "cluster is healthy")
      #expect(!status.text.contains("  not checked") && status.text.contains("learner"), "\(status)")
      #expect(status.text.matches(of: /\s3\.\d+\.\d+/).count == 4, "\(status)")
    }
    withExtendedLifetime(process) {}
  }

  @Test("Two new clusters with the same flags are told apart", arguments: releases)
  func newTwins(release: RealEtcd.Release) async throws {
    let twin = try await RealEtcd.startTwin(release)
    let server = try await RealEtcd.startTwin(release, ["--advertise-client-urls", twin.clientURL])
    for flags in [[], root] {
      let output = try await server.etch(flags + ["defrag", "--cluster"])
      #expect(output.status == 1 && output.errorText.contains("a different cluster with the same IDs"), "\(output)")
    }
    #expect(try await etch("--endpoints", "localhost:\(twin.clientPort)", "defrag", "--cluster").status == 0)
  }
}
