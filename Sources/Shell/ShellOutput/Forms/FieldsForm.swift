import Essentials
import EtcdAPI
import GoText

/// `-w fields`: each field as `"Name" : value` on its own line, with strings in Go's quotes.
struct FieldsForm {
  /// Writes IDs in hexadecimal, as etcdctl does since 3.6.
  private let hex: Bool
  private let release: MinorVersion  // The etcdctl release whose output to match.

  init(hex: Bool = false, release: MinorVersion = .etcd35) {
    self.hex = hex && release >= .etcd36
    self.release = release
  }

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .range(let response, _, _): range(response, to: &out)
    case .put(let response): put(response, to: &out)
    case .deleteRange(let response): deleteRange(response, to: &out)
    case .txn(let response): txn(response, to: &out)
    case .watch(let response, _):
      writeHeader(response.header, to: &out)
      for event in response.events {
        out.line("\"Type\" : \(event.type.name)")
        if event.hasPrevKv { writeKeyValue("Prev", event.prevKv, to: &out) }
        writeKeyValue("", event.kv, to: &out)
      }

    case .leaseGrant(let response):
      writeHeader(response.header, to: &out)
      out.line("\"ID\" : \(lease(response.id))\n\"TTL\" : \(response.ttl)")
    case .leaseRevoke(_, let response): writeHeader(response.header, to: &out)
    case .leaseKeepAlive(let response):
      writeHeader(response.header, to: &out)
      out.line("\"ID\" : \(lease(response.id))\n\"TTL\" : \(response.ttl)")
    case .leaseTimeToLive(let response, _):
      writeHeader(response.header, to: &out)
      out.line("\"ID\" : \(lease(response.id))\n\"TTL\" : \(response.ttl)\n\"GrantedTTL\" : \(response.grantedTtl)")
      for key in response.keys { writeQuoted("Key", key, to: &out) }
    case .leaseLeases(let response):
      writeHeader(response.header, to: &out)
      for item in response.leases { out.line("\"ID\" : \(lease(item.id))") }

    case .memberList(let response, _):
      writeHeader(response.header, to: &out)
      for member in response.members {
        out.line("\"ID\" : \(id(member.id))")
        writeQuoted("Name", member.name.utf8, to: &out)
        for url in member.peerUrls { writeQuoted("PeerURL", url.utf8, to: &out) }
        for url in member.clientUrls { writeQuoted("ClientURL", url.utf8, to: &out) }
        out.line("\"IsLearner\" : \(member.isLearner)\n")
      }
    case .endpointHealth(let endpoints):
      for health in endpoints {
        writeQuoted("Endpoint", health.endpoint.utf8, to: &out)
        out.line("\"Health\" : \(health.isHealthy)\n\"Took\" : \(GoValue.text(health.took))")
        out.line("\"Error\" : \(health.error ?? "")\n")
      }
    case .endpointStatus(let endpoints):
      for entry in endpoints {
        let status = entry.status
        writeHeader(status.header, to: &out)
        writeQuoted("Version", status.version.utf8, to: &out)
        if entry.hasEtcd36Fields { writeQuoted("StorageVersion", status.storageVersion.utf8, to: &out) }
        out.line("\"DBSize\" : \(status.dbSize)")
        if entry.hasEtcd36Fields {
          out.line("\"DBSizeInUse\" : \(status.dbSizeInUse)\n\"DBSizeQuota\" : \(status.dbSizeQuota)")
        }
        out.line("\"Leader\" : \(status.leader)\n\"IsLearner\" : \(status.isLearner)")
        out.line("\"RaftIndex\" : \(status.raftIndex)\n\"RaftTerm\" : \(status.raftTerm)")
        out.line("\"RaftAppliedIndex\" : \(status.raftAppliedIndex)")
        out.line("\"Errors\" : [\(status.errors.joined(separator: " "))]")
        writeQuoted("Endpoint", entry.endpoint.utf8, to: &out)
        if entry.hasEtcd36Fields {
          writeQuoted("DowngradeTargetVersion", status.downgradeInfo.targetVersion.utf8, to: &out)
          out.line("\"DowngradeEnabled\" : \(status.downgradeInfo.enabled)")
        }
        out.newline()
      }
    case .endpointHashKV(let endpoints):
      for entry in endpoints {
        writeHeader(entry.hash.header, to: &out)
        writeQuoted("Endpoint", entry.endpoint.utf8, to: &out)
        out.line("\"Hash\" : \(entry.hash.hash)")
        if entry.hash.hashRevision != 0 { out.line("\"HashRevision\" : \(entry.hash.hashRevision)") }
        out.newline()
      }
    case .alarm(let response):
      writeHeader(response.header, to: &out)
      for alarm in response.alarms {
        out.line("\"MemberID\" : \(id(alarm.memberID))\n\"AlarmType\" : \(alarm.alarm.name)\n")
      }
    case .snapshotStatus(let status):
      out.line("\"Hash\" : \(status.hash)\n\"Revision\" : \(status.revision)\n\"Keys\" : \(status.totalKeys)")
      out.line("\"Size\" : \(status.totalSize)")
      if !status.storageVersion.isEmpty { out.line("\"Version\" : \(status.storageVersion)") }
    case .fileHash(let hash):
      out.line("\"Hash\" : \(hash.hash)\n\"Hash revision\" : \(hash.hashRevision)")
      out.line("\"Compact revision\" : \(hash.compactRevision)")

    case .roleGet(_, let response):
      writeHeader(response.header, to: &out)
      for permission in response.perm {
        out.line("\"PermType\" :  \(permission.permType.name)")  // etcdctl prints two spaces here.
        writeQuoted("Key", permission.key, to: &out)
        writeQuoted("RangeEnd", permission.rangeEnd, to: &out)
      }
    case .roleList(let response):
      writeHeader(response.header, to: &out)
      out.text("\"Roles\" :")
      for role in response.roles {
        out.text(" ")
        out.text(GoValue.quoted(role))
      }
      out.newline()
    case .accessChange(_, let responseHeader): writeHeader(responseHeader, to: &out)

    case .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .moveLeader, .downgrade, .authStatus,
      .userGet, .userList, .records:
      preconditionFailure("refused by OutputFormat.check")
    }
  }

  private func writeHeader(_ header: ResponseHeader, to out: inout ByteWriter) {
    out.line("\"ClusterID\" : \(id(header.clusterID))\n\"MemberID\" : \(id(header.memberID))")
    let printsZeroRevision = release < .etcd36
    if header.revision != 0 || printsZeroRevision { out.line("\"Revision\" : \(header.revision)") }
    out.line("\"RaftTerm\" : \(header.raftTerm)")
  }

  private func id(_ id: UInt64) -> String { hex ? memberText(id) : "\(id)" }

  private func lease(_ id: Int64) -> String { hex ? leaseText(id) : "\(id)" }

  private func writeQuoted(_ name: String, _ value: some Sequence<UInt8>, to out: inout ByteWriter) {
    writeName(name, to: &out)
    out.text(Data(value), in: .go)
    out.newline()
  }

  private func writeNumber(_ name: String, _ value: Int64, to out: inout ByteWriter) {
    writeName(name, to: &out)
    out.number(value)
    out.newline()
  }

  private func writeName(_ name: String, to out: inout ByteWriter) {
    out.text("\"")
    out.text(name)
    out.text("\" : ")
  }

  private func writeKeyValue(_ prefix: String, _ kv: KeyValue, to out: inout ByteWriter) {
    writeQuoted(prefix + "Key", kv.key, to: &out)
    writeNumber(prefix + "CreateRevision", kv.createRevision, to: &out)
    writeNumber(prefix + "ModRevision", kv.modRevision, to: &out)
    writeNumber(prefix + "Version", kv.version, to: &out)
    writeQuoted(prefix + "Value", kv.value, to: &out)
    writeName(prefix + "Lease", to: &out)
    out.line(lease(kv.lease))
  }

  func range(_ response: RangeResponse, _ part: RangePart = .whole, to out: inout ByteWriter) {
    if part.isFirst { writeHeader(response.header, to: &out) }
    for kv in response.kvs { writeKeyValue("", kv, to: &out) }
    if part.isLast { out.line("\"More\" : \(response.more)\n\"Count\" : \(response.count)") }
  }

  private func put(_ response: PutResponse, to out: inout ByteWriter) {
    writeHeader(response.header, to: &out)
    if response.hasPrevKv { writeKeyValue("Prev", response.prevKv, to: &out) }
  }

  private func deleteRange(_ response: DeleteRangeResponse, to out: inout ByteWriter) {
    writeHeader(response.header, to: &out)
    out.line("\"Deleted\" : \(response.deleted)")
    for kv in response.prevKvs { writeKeyValue("Prev", kv, to: &out) }
  }

  private func txn(_ response: TxnResponse, to out: inout ByteWriter) {
    writeHeader(response.header, to: &out)
    out.line("\"Succeeded\" : \(response.succeeded)")
    for operation in response.responses {
      switch operation.response {
      case .responseRange(let response): range(response, to: &out)
      case .responsePut(let response): put(response, to: &out)
      case .responseDeleteRange(let response): deleteRange(response, to: &out)
      case .responseTxn(let response): txn(response, to: &out)
      case nil: break
      }
    }
  }
}
