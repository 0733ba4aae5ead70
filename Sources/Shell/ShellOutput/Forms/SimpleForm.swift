import Essentials
import EtcdAPI
import GoText

/// `-w simple`: etcdctl's plain lines, a key on one line and its value on the next.
struct SimpleForm: KeyLines {
  var hex = false
  var release = MinorVersion.etcd35

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .range(let response, let valueOnly, _):
      for kv in response.kvs { pair(kv, valueOnly: valueOnly, to: &out) }
    case .put(let response): put(response, to: &out)
    case .deleteRange(let response): deleteRange(response, to: &out)
    case .txn(let response): txn(response, to: &out)
    case .watch(let response, _):
      for event in response.events {
        out.line(event.type.name)
        if event.hasPrevKv { pair(event.prevKv, to: &out) }
        pair(event.kv, to: &out)
      }

    case .leaseGrant(let response):
      out.line("lease \(leaseText(response.id)) granted with TTL(\(response.ttl)s)")
    case .leaseRevoke(let id, _): out.line("lease \(leaseText(id)) revoked")
    case .leaseKeepAlive(let response):
      out.line("lease \(leaseText(response.id)) keepalived with TTL(\(response.ttl))")
    case .leaseTimeToLive(let response, let keys): timeToLive(response, keys: keys, to: &out)
    case .leaseLeases(let response):
      out.line("found \(response.leases.count) leases")
      for lease in response.leases { out.line(leaseText(lease.id)) }

    case .memberAdd(let response):
      let cluster = paddedMemberText(response.header.clusterID)
      let role = response.member.isLearner && release >= .etcd36 ? " as learner" : ""
      out.line("Member \(paddedMemberText(response.member.id)) added\(role) to cluster \(cluster)")
    case .memberRemove(let id, let response):
      out.line("Member \(paddedMemberText(id)) removed from cluster \(paddedMemberText(response.header.clusterID))")
    case .memberUpdate(let id, let response):
      out.line("Member \(paddedMemberText(id)) updated in cluster \(paddedMemberText(response.header.clusterID))")
    case .memberPromote(let id, let response):
      out.line("Member \(paddedMemberText(id)) promoted in cluster \(paddedMemberText(response.header.clusterID))")

    case .endpointHealth(let endpoints):
      // The command reports unhealthy endpoints on standard error.
      for health in endpoints where health.isHealthy {
        let took = GoValue.text(health.took)
        out.line("\(health.endpoint) is healthy: successfully committed proposal: took = \(took)")
      }
    case .memberList, .endpointStatus, .endpointHashKV:
      for row in OutputTable(output)?.rows ?? [] { out.line(row.joined(separator: ", ")) }

    case .authStatus(let response):
      out.line("Authentication Status: \(response.enabled)\nAuthRevision: \(response.authRevision)")
    case .userGet(let name, let response):
      out.line("User: \(name)\nRoles:" + response.roles.map { " " + $0 }.joined())
    case .userList(let response): for user in response.users { out.line(user) }
    case .roleGet(let name, let response): RolePage(name: name, permissions: response.perm).write(to: &out)
    case .roleList(let response): for role in response.roles { out.line(role) }
    case .accessChange(let sentence, _): out.line(sentence)

    case .alarm(let response):
      for alarm in response.alarms { out.line("memberID:\(alarm.memberID) alarm:\(alarm.alarm.name) ") }
    case .moveLeader(let from, let to, _):
      out.line("Leadership transferred from \(memberText(from)) to \(memberText(to))")
    case .downgrade(let action, let response):
      out.line("Downgrade \(action.name) success, cluster version \(response.version)")
    case .snapshotStatus, .fileHash, .records:
      for row in OutputTable(output)?.rows ?? [] { out.line(row.joined(separator: ", ")) }
    }
  }

  func status(_ word: String, isGood: Bool) -> String { word }

  func pair(_ kv: KeyValue, valueOnly: Bool = false, to out: inout ByteWriter) {
    if !valueOnly { line(kv.key, to: &out) }
    line(kv.value, to: &out)
  }

  private func line(_ bytes: Data, to out: inout ByteWriter) {
    if hex { out.hexEscaped(bytes) } else { out.raw(bytes) }
    out.newline()
  }

  private func timeToLive(_ response: LeaseTimeToLiveResponse, keys: Bool, to out: inout ByteWriter) {
    let lease = leaseText(response.id)
    if response.grantedTtl == 0, response.ttl == -1 { return out.line("lease \(lease) already expired") }
    out.text("lease \(lease) granted with TTL(\(response.grantedTtl)s), remaining(\(response.ttl)s)")
    if keys {
      out.text(", attached keys([")
      for (index, key) in response.keys.enumerated() {
        if index > 0 { out.text(" ") }
        out.raw(key)
      }
      out.text("])")
    }
    out.newline()
  }
}
