import Platform
import ProtobufWire

extension ProcessDirectory {
  /// etcd derives its start time from a boot time in whole seconds.
  private static let startTimeTolerance = 1.1

  /// Nil unless a process on this machine is that member, and this user may inspect the process.
  static func member(_ memberID: UInt64, inCluster clusterID: UInt64, startTime: Double) -> ProcessDirectory? {
    allIDs.map(ProcessDirectory.init(id:)).filter { process in
      guard let time = process.startTime, abs(time - startTime) < startTimeTolerance else { return false }
      return process.openFiles.contains { $0.isWAL(ofMember: memberID, inCluster: clusterID) }
    }.only
  }
}

extension ProcessDirectory.OpenFile {
  /// The IDs are in the second record of each WAL file.
  private static let walHeaderSize = 64

  var isWAL: Bool { path.hasSuffix(".wal") }

  fileprivate func isWAL(ofMember memberID: UInt64, inCluster clusterID: UInt64) -> Bool {
    guard isWAL else { return false }
    let file = open(link, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard file >= 0 else { return false }
    defer { close(file) }
    var metadata: [UInt8] = []
    for (field, id) in [(1 as UInt64, memberID), (2, clusterID)] {
      metadata.append(varint: field << 3)
      metadata.append(varint: id)
    }
    var header = [UInt8](repeating: 0, count: Self.walHeaderSize)
    return pread(file, &header, Self.walHeaderSize, 0) == Self.walHeaderSize && header.firstRange(of: metadata) != nil
  }
}
