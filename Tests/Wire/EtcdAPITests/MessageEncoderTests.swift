import EtcdAPI
import Foundation
import SwiftProtobuf
import TestSupport
import Testing

@Suite struct MessageEncoderTests {
  private func expectSameBytes(_ message: some Message, _ comment: Comment? = nil) throws {
    let expected: [UInt8] = try message.serializedBytes()
    let isSame = message.withEncodedBytes { Array($0) } == expected
    #expect(isSame, comment ?? "\(message)")
  }

  @Test("Nested messages equal SwiftProtobuf's where a length needs another byte, and where the buffer grows")
  func lengths() throws {
    for limit in [1 << 7, 1 << 10, 1 << 12, 1 << 14] + (TestTier.current != .everyday ? [1 << 21] : []) {
      var value = Data((0..<limit - 30).map { UInt8(truncatingIfNeeded: $0) })
      while value.count <= limit {
        let put = RequestOp.with { $0.requestPut.value = value }
        let nested = RequestOp.with { $0.requestTxn.success = [put] }
        try expectSameBytes(TxnRequest.with { $0.success = [nested, put] }, "\(value.count) bytes")
        value.append(7)
      }
    }
  }

  @Test("Every type of field equals SwiftProtobuf's")
  func types() throws {
    try expectSameBytes(PutResponse())
    try expectSameBytes(PutResponse.with { $0.header = ResponseHeader() })
    try expectSameBytes(ResponseHeader.with { ($0.clusterID, $0.revision, $0.raftTerm) = (.max, .min, 128) })
    try expectSameBytes(WatchResponse.with { ($0.watchID, $0.canceled, $0.cancelReason) = (-1, true, "größe") })
    try expectSameBytes(WatchCreateRequest.with { $0.filters = [.noput, .nodelete, .UNRECOGNIZED(-3)] })
    try expectSameBytes(RangeRequest.with { ($0.sortOrder, $0.sortTarget) = (.descend, .UNRECOGNIZED(-1)) })
    try expectSameBytes(HashResponse.with { $0.hash = .max })
    try expectSameBytes(Member.with { $0.peerUrls = ["a", ""] })
    try expectSameBytes(LeaseTimeToLiveResponse.with { $0.keys = [Data(), Data([1])] })
    try expectSameBytes(RaftMessage.with { $0.snapshot.metadata.confState.voters = [1, .max] })
    let unknownField: [UInt8] = [0x78, 0x01]
    try expectSameBytes(PutRequest(serializedBytes: unknownField))
  }

  @Test("The messages have no other types of fields")
  func supportedTypes() throws {
    let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..")
    let folder = root.appending(path: "Sources/Wire/EtcdAPI/Generated")
    var used: Set<Substring> = []
    for file in try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil) {
      let calls = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "visitor.visit").dropFirst()
      used.formUnion(calls.map { $0.prefix { $0 != "(" }.dropLast("Field".count) })
    }
    #expect(
      used == [
        "SingularBool", "SingularUInt32", "SingularInt64", "SingularUInt64", "SingularEnum", "SingularString",
        "SingularBytes", "SingularMessage", "RepeatedUInt64", "RepeatedString", "RepeatedBytes", "RepeatedMessage",
        "PackedEnum",
      ])
  }
}
