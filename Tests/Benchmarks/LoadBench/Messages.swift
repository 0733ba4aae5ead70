/// etcd's messages, as far as the load needs them. `EtcdAPI` would encode and decode all their fields.
enum Messages {
  static func put(_ key: [UInt8], _ value: [UInt8]) -> [UInt8] { field(1, key) + field(2, value) }

  static func range(_ key: [UInt8]) -> [UInt8] { field(1, key) }

  static func range(_ key: [UInt8], end: [UInt8]) -> [UInt8] { field(1, key) + field(2, end) }

  /// A transaction that puts a key if its version is greater than 0.
  static func update(_ key: [UInt8], _ value: [UInt8]) -> [UInt8] {
    field(1, [0x08, 1] + field(3, key) + [0x20, 0]) + txn([put(key, value)])
  }

  /// A transaction that puts keys.
  static func txn(_ puts: [[UInt8]]) -> [UInt8] { puts.flatMap { field(2, field(2, $0)) } }

  static func watch(_ key: [UInt8]) -> [UInt8] { field(1, field(1, key)) }

  static func leaseGrant(seconds: Int) -> [UInt8] { [0x08] + varint(seconds) }

  static func leaseKeepAlive(_ id: Int) -> [UInt8] { [0x08] + varint(id) }

  /// The number in a field of a message.
  static func number(_ wanted: Int, in message: UnsafeRawBufferPointer) -> Int? {
    var found: Int?
    forEachField(of: message) { field, number, _ in if field == wanted { found = number } }
    return found
  }

  /// The number of bytes of the file in a SnapshotResponse.
  static func blobSize(in response: UnsafeRawBufferPointer) -> Int { number(3, in: response) ?? 0 }

  /// Calls `body` with each event of a WatchResponse. An event ends with the value of its key.
  static func forEachEvent(of response: UnsafeRawBufferPointer, _ body: (UnsafeRawBufferPointer) -> Void) {
    forEachField(of: response) { field, _, bytes in if field == 11 { body(bytes) } }
  }

  private static func forEachField(
    of message: UnsafeRawBufferPointer, _ body: (_ field: Int, _ number: Int, _ bytes: UnsafeRawBufferPointer) -> Void
  ) {
    var at = 0
    func varint() -> Int {
      var (value, shift) = (0, 0)
      while true {
        let byte = message[at]
        at += 1
        value |= Int(byte & 0x7f) << shift
        if byte < 0x80 { return value }
        shift += 7
      }
    }
    while at < message.count {
      let tag = varint()
      let number = varint()
      let end = tag & 7 == 2 ? at + number : at
      body(tag >> 3, number, UnsafeRawBufferPointer(rebasing: message[at..<end]))
      at = end
    }
  }

  private static func field(_ number: UInt8, _ bytes: [UInt8]) -> [UInt8] {
    [number << 3 | 2] + varint(bytes.count) + bytes
  }

  private static func varint(_ value: Int) -> [UInt8] {
    var rest = UInt64(value)
    var bytes: [UInt8] = []
    while rest >= 0x80 {
      bytes.append(UInt8(rest & 0x7f) | 0x80)
      rest >>= 7
    }
    return bytes + [UInt8(rest)]
  }
}
