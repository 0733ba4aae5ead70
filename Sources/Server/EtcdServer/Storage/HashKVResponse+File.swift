import DiskIO
import EtcdAPI
import MVCC

extension HashKVResponse {
  /// Hashes the keys in a backend file or snapshot, as a member with the same data does.
  ///
  /// - Parameter revision: the last one to include; 0 for the newest.
  public init(ofFile path: String, at revision: Int64, on disk: any Disk = PosixDisk()) throws(EtcdError) {
    let file: any DiskFile
    do throws(DiskError) { file = try disk.open(path, .read) } catch { throw EtcdError("cannot hash \(path)", error) }
    defer { file.close() }
    let store = try Checkpoint(file, limit: .remaining()).state.store
    try self.init(of: store, at: revision)
  }

  init(of store: Store, at revision: Int64) throws(EtcdError) {
    self.init()
    do throws(RevisionError) {
      hash = try store.hash(at: revision)
    } catch {
      switch error {
      case .compacted: throw .compacted
      case .future: throw .futureRevision
      }
    }
    hashRevision = revision == 0 ? store.revision : revision
    compactRevision = store.compactedRevision
  }
}
