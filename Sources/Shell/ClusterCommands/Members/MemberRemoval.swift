import Diagnosis
import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// `member remove`. Checks that quorum is kept, and sends the request to a member other than the one being removed.
struct MemberRemoval {
  private let id: UInt64
  private let invocation: Invocation

  init(of id: UInt64, for invocation: Invocation) {
    self.id = id
    self.invocation = invocation
  }

  func run() async throws -> MemberRemoveResponse {
    let request = MemberRemoveRequest.with { $0.id = id }
    guard invocation.session.conventions.helpsWithMembers else {
      return try await invocation.etcd.memberRemove(request)
    }
    invocation.informIfDistributionManagesMembers()
    let cluster = await invocation.examiner(through: invocation.etcd).examine()
    if let member = cluster.members.first(where: { $0.id == id }),
      let hazard = Diagnosis(cluster).hazard(before: .remove(member))
    {
      try invocation.warn(hazard.finding.text)
    }
    try invocation.informOfUnverifiedQuorum(without: cluster.members.filter { $0.id == id }, in: cluster)
    if let impact = cluster.removalImpact(ofMember: id) {
      try await invocation.confirm("\(impact). Remove the member?")
    }
    // If nobody was asked, as in a script, refuse a certain loss of quorum unless --yes is given.
    if !invocation.asksForConfirmation, !invocation[Confirmation.yes], let loss = cluster.lossOfQuorum(byRemoving: id) {
      throw ShellError(
        "the cluster would lose quorum if \(cluster.name(of: id)) were removed", cause: loss,
        remedy: "repair or remove the failed members first, or pass --yes to remove this member anyway")
    }
    let isOnlyVoter = cluster.members.filter { !$0.isLearner }.map(\.id) == [id]
    if isOnlyVoter {
      throw EtcdError.memberNotEnoughStarted.explained(
        cause: "\(cluster.name(of: id)) is the only voting member", remedy: "add another member first")
    }
    // Prefer one of the user's endpoints that belongs to another member.
    if let endpoint = cluster.endpointForChange(avoiding: id) {
      return try await invocation.etcd.call(RPCs.memberRemove, request, at: endpoint)
    }
    // Otherwise, try the client URLs that the other members advertise. If those can't be used either, `endpoint` is
    // nil, and the request goes through the user's endpoints, possibly to the member being removed.
    let client = try await ClusterClient(for: invocation, after: cluster)
    let otherEndpoints = cluster.serving.filter { $0.member?.id != id }.map(\.endpoint)
    let endpoint = otherEndpoints.first(where: client.discovered.contains)
    let etcd = endpoint == nil ? invocation.etcd : client.etcd
    let result = await outcome { () async throws(EtcdError) in
      try await etcd.call(RPCs.memberRemove, request, at: endpoint)
    }
    await client.close()
    return try result.mapError { error in
      guard endpoint == nil, error.is(.stopped) else { return error }
      return error.explained(
        cause: "a member stops as soon as it is removed, so the removal may have succeeded",
        remedy: "check by running `member list` against another member's endpoint")
    }.get()
  }
}
