import Platform
import ProtobufWire

/// The member ID and cluster ID of a WAL file. They are in its metadata record, which follows the initial CRC record.
package struct WALHeader {
  private static let size = 80  // Enough bytes for the first two records.
  private static let lengthFieldSize = 8

  package let memberID: UInt64
  package let clusterID: UInt64

  /// Nil if the file can't be read, or is not a WAL.
  package init?(path: String) {
    let file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { return nil }
    defer { close(file) }
    var bytes = [UInt8](repeating: 0, count: Self.size)
    guard pread(file, &bytes, Self.size, 0) == Self.size else { return nil }
    // Each record has a little-endian length field, and is padded to a multiple of 8 bytes. These two records are so
    // short that the first byte of that field holds the whole length.
    let paddedFirstLength = (Int(bytes[0]) + 7) / 8 * 8
    let second = bytes.dropFirst(Self.lengthFieldSize + paddedFirstLength)
    let record = second.dropFirst(Self.lengthFieldSize).prefix(Int(second.first ?? 0))
    let dataField = ProtobufFields(record)?[3]  // `walpb.Record.data`, which holds an `etcdserverpb.Metadata`.
    guard let metadata = dataField?.bytes.flatMap(ProtobufFields.init),
      let member = metadata[1]?.number, let cluster = metadata[2]?.number
    else { return nil }
    memberID = member
    clusterID = cluster
  }
}
