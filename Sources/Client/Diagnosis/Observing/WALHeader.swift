import Platform
import ProtobufWire

/// The IDs in the second record of each WAL file.
package struct WALHeader {
  private static let size = 80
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
    // Both records are so short that their length is in the first byte. Each is padded to a multiple of eight bytes.
    let second = bytes.dropFirst(Self.lengthFieldSize + (Int(bytes[0]) + 7) / 8 * 8)
    let record = second.dropFirst(Self.lengthFieldSize).prefix(Int(second.first ?? 0))
    guard let metadata = ProtobufFields(record)?[3]?.bytes.flatMap(ProtobufFields.init),
      let member = metadata[1]?.number, let cluster = metadata[2]?.number
    else { return nil }
    memberID = member
    clusterID = cluster
  }
}
