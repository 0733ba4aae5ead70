import Diagnosis
import EtcdAPI
import EtcdClient
import Keyspace
import ShellCore

/// A client that knows the members' own addresses, too. So it goes on when the given endpoint is the member that is restarted
/// or removed.
struct ClusterClient: Sendable {
  let etcd: any Etcd
  let examiner: Examiner
  /// The addresses beside the given ones.
  let learnt: [String]
  private let invocation: Invocation

  init(for invocation: Invocation, after seen: Observation) async throws {
    let remote = invocation.remote
    let advertised = seen.reached.filter { !$0.isGiven }.map(\.endpoint)
    let trusted = await askAll(advertised) { url -> String? in await remote?.trusts(url) == true ? url : nil }
    try self.init(invocation, learnt: trusted.compactMap(\.self))
  }

  private init(_ invocation: Invocation, learnt: [String]) throws {
    self.invocation = invocation
    if let remote = invocation.remote, !learnt.isEmpty {
      self.learnt = learnt
      etcd = invocation.session.guarded(try remote.failingOver(to: learnt))
    } else {
      self.learnt = []
      etcd = invocation.etcd
    }
    examiner = invocation.examiner(through: etcd)
  }

  /// Another client, with one more address.
  func adding(_ endpoint: String) throws -> ClusterClient { try ClusterClient(invocation, learnt: learnt + [endpoint]) }

  func close() async { if !learnt.isEmpty { await etcd.close() } }
}

extension Invocation {
  fileprivate var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }
}
