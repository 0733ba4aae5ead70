import Keyspace
import EtcdAPI
import EtcdClient
import ShellOutput

/// The status of every member, and the reason why a member didn't answer.
package struct ClusterReport: Sendable {
  package struct Entry: Sendable {
    /// The address of the request.
    package var endpoint: String
    /// The member at this endpoint, if the member list has it.
    package var member: Member?
    package var answer: Result<StatusResponse, EtcdError>
    /// The maximum size of the member's database in bytes, if it is known.
    package var quota: Int64?

    package var status: StatusResponse? { try? answer.get() }
    package var knowsLeader: Bool { (status?.leader ?? 0) != 0 }
    package var name: String { member.map { $0.name.isEmpty ? memberText($0.id) : $0.name } ?? endpoint }
  }

  package var entries: [Entry]
  /// Empty if no endpoint returned the member list.
  package var members: [Member]
  /// The quorum of an embedded cluster. Its members still name their leader for a moment after they have lost it.
  package var quorum: LabQuorum?

  /// The members that the alarm CORRUPT names. Each member reports all alarms, and some releases name no member.
  package var suspects: [Entry] {
    let alarms: [String] = entries.compactMap(\.status).flatMap(\.errors).filter { $0.contains("CORRUPT") }
    return entries.filter { entry in
      entry.member.map { member in alarms.contains { $0.contains("memberID:\(member.id) ") } } ?? false
    }
  }

  /// The voting members; nil if no endpoint returned the member list.
  package var voters: Voters? {
    let voters = members.filter { !$0.isLearner }
    if voters.isEmpty { return nil }
    let up = voters.count { voter in entries.contains { $0.member?.id == voter.id && $0.status != nil } }
    return Voters(count: voters.count, up: up)
  }

  package struct Voters {
    package var count: Int
    /// How many of them answer.
    package var up: Int

    package init(count: Int, up: Int) {
      self.count = count
      self.up = up
    }

    /// How many must be up for writes.
    package var quorum: Int { count / 2 + 1 }
    /// `1 of 3 members answers, and 2 are needed`
    package var shortage: String {
      "\(up) of \(count) members \(up == 1 ? "answers" : "answer"), and \(quorum) are needed"
    }
  }

  /// Asks the endpoints in use, and then every other member at its own addresses.
  package static func gather(from etcd: any Etcd) async -> ClusterReport {
    async let list = (try? await etcd.memberList(MemberListRequest()).members) ?? []
    var entries = await askAll(etcd.endpoints) { endpoint in await etcd.entry(at: endpoint, nil) }
    let members = await list
    for index in entries.indices {
      let id = entries[index].status?.header.memberID
      let address = ClusterIdentity.address(entries[index].endpoint)
      entries[index].member = members.first { member in
        // An embedded cluster's endpoints are its members' names. etcd's gRPC proxy lists itself, without an ID.
        (member.id == 0 ? nil : id).map { $0 == member.id }
          ?? (member.name == address || member.clientUrls.contains { ClusterIdentity.address($0) == address })
      }
    }
    let seen = Set(entries.compactMap(\.member?.id))
    let others = members.filter { !seen.contains($0.id) }
    return ClusterReport(
      entries: entries + (await askAll(others) { member in await etcd.entry(of: member) }), members: members)
  }

}

extension Etcd {
  fileprivate func entry(of member: Member) async -> ClusterReport.Entry {
    for url in member.clientUrls.dropLast() {
      let entry = await entry(at: url, member)
      if entry.status != nil { return entry }
    }
    if let url = member.clientUrls.last { return await entry(at: url, member) }
    let unstarted = EtcdError(
      .unavailable, "it has not been started yet", remedy: "start it; the cluster already counts it as a member")
    return ClusterReport.Entry(endpoint: member.peerUrls.first ?? "", member: member, answer: .failure(unstarted))
  }

  fileprivate func entry(at endpoint: String, _ member: Member?) async -> ClusterReport.Entry {
    var entry = ClusterReport.Entry(endpoint: endpoint, member: member, answer: .failure(.stopped))
    do throws(EtcdError) {
      let status = try await status(StatusRequest(), at: endpoint)
      entry.answer = .success(status)
      if status.dbSizeQuota > 0 { entry.quota = status.dbSizeQuota }
    } catch {
      entry.answer = .failure(error)
      return entry
    }
    // Before 3.6 only the metrics contain the quota.
    if entry.quota == nil, let remote {
      let quota = await remote.figures(at: endpoint)["etcd_server_quota_backend_bytes"] ?? 0
      if quota > 0 { entry.quota = Int64(figure: quota) }
    }
    return entry
  }
}

extension Int64 {
  /// Rounds a metric to a whole number. The largest quota, `Int64.max`, is slightly larger as a `Double`.
  package init(figure: Double) {
    self = Int64(exactly: figure.rounded(.towardZero)) ?? (figure > 0 ? .max : figure < 0 ? .min : 0)
  }
}

extension Etcd {
  /// Nil for nodes in this process.
  package var remote: RemoteEtcd? { unwrapped as? RemoteEtcd }
}

extension RemoteEtcd {
  /// The member's metrics that have no labels, by name; empty if they cannot be read.
  package func figures(at endpoint: String) async -> [String: Double] {
    guard let page = try? await metrics(at: endpoint) else { return [:] }
    var figures: [String: Double] = [:]
    for line in page.split(separator: "\n") where line.utf8.first != UInt8(ascii: "#") {
      let words = line.split(separator: " ")
      if words.count == 2, !words[0].contains("{") { figures[String(words[0])] = Double(words[1]) }
    }
    return figures
  }
}
