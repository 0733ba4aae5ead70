extension Etcd {
  /// Makes a member the leader. If the connected member isn't the current leader, this retries at the leader.
  public func transferLeadership(to member: UInt64) async throws(EtcdError) -> MoveLeaderResponse {
    let request = MoveLeaderRequest.with { $0.targetID = member }
    do throws(EtcdError) {
      return try await call(RPCs.moveLeader, request)
    } catch {
      guard error.is(.notLeader) else { throw error }
      guard let leader = await leaderEndpoint() else {
        throw error.explained(
          cause: "only the leader can transfer leadership, and it can't be reached from here",
          remedy: "find the leader with `status`, and pass its address to --endpoints")
      }
      return try await call(RPCs.moveLeader, request, at: leader)
    }
  }

  /// Finds the leader among the configured endpoints and the members' advertised client URLs.
  private func leaderEndpoint() async -> String? {
    let members = (try? await memberList(MemberListRequest()).members) ?? []
    for endpoint in endpoints + members.flatMap(\.clientUrls) {
      guard let status = try? await status(StatusRequest(), at: endpoint) else { continue }
      if status.leader == status.header.memberID { return endpoint }
    }
    return nil
  }
}
