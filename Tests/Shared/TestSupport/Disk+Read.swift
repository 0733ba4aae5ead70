import DiskIO

extension Disk {
  /// Reads a whole file that the test has written.
  public func read(_ path: String) throws(DiskError) -> [UInt8] { try read(path, limit: .database) }
}
