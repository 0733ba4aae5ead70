import Foundation
import TestSupport
import Testing

/// Runs etch as etcdctl against members without a quorum, and against followers.
@Suite(.timeLimit(.minutes(5))) struct WithoutLeaderTests {
  @Test("Without a quorum, members and their status are still printed")
  func members() async throws {
    let cluster = try await RealEtcd.startCluster(of: 3, .etch)
    // The first member may learn the others' client URLs after they have begun to serve.
    try await eventually {
      let list = try await cluster[0].etcdctl("member", "list").text
      return cluster.allSatisfy { list.contains($0.clientURL) }
    }
    cluster[1].kill()
    cluster[2].kill()
    let list = try await cluster[0].etcdctl("member", "list", environment: .defaultTimeouts)
    #expect(list.status == 0 && list.text.split(separator: "\n").count == 3, "\(list)")
    let status = try await cluster[0].etcdctl("endpoint", "status", "--cluster", environment: .defaultTimeouts)
    #expect(status.text.hasPrefix("\(cluster[0].clientURL), "), "\(status)")
    #expect(status.errorText.contains("Failed to get the status of endpoint \(cluster[1].clientURL)"), "\(status)")
    let health = try await cluster[0].etcdctl("endpoint", "health", "--cluster", environment: .defaultTimeouts)
    #expect(health.status == 1 && health.errorText.contains("\(cluster[0].clientURL) is unhealthy"), "\(health)")
  }

  @Test("As etcdctl, move-leader needs the leader among its endpoints")
  func moveLeader() async throws {
    let cluster = try await RealEtcd.startCluster(of: 3, .etch)
    var (leaders, followers): ([RealEtcd], [RealEtcd]) = ([], [])
    for member in cluster {
      let leads = try await member.etcdctl("endpoint", "status").text.contains(", true, false, ")
      if leads { leaders.append(member) } else { followers.append(member) }
    }
    let (leader, follower) = (try #require(leaders.first), try #require(followers.first))
    let list = try await follower.etcdctl("member", "list").text.split(separator: "\n")
    let id = try #require(list.first { $0.contains(follower.clientURL) }).prefix { $0 != "," }
    let refused = try await follower.etcdctl("move-leader", String(id))
    #expect(refused.errorText.contains("Error: no leader endpoint given at [\(follower.clientURL)]"), "\(refused)")
    #expect(refused.status == 128)
    let moved = try await leader.etcdctl("move-leader", String(id))
    #expect(moved.status == 0, "\(moved)")
  }
}
