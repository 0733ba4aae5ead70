import Platform
import ProtobufWire

/// The state of the data files of a member that runs on this machine. etcd's API and metrics don't reveal it.
struct MemberStorage: Sendable {
  /// The files that the member still has open, but that will be gone when it exits.
  var deletedPaths: [String] = []
  /// The free bytes on the file systems of the database and the WAL.
  var freeForDatabase: Int64?
  var freeForLog: Int64?
}

extension MemberStorage {
  /// etcd derives its start time from a boot time in whole seconds.
  private static let startTimeTolerance = 1.1
  /// The IDs are in the second record of each WAL file.
  private static let logHeaderSize = 64

  /// Nil unless a process on this machine is that member, and this user may inspect the process.
  init?(memberID: UInt64, clusterID: UInt64, startTime: Double) {
    let candidates = ProcessDirectory.allIDs.map(ProcessDirectory.init(id:)).filter { process in
      guard let time = process.startTime else { return false }
      return abs(time - startTime) < Self.startTimeTolerance
    }
    let matches = candidates.map(\.openFiles).filter { files in
      files.contains { $0.isLog && Self.isLog($0, ofMember: memberID, inCluster: clusterID) }
    }
    guard let files = matches.only else { return nil }
    let databases = files.filter { $0.path.hasSuffix("/member/snap/db") }
    let logs = files.filter(\.isLog)
    // A member keeps an old file open for a moment after it has replaced that file.
    deletedPaths = [databases, logs].filter { $0.allSatisfy(\.isDeleted) }.compactMap(\.first?.path)
    freeForDatabase = databases.first?.freeBytes
    freeForLog = logs.first?.freeBytes
  }

  private static func isLog(_ file: ProcessDirectory.OpenFile, ofMember memberID: UInt64, inCluster clusterID: UInt64)
    -> Bool
  {
    let descriptor = open(file.link, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    var metadata: [UInt8] = []
    for (field, id) in [(1 as UInt64, memberID), (2, clusterID)] {
      metadata.append(varint: field << 3)
      metadata.append(varint: id)
    }
    var header = [UInt8](repeating: 0, count: logHeaderSize)
    return pread(descriptor, &header, logHeaderSize, 0) == logHeaderSize && header.firstRange(of: metadata) != nil
  }
}

extension ProcessDirectory.OpenFile {
  fileprivate var isLog: Bool { path.hasSuffix(".wal") }

  fileprivate var freeBytes: Int64? {
    var system = statvfs()
    // A file system without a size limit reports no blocks at all.
    guard statvfs(link, &system) == 0, system.f_blocks > 0 else { return nil }
    return Int64(figure: Double(system.f_bavail) * Double(system.f_frsize))
  }
}
