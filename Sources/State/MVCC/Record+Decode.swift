import ProtobufWire

extension Record {
  /// Decodes a pair of the backend file's key bucket; nil if it isn't a record.
  ///
  /// - Parameters:
  ///   - encodedRevision: written by ``encodeRevision(into:)``.
  ///   - keyValue: written by ``encodeKeyValue(into:)``, with the fields in any order.
  public init?(encodedRevision: UnsafeRawBufferPointer, keyValue: UnsafeRawBufferPointer) {
    // The layout is 8 bytes of main revision, "_", 8 bytes of sub revision, and "t" for a tombstone.
    let isTombstone = encodedRevision.count == 18 && encodedRevision[17] == UInt8(ascii: "t")
    guard encodedRevision.count == 17 || isTombstone, encodedRevision[8] == UInt8(ascii: "_") else { return nil }
    let main = Int64(bigEndian: encodedRevision.loadUnaligned(fromByteOffset: 0, as: Int64.self))
    let sub = Int64(bigEndian: encodedRevision.loadUnaligned(fromByteOffset: 9, as: Int64.self))
    guard main > 0, sub >= 0, sub <= Int64(UInt32.max) else { return nil }
    let revision = Revision(main: main, sub: sub)
    if keyValue.isEmpty, !isTombstone {  // `snapshot restore --bump-revision` writes an empty `KeyValue`.
      self = .revisionBump(to: revision)
      return
    }

    var rest = keyValue[...]
    var key = rest.prefix(0)
    var value = rest.prefix(0)
    var (createRevision, modRevision, version, lease) = (Int64(0), Int64(0), Int64(0), Int64(0))
    while !rest.isEmpty {
      guard let tag = rest.popVarint(), let number = rest.popVarint() else { return nil }
      // A tag is `field << 3 | wireType`. Fields 1 (key) and 5 (value) have wire type 2, where `number` is a length.
      switch tag {
      case 2 << 3: createRevision = Int64(bitPattern: number)
      case 3 << 3: modRevision = Int64(bitPattern: number)
      case 4 << 3: version = Int64(bitPattern: number)
      case 6 << 3: lease = Int64(bitPattern: number)
      case 1 << 3 | 2, 5 << 3 | 2:
        guard number <= UInt64(rest.count) else { return nil }
        let bytes = rest.prefix(Int(number))
        rest = rest.dropFirst(Int(number))
        if tag >> 3 == 1 { key = bytes } else { value = bytes }
      default: return nil
      }
    }
    let keyBytes = UnsafeRawBufferPointer(rebasing: key)
    if isTombstone {
      self = .tombstone(of: keyBytes, at: revision)
      return
    }
    guard version > 0, modRevision == main else { return nil }
    self.init(
      revision: revision, key: keyBytes, value: UnsafeRawBufferPointer(rebasing: value),
      createRevision: createRevision, version: version, lease: lease)
  }
}
