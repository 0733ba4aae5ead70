extension Etcd {
  /// Makes a member the leader. Only the current leader can transfer leadership, so another member's refusal sends the request there.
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

  /// The first endpoint, of those given and those the members advertise, whose member is the leader.
  private func leaderEndpoint() async -> String? {
    let members = (try? await memberList(MemberListRequest()).members) ?? []
    for endpoint in endpoints + members.flatMap(\.clientUrls) {
      guard let status = try? await status(StatusRequest(), at: endpoint) else { continue }
      if status.leader == status.header.memberID { return endpoint }
    }
    return nil
  }
}
