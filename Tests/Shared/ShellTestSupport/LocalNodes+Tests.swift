import EtcdAPI
import EtcdServer
import Recovery

@testable import KeyCommands
@testable import ShellCore

extension LocalNodes {
  static let forTests = LocalNodes { start, _ in
    guard case .copy(let source, nil, nil) = start else { preconditionFailure("only copies of backups are asked for") }
    return LocalNodes.Node(
      try EtcdNode.boot(copying: try Backup(source.path, on: source.disk, salvages: source.salvages)))
  } restore: { restore in
    let restored = try restore.run()
    return (restored.memberID, restored.clusterID)
  } clusterID: { restore in
    restore.clusterID
  } reusesIDs: { restore in
    (try? SnapshotMembers(ofFile: restore.snapshot))?.areRecreated(by: restore) == true
  } members: { snapshot in
    let list = try SnapshotMembers(ofFile: snapshot)
    return (list.members, list.isOutdated)
  } hash: { file, revision in
    try HashKVResponse(ofFile: file, at: revision)
  } v2Content: { folder, walDirectory in
    try V2Content(ofFolder: folder, walDirectory: walDirectory)
  }
}
