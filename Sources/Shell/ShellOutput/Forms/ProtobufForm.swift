import EtcdAPI
import SwiftProtobuf

/// `-w protobuf`: the bytes of the message, with nothing before, between or after them.
///
/// For lease responses etcdctl prints only the header, because its Go structs embed the header and so inherit the
/// header's marshalling. Scripts that parse this output expect it.
struct ProtobufForm {
  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    Self.message(of: output).withEncodedBytes { out.raw(Array($0)) }
  }

  static func message(of output: CommandOutput) -> any Message {
    switch output {
    case .range(let response, _, _): response
    case .put(let response): response
    case .deleteRange(let response): response
    case .txn(let response): response
    case .watch(let response, _):  // etcdctl copies only these fields.
      WatchResponse.with {
        if response.hasHeader { $0.header = response.header }
        $0.events = response.events
        $0.compactRevision = response.compactRevision
        $0.canceled = response.canceled
        $0.created = response.created
      }
    case .leaseGrant(let response): response.header
    case .leaseKeepAlive(let response): response.header
    case .leaseTimeToLive(let response, _): response.header
    case .leaseLeases(let response): response.header
    case .memberList(let response, _): response
    case .memberAdd(let response): response
    case .memberRemove(_, let response): response
    case .memberUpdate(_, let response): response
    case .memberPromote(_, let response): response
    case .authStatus(let response): response
    case .userGet(_, let response): response
    case .userList(let response): response
    case .roleGet(_, let response): response
    case .roleList(let response): response
    // Every access change has a header-only response, so any one of those types gives the right encoding.
    case .accessChange(_, let header): AuthRoleAddResponse.with { $0.header = header }
    case .alarm(let response): response
    case .moveLeader(_, _, let response): response
    case .downgrade(_, let response): response
    case .leaseRevoke, .endpointHealth, .endpointStatus, .endpointHashKV, .snapshotStatus, .fileHash, .records:
      preconditionFailure("refused by OutputFormat.check")
    }
  }

  /// Writes one page of a range. Protobuf decoders merge concatenated messages, so the pages form one response.
  func range(_ response: RangeResponse, _ part: RangePart, to out: inout ByteWriter) {
    var fields = response
    if !part.isFirst { fields.clearHeader() }
    if !part.isLast { fields.count = 0 }
    write(.range(fields), to: &out)
  }
}
