import Essentials
import EtcdAPI
import GoText
import ProtobufWire
import SwiftProtobuf

/// `-w json`: the output of Go's encoding/json for etcd's structs: one line, base64 for bytes, plain numbers for IDs,
/// and no zero fields where the struct's tag omits them.
struct JSONForm {
  /// Writes member IDs in hexadecimal. etcdctl 3.7 does so in all member commands, older ones only in `member list`.
  var hex = false
  var release = MinorVersion.etcd35  // The etcdctl release whose output to match.

  private var isEtcd37Hex: Bool { hex && release >= .etcd37 }

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .memberList(let response, _) where hex && release < .etcd37: legacyHexMemberList(response, to: &out)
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
        var status = entry.status
        // Clear the fields that etcd 3.6 added, because etch's server sends them even when it reports version 3.5.
        if !entry.hasEtcd36Fields {
          status.storageVersion = ""
          status.dbSizeQuota = 0
          status.clearDowngradeInfo()
        }
        json.object("Status") { $0.fields(of: status) }
      }
    case .endpointHashKV(let endpoints):
      out.json(endpoints) { entry, json in
        json.string("Endpoint", entry.endpoint)
        json.object("HashKV") { $0.fields(of: entry.hash) }
      }
    case .records(let records) where records.isSingle: out.json { $0.fields(records.rows[0], of: records) }
    case .records(let records): out.json(records.rows) { row, json in json.fields(row, of: records) }
    default: out.json { fields(of: output, to: &$0) }
    }
    out.newline()
  }

  /// Writes one page of a range that is read in several requests. The pages together form one JSON object.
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

    case .memberAdd(let response) where isEtcd37Hex: json.hexMembers(response.header, response.members, response.member)
    case .memberList(let response, _) where isEtcd37Hex: json.hexMembers(response.header, response.members)
    case .memberRemove(_, let response) where isEtcd37Hex: json.hexMembers(response.header, response.members)
    case .memberUpdate(_, let response) where isEtcd37Hex: json.hexMembers(response.header, response.members)
    case .memberPromote(_, let response) where isEtcd37Hex: json.hexMembers(response.header, response.members)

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
    default: json.fields(of: ProtobufForm.message(of: output))
    }
  }

  /// Writes `member list --hex` as etcdctl does up to 3.6: with empty fields, and in 3.5 with the name `clientURLS`.
  private func legacyHexMemberList(_ response: MemberListResponse, to out: inout ByteWriter) {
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

// MARK: Messages that are written by hand, for speed or because etcdctl deviates from their schema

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

  fileprivate mutating func hexMembers(_ header: ResponseHeader, _ members: [Member], _ added: Member? = nil) {
    func write(_ member: Member, to json: inout JSONObject) {
      var rest = member
      rest.id = 0  // Zero fields are omitted, so the ID is not written a second time.
      json.string("ID", memberText(member.id))
      json.fields(of: rest)
    }
    object("header") { json in
      json.hexIDs(header)
      json.nonzero("revision", header.revision)
      json.nonzero("raft_term", header.raftTerm)
    }
    if let added { object("member") { write(added, to: &$0) } }
    array("members", members, write)
  }
}

// MARK: Any other message

extension JSONObject {
  /// Writes a message by its protobuf schema. Go's JSON has the same field names, and also omits default values.
  fileprivate mutating func fields(of message: some Message) {
    fields(in: message.withEncodedBytes { Array($0) }[...], as: type(of: message).protoMessageName)
  }

  private mutating func fields(in wire: ArraySlice<UInt8>, as type: String) {
    guard let message = ProtobufFields(wire) else { return }
    for field in MessageSchema.etcd.messages[type] ?? [] {
      let values = field.values(in: message)
      let parts = values.compactMap { if case .bytes(let bytes) = $0 { bytes } else { nil } }
      switch (field.kind, values.last) {
      case (.message(let type), _?) where field.isRepeated: array(field.name, parts) { $1.fields(in: $0, as: type) }
      case (.message(let type), .bytes(let wire)): object(field.name) { $0.fields(in: wire, as: type) }
      case (.string, _?) where field.isRepeated: strings(field.name, parts.map { String(decoding: $0, as: UTF8.self) })
      case (.string, .bytes(let wire)): text(field.name, Data(wire))
      case (.bytes, .bytes(let wire)): bytes(field.name, Data(wire))
      case (.bool, _?): bool(field.name, true)  // False is never encoded.
      case (.uint64, .number(let value)): nonzero(field.name, value)
      case (_, .number(let value)): nonzero(field.name, Int64(bitPattern: value))
      default: break
      }
    }
  }
}
