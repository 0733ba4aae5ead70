import EtcdAPI
import Keyspace
import ShellCore
import ShellOutput

extension Command {
  package static let raft = Command(
    "raft", group: .health, summary: "Shows each member's Raft role, term and log position",
    details: """
      The commit column is the index of the last log entry that the member knows to be committed. The applied column
      is the index of the last entry that it has applied to its key-value store.

      For an embedded cluster, the table also shows the index of each member's newest entry (last), the highest index
      that the leader has replicated to the member (match), and the replication state (sending).
      """,
    examples: ["raft"], output: .records
  ) { invocation in
    let layout = TableLayout(["member": .memberName, "role": .essential], sortedBy: "member")
    if let lab = invocation.session.node.lab { return try invocation.show(Records(lab.members).laidOut(layout)) }
    try invocation.show(try await Records(raftOf: invocation.etcd).laidOut(layout))
  }
}

extension Records {
  fileprivate init(_ members: [LabMember]) {
    self.init(["member", "role", "term", "last", "commit", "applied", "match", "sending"])
    for member in members {
      let raftStatus = member.raftStatus
      rows.append([
        .text(member.name.isEmpty ? memberText(member.id) : member.name),
        raftStatus?.role.field ?? member.condition.field, .number(raftStatus?.term),
        .number(raftStatus?.lastIndex), .number(raftStatus?.committed), .number(raftStatus?.applied),
        .number(member.progress?.match), member.progress.map { .text($0.state) } ?? .nothing,
      ])
    }
  }

  /// The Raft status that each remote member reports.
  fileprivate init(raftOf etcd: any Etcd) async throws {
    let members = try await etcd.memberList(MemberListRequest()).members
    // Members may advertise addresses that cannot be reached from here, so ask the endpoints in use first.
    let endpointStatuses = await askAll(etcd.endpoints) { try? await etcd.status(StatusRequest(), at: $0) }
      .compactMap { $0 }
    let statuses = await askAll(members) { member -> StatusResponse? in
      if let status = endpointStatuses.first(where: { $0.header.memberID == member.id }) { return status }
      for address in etcd.addresses(of: member, among: members) {
        if let status = try? await etcd.status(StatusRequest(), at: address), status.header.memberID == member.id {
          return status
        }
      }
      return nil
    }
    self.init(["member", "role", "term", "commit", "applied"])
    for (member, status) in zip(members, statuses) {
      let role: Field =
        switch status {
        case nil: .problem("no answer")
        case let status? where status.leader == member.id: .text("leader")
        case _ where member.isLearner: .text("learner")
        default: .text("follower")
        }
      rows.append([
        .text(member.name.isEmpty ? memberText(member.id) : member.name), role, .number(status?.raftTerm),
        .number(status?.raftIndex), .number(status?.raftAppliedIndex),
      ])
    }
  }
}
