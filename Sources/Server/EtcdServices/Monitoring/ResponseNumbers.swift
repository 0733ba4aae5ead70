import ProtobufWire

/// The numeric fields of an encoded response. Other fields are skipped, since they can be huge or hold a token.
struct ResponseNumbers {
  private var numbers: [UInt64: Int64] = [:]  // Keyed by field number.

  init(_ message: UnsafeRawBufferPointer) {
    var rest = message[...]
    // etcd's responses have only two wire types: a varint, and a length followed by that many bytes.
    while let tag = rest.popVarint(), let value = rest.popVarint() {
      let isVarint = tag & 7 == 0
      if isVarint { numbers[tag >> 3] = Int64(bitPattern: value) } else { rest = rest.dropFirst(Int(clamping: value)) }
    }
  }

  // Each property is valid only for its own type of response. The field numbers are from kv.proto and lease.proto.
  var rangeCount: Int64 { numbers[4] ?? 0 }
  var deletedCount: Int64 { numbers[2] ?? 0 }
  var hasTransactionSucceeded: Bool { numbers[2] == 1 }
  var leaseID: Int64 { numbers[2] ?? 0 }
  var leaseTTL: Int64 { numbers[3] ?? 0 }
}
