import DiskIO
import EtcdAPI

/// A node's external dependencies: clock, threads, disk and network. Tests simulate them. The nodes of an embedded
/// cluster share the disk and the network.
public struct NodeEnvironment: Sendable {
  public var runtime: any NodeRuntime
  public var disk: any Disk
  /// Connects the node to its peers, given its member ID and cluster ID. If nil, the node can never have other members.
  public var connect: (@Sendable (any NetworkNode, LogMetadata) -> any PeerLinks)?
  /// Randomises the election timeouts, and the IDs of requests.
  public var seed: UInt64
  /// Called when the node stops by itself: its cluster has removed it, or it can't write its log. Callers that wait for
  /// the log get their answers after this returns.
  public var ended: @Sendable (EtcdError) -> Void = { _ in }

  public init(
    runtime: any NodeRuntime = SystemRuntime(), disk: any Disk = PosixDisk(),
    connect: (@Sendable (any NetworkNode, LogMetadata) -> any PeerLinks)? = nil,
    seed: UInt64 = .random(in: .min ... .max)
  ) {
    self.runtime = runtime
    self.disk = disk
    self.connect = connect
    self.seed = seed
  }
}
