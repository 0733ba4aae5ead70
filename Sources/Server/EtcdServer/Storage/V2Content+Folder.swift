import DiskIO
import EtcdAPI

extension V2Content {
  /// Looks for keys of the v2 store in the directory of a member that doesn't run.
  public init(ofFolder folder: String, walDirectory: String, on disk: any Disk = PosixDisk()) throws(EtcdError) {
    let message = "cannot check the data directory \(folder)"
    var log = try ClusterLog(reading: walDirectory, upTo: .max, on: disk, message)
    let store = try mapDiskError(message) { () throws(DiskError) in try log.readV2Store(in: folder, on: disk) }
    guard let store else {
      // The `.snap` file is missing or damaged, so search the whole log for v2 writes instead.
      // `upTo: 0` ignores all snapshot records, so that every entry is kept.
      self.init(nil, try ClusterLog(reading: walDirectory, upTo: 0, on: disk, message))
      return
    }
    self.init(store, log)
  }

  init(_ store: V2Store?, _ log: ClusterLog) {
    self = []
    if let store, store.hasClientContent { insert(.snapshot) }
    if log.hasV2Writes { insert(.log) }
  }
}
