import EtcdAPI
import GoText

/// `-w json`: the output of Go's encoding/json for etcd's structs: one line, base64 for bytes, plain numbers for IDs,
/// and no zero fields where the struct's tag omits them.
struct JSONForm {
  /// Writes the IDs of members in hexadecimal: since etcdctl 3.7 in all member commands, and before in `member list` only.
  var hex = false
  var release = MinorVersion.etcd35

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .memberList(let response, _) where hex && release < .etcd37: listWithHexIDs(response, to: &out)
    case .endpointHealth(let endpoints):
      out.json(endpoints) { health, json in
        json.string("endpoint", health.endpoint)
        json.bool("health", health.isHealthy)
        json.string("took", GoValue.text(health.took))
        if let error = health.error { json.string("error", error) }
      }
    case .endpointStatus(let endpoints):
      out.json(endpoints) { entry, json in
        json.string("Endpoint", entry.endpoint)
        json.object("Status") { json in
          json.status(entry.status)
          if entry.isDetailed { json.details(entry.status) }
        }
      }
    case .endpointHashKV(let endpoints):
      out.json(endpoints) { entry, json in
        json.string("Endpoint", entry.endpoint)
        json.object("HashKV") {
          $0.header(entry.hash.hasHeader, entry.hash.header)
          $0.nonzero("hash", Int64(entry.hash.hash))
          $0.nonzero("compact_revision", entry.hash.compactRevision)
          $0.nonzero("hash_revision", entry.hash.hashRevision)
        }
      }
    case .records(let records) where records.isSingle: out.json { $0.fields(records.rows[0], of: records) }
    case .records(let records): out.json(records.rows) { row, json in json.fields(row, of: records) }
    default: out.json { fields(of: output, to: &$0) }
    }
    out.newline()
  }

  /// Writes a part of a response that has several.
  func range(_ response: RangeResponse, _ part: RangePart, to out: inout ByteWriter) {
    if part.isFirst {
      out.text("{\"header\":")
      out.json { $0.headerFields(response.header) }
    }
    for (index, kv) in response.kvs.enumerated() {
      out.text(part.isFirst && index == 0 ? ",\"kvs\":[" : ",")
      out.json { $0.pair(kv) }
    }
    if part.isLast { out.line("],\"count\":\(response.count)}") }
  }

  private func fields(of output: CommandOutput, to json: inout JSONObject) {
    switch output {
    case .range(let response, _, _): json.range(response)
    case .put(let response): json.put(response)
    case .deleteRange(let response): json.deleteRange(response)
    case .txn(let response): json.txn(response)
    case .watch(let response, _):
      json.object("Header") { $0.headerFields(response.header) }
      json.array("Events", response.events) { event, json in json.event(event) }
      json.number("CompactRevision", response.compactRevision)
      json.bool("Canceled", response.canceled)
      json.bool("Created", response.created)
      if release >= .etcd37 { json.string("CancelReason", response.cancelReason) }

    case .leaseGrant(let response):
      json.headerFields(response.header)
      json.number("ID", response.id)
      json.number("TTL", response.ttl)
      json.string("Error", response.error)
    case .leaseRevoke(_, let response): json.header(response.hasHeader, response.header)
    case .leaseKeepAlive(let response):
      json.headerFields(response.header)
      json.number("ID", response.id)
      json.number("TTL", response.ttl)
    case .leaseTimeToLive(let response, _):
      json.headerFields(response.header)
      json.number("id", response.id)
      json.number("ttl", response.ttl)
      json.number("granted-ttl", response.grantedTtl)
      if response.keys.isEmpty { json.null("keys") } else { json.bytes("keys", response.keys) }
    case .leaseLeases(let response):
      json.headerFields(response.header)
      json.array("leases", response.leases) { lease, json in json.number("id", lease.id) }

    case .memberList(let response, _): members(response.header, response.members, to: &json)
    case .memberAdd(let response): members(response.header, adding: response.member, response.members, to: &json)
    case .memberRemove(_, let response): members(response.header, response.members, to: &json)
    case .memberUpdate(_, let response): members(response.header, response.members, to: &json)
    case .memberPromote(_, let response): members(response.header, response.members, to: &json)

    case .authStatus(let response):
      json.header(response.hasHeader, response.header)
      if response.enabled { json.bool("enabled", true) }
      json.nonzero("authRevision", response.authRevision)
    case .userGet(_, let response):
      json.header(response.hasHeader, response.header)
      if !response.roles.isEmpty { json.strings("roles", response.roles) }
    case .userList(let response):
      json.header(response.hasHeader, response.header)
      if !response.users.isEmpty { json.strings("users", response.users) }
    case .roleGet(_, let response):
      json.header(response.hasHeader, response.header)
      if !response.perm.isEmpty {
        json.array("perm", response.perm) { permission, json in json.permission(permission) }
      }
    case .roleList(let response):
      json.header(response.hasHeader, response.header)
      if !response.roles.isEmpty { json.strings("roles", response.roles) }
    case .accessChange(_, let header): json.header(true, header)

    case .alarm(let response):
      json.header(response.hasHeader, response.header)
      if !response.alarms.isEmpty {
        json.array("alarms", response.alarms) { alarm, json in
          json.nonzero("memberID", alarm.memberID)
          json.nonzero("alarm", Int64(alarm.alarm.rawValue))
        }
      }
    case .moveLeader(_, _, let response): json.header(response.hasHeader, response.header)
    case .downgrade(_, let response):
      json.header(response.hasHeader, response.header)
      if !response.version.isEmpty { json.string("version", response.version) }
    case .snapshotStatus(let status):
      json.number("hash", Int64(status.hash))
      json.number("revision", status.revision)
      json.number("totalKey", Int64(status.totalKeys))
      json.number("totalSize", status.totalSize)
      if !status.storageVersion.isEmpty { json.string("version", status.storageVersion) }
    case .fileHash(let hash):
      json.number("hash", Int64(hash.hash))
      json.number("hashRevision", hash.hashRevision)
      json.number("compactRevision", hash.compactRevision)
    case .endpointHealth, .endpointStatus, .endpointHashKV, .records: preconditionFailure("lists are no objects")
    }
  }

  private func members(
    _ header: ResponseHeader, adding added: Member? = nil, _ members: [Member], to json: inout JSONObject
  ) {
    guard hex, release >= .etcd37 else {
      json.header(true, header)
      if let added { json.object("member") { $0.member(added) } }
      return json.members(members)
    }
    json.object("header") { json in
      json.hexIDs(header)
      json.nonzero("revision", header.revision)
      json.nonzero("raft_term", header.raftTerm)
    }
    if let added { json.object("member") { $0.member(added, hex: true) } }
    json.array("members", members) { member, json in json.member(member, hex: true) }
  }

  /// etcdctl up to 3.6 writes this object by hand: it has every field, and up to 3.5 its own spelling of `clientURLs`.
  private func listWithHexIDs(_ response: MemberListResponse, to out: inout ByteWriter) {
    let clientURLs = release < .etcd36 ? "clientURLS" : "clientURLs"
    out.json { json in
      json.object("header") { json in
        json.hexIDs(response.header)
        json.literal("raft_term", "\(response.header.raftTerm)")
      }
      guard !response.members.isEmpty else { return }
      json.array("members", response.members) { member, json in
        json.string("ID", memberText(member.id))
        json.string("name", member.name)
        if member.peerUrls.isEmpty { json.null("peerURLs") } else { json.strings("peerURLs", member.peerUrls) }
        if member.clientUrls.isEmpty { json.null(clientURLs) } else { json.strings(clientURLs, member.clientUrls) }
      }
    }
  }
}

// MARK: etcd's messages, field by field

extension JSONObject {
  fileprivate mutating func header(_ isPresent: Bool, _ header: ResponseHeader) {
    if isPresent { object("header") { $0.headerFields(header) } }
  }

  fileprivate mutating func headerFields(_ header: ResponseHeader) {
    nonzero("cluster_id", header.clusterID)
    nonzero("member_id", header.memberID)
    nonzero("revision", header.revision)
    nonzero("raft_term", header.raftTerm)
  }

  fileprivate mutating func hexIDs(_ header: ResponseHeader) {
    string("cluster_id", memberText(header.clusterID))
    string("member_id", memberText(header.memberID))
  }

  fileprivate mutating func pair(_ kv: KeyValue) {
    if !kv.key.isEmpty { bytes("key", kv.key) }
    nonzero("create_revision", kv.createRevision)
    nonzero("mod_revision", kv.modRevision)
    nonzero("version", kv.version)
    if !kv.value.isEmpty { bytes("value", kv.value) }
    nonzero("lease", kv.lease)
  }

  fileprivate mutating func range(_ response: RangeResponse) {
    header(response.hasHeader, response.header)
    if !response.kvs.isEmpty { array("kvs", response.kvs) { kv, json in json.pair(kv) } }
    if response.more { bool("more", true) }
    nonzero("count", response.count)
  }

  fileprivate mutating func put(_ response: PutResponse) {
    header(response.hasHeader, response.header)
    if response.hasPrevKv { object("prev_kv") { $0.pair(response.prevKv) } }
  }

  fileprivate mutating func deleteRange(_ response: DeleteRangeResponse) {
    header(response.hasHeader, response.header)
    nonzero("deleted", response.deleted)
    if !response.prevKvs.isEmpty { array("prev_kvs", response.prevKvs) { kv, json in json.pair(kv) } }
  }

  fileprivate mutating func txn(_ response: TxnResponse) {
    header(response.hasHeader, response.header)
    if response.succeeded { bool("succeeded", true) }
    guard !response.responses.isEmpty else { return }
    array("responses", response.responses) { operation, json in
      guard let answer = operation.response else { return json.null("Response") }
      json.object("Response") { json in
        switch answer {
        case .responseRange(let response): json.object("response_range") { $0.range(response) }
        case .responsePut(let response): json.object("response_put") { $0.put(response) }
        case .responseDeleteRange(let response): json.object("response_delete_range") { $0.deleteRange(response) }
        case .responseTxn(let response): json.object("response_txn") { $0.txn(response) }
        }
      }
    }
  }

  fileprivate mutating func event(_ event: Event) {
    nonzero("type", Int64(event.type.rawValue))
    if event.hasKv { object("kv") { $0.pair(event.kv) } }
    if event.hasPrevKv { object("prev_kv") { $0.pair(event.prevKv) } }
  }

  fileprivate mutating func permission(_ permission: AuthPermission) {
    nonzero("permType", Int64(permission.permType.rawValue))
    if !permission.key.isEmpty { bytes("key", permission.key) }
    if !permission.rangeEnd.isEmpty { bytes("range_end", permission.rangeEnd) }
  }

  fileprivate mutating func members(_ members: [Member]) {
    if !members.isEmpty { array("members", members) { member, json in json.member(member) } }
  }

  fileprivate mutating func member(_ member: Member, hex: Bool = false) {
    if hex { string("ID", memberText(member.id)) } else { nonzero("ID", member.id) }
    if !member.name.isEmpty { string("name", member.name) }
    if !member.peerUrls.isEmpty { strings("peerURLs", member.peerUrls) }
    if !member.clientUrls.isEmpty { strings("clientURLs", member.clientUrls) }
    if member.isLearner { bool("isLearner", true) }
  }

  fileprivate mutating func status(_ status: StatusResponse) {
    header(status.hasHeader, status.header)
    if !status.version.isEmpty { string("version", status.version) }
    nonzero("dbSize", status.dbSize)
    nonzero("leader", status.leader)
    nonzero("raftIndex", status.raftIndex)
    nonzero("raftTerm", status.raftTerm)
    nonzero("raftAppliedIndex", status.raftAppliedIndex)
    if !status.errors.isEmpty { strings("errors", status.errors) }
    nonzero("dbSizeInUse", status.dbSizeInUse)
    if status.isLearner { bool("isLearner", true) }
  }

  /// What etcd 3.6 added to the status.
  fileprivate mutating func details(_ status: StatusResponse) {
    if !status.storageVersion.isEmpty { string("storageVersion", status.storageVersion) }
    nonzero("dbSizeQuota", status.dbSizeQuota)
    guard status.hasDowngradeInfo else { return }
    object("downgradeInfo") { json in
      if status.downgradeInfo.enabled { json.bool("enabled", true) }
      if !status.downgradeInfo.targetVersion.isEmpty {
        json.string("targetVersion", status.downgradeInfo.targetVersion)
      }
    }
  }
}
