import DiskIO
import EtcdAPI
import EtcdServer
import Recovery
import ShellCore

extension LocalNodes {
  /// Starts nodes in this process, and restores data directories.
  static let embedded = LocalNodes { start, options in
    try await EmbeddedBoot(options, for: start).start(start)
  } restore: { restore in
    let restored = try restore.run(on: PosixDisk(keepingOwnerOf: restore.folder))
    return (restored.memberID, restored.clusterID)
  } clusterID: { restore in
    restore.clusterID
  } reusesIDs: { restore in
    guard let members = try? SnapshotMembers(ofFile: restore.snapshot) else { return false }
    return members.areRecreated(by: restore)
  } directoryWithNewerWAL: { file in
    Backup.directoryWithNewerWAL(than: PosixDisk.resolvingSymlinks(file))
  } members: { snapshot in
    let list = try SnapshotMembers(ofFile: snapshot)
    return (list.members, list.isOutdated)
  } hash: { file, revision in
    try HashKVResponse(ofFile: file, at: revision)
  } v2Content: { folder, walDirectory in
    try V2Content(ofFolder: folder, walDirectory: walDirectory)
  }
}
