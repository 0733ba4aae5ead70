import EtcdAPI
import Synchronization

/// The release of etcd that the server runs, requested on first use and cached for one invocation of a command.
final class ServerRelease: Sendable {
  private let known = Mutex<MinorVersion?>(nil)

  /// Returns 3.5 if the server doesn't answer.
  func fetch(from etcd: any Etcd) async -> MinorVersion {
    if let release = known.withLock({ $0 }) { return release }
    let status = try? await etcd.call(RPCs.status, StatusRequest())
    let release = status.flatMap { MinorVersion($0.version) } ?? .etcd35
    known.withLock { $0 = release }
    return release
  }
}
