import EtcdAPI
import GoText

/// Output as rows under headings: `-w table` draws it, `-w simple` joins it with commas, and a terminal aligns it.
struct OutputTable {
  var headings: [String]
  var rows: [[String]]

  /// Nil if the output isn't a table.
  init?(_ output: CommandOutput) {
    switch output {
    case .memberList(let response, _):
      headings = ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"]
      rows = response.members.map { member in
        [
          memberText(member.id), member.name.isEmpty ? "unstarted" : "started", member.name,
          member.peerUrls.joined(separator: ","), member.clientUrls.joined(separator: ","), "\(member.isLearner)",
        ]
      }
    case .endpointHealth(let endpoints):
      headings = ["endpoint", "health", "took", "error"]
      rows = endpoints.map { [$0.endpoint, "\($0.isHealthy)", GoValue.text($0.took), $0.error ?? ""] }
    case .endpointStatus(let endpoints): (headings, rows) = Self.status(of: endpoints)
    case .endpointHashKV(let endpoints):
      headings = ["endpoint", "hash"]
      rows = endpoints.map { [$0.endpoint, "\($0.hash.hash)"] }
      // Members before 3.6 don't report the revision.
      if endpoints.contains(where: { $0.hash.hashRevision != 0 }) {
        headings.append("hash_revision")
        for index in rows.indices { rows[index].append("\(endpoints[index].hash.hashRevision)") }
      }
    case .snapshotStatus(let status):
      headings = ["hash", "revision", "total keys", "total size"]
      rows = [
        [String(status.hash, radix: 16), "\(status.revision)", "\(status.totalKeys)", sizeText(status.totalSize)]
      ]
      if !status.storageVersion.isEmpty {
        headings.append("version")
        rows[0].append(status.storageVersion)
      }
    case .fileHash(let hash):
      headings = ["hash", "hash revision", "compact revision"]
      rows = [["\(hash.hash)", "\(hash.hashRevision)", "\(hash.compactRevision)"]]
    case .records(let records):
      headings = records.names
      rows = records.rows.map { row in row.map { $0.text() } }
    default: return nil
    }
  }

  /// The status of endpoints, with 16 columns if one of them runs etcd 3.6 or later, and else with 10.
  private static func status(of endpoints: [EndpointStatus]) -> (headings: [String], rows: [[String]]) {
    let hasEtcd36Fields = endpoints.contains { $0.hasEtcd36Fields }
    var headings = ["endpoint", "ID", "version"]
    if hasEtcd36Fields { headings.append("storage version") }
    headings.append("db size")
    if hasEtcd36Fields { headings += ["in use", "percentage not in use", "quota"] }
    headings += ["is leader", "is learner", "raft term", "raft index", "raft applied index", "errors"]
    if hasEtcd36Fields { headings += ["downgrade target version", "downgrade enabled"] }
    let rows = endpoints.map { entry in
      let status = entry.status
      var row = [entry.endpoint, memberText(status.header.memberID), status.version]
      if hasEtcd36Fields { row.append(status.storageVersion) }
      row.append(sizeText(status.dbSize))
      if hasEtcd36Fields {
        let used = status.dbSize > 0 ? status.dbSizeInUse * 100 / status.dbSize : 100
        row += [sizeText(status.dbSizeInUse), "\(100 - used)%", sizeText(status.dbSizeQuota)]
      }
      row += [
        "\(status.leader == status.header.memberID)", "\(status.isLearner)", "\(status.raftTerm)",
        "\(status.raftIndex)", "\(status.raftAppliedIndex)", status.errors.joined(separator: ", "),
      ]
      if hasEtcd36Fields { row += [status.downgradeInfo.targetVersion, "\(status.downgradeInfo.enabled)"] }
      return row
    }
    return (headings, rows)
  }
}
