import Diagnosis
import EtcdAPI
import EtcdClient
import ShellCore

/// A client that knows the members' own addresses, too. So it goes on when the given endpoint is the member that is restarted
/// or removed.
struct ClusterClient: Sendable {
  let etcd: any Etcd
  let examiner: Examiner
  /// The addresses beside the given ones.
  let learnt: [String]
  private let given: [String]
  private let invocation: Invocation

  init(for invocation: Invocation, after seen: Observation) async throws {
    try self.init(
      invocation, given: seen.probes.filter(\.isGiven).map(\.endpoint),
      learnt: await Self.trustedAddresses(in: seen, invocation.session))
  }

  private init(_ invocation: Invocation, given: [String], learnt: [String]) throws {
    (self.invocation, self.given, self.learnt) = (invocation, given, learnt)
    var connection = invocation.session.connection
    connection.endpoints = given + learnt
    connection.reportsProblems = false
    etcd = learnt.isEmpty ? invocation.etcd : try invocation.session.open(connection).etcd
    examiner = invocation.examiner(through: etcd)
  }

  /// Another client, with one more address.
  func adding(_ endpoint: String) throws -> ClusterClient {
    try ClusterClient(invocation, given: given, learnt: learnt + [endpoint])
  }

  func close() async { if !learnt.isEmpty { await etcd.close() } }

  /// Behind a port forward, an advertised address may lead to a twin of the cluster. A roster tells the two apart.
  private static func trustedAddresses(in seen: Observation, _ session: Session) async -> [String] {
    let addresses = seen.reached.filter { !$0.isGiven }.map(\.endpoint)
    if addresses.isEmpty || session.node.isEmbedded { return [] }
    var connection = session.connection
    connection.roster = connection.roster ?? MemberRoster()
    connection.reportsProblems = false
    guard let scout = try? session.open(connection) else { return [] }
    await (scout.etcd.unwrapped as? RemoteEtcd)?.learnMembers()
    await scout.close()
    guard let cluster = connection.roster?.cluster, cluster.id == seen.clusterID else { return [] }
    return addresses.filter(cluster.trusts)
  }
}
