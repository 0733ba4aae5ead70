/// The settings for turning a snapshot into the data directory of a new cluster's member, like etcd's `snapshot
/// restore`. Every member restores the same file under its own name.
public struct SnapshotRestore: Sendable {
  /// The backend file. Anything after its last page is ignored, such as a snapshot's SHA-256.
  public var snapshot: String
  public var folder: String
  /// The directory for the write-ahead log.
  public var walDirectory: String
  /// The name of this member, which must be one of the initial members.
  public var name: String
  public var initialMembers: [InitialMember]
  public var clusterToken: String
  /// The amount to add to the store's revision, so that clients never see the revision decrease. A value above 0 also
  /// compacts all history.
  public var revisionBump: Int64

  public init(
    snapshot: String, folder: String, walDirectory: String, name: String, initialMembers: [InitialMember],
    clusterToken: String, revisionBump: Int64 = 0
  ) {
    self.snapshot = snapshot
    self.folder = folder
    self.walDirectory = walDirectory
    self.name = name
    self.initialMembers = initialMembers
    self.clusterToken = clusterToken
    self.revisionBump = revisionBump
  }
}
