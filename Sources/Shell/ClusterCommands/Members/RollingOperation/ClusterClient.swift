import Diagnosis
import EtcdAPI
import EtcdClient
import Keyspace
import ShellCore
import ShellLanguage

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
    guard let remote = invocation.remote else {
      try self.init(invocation, given: [], learnt: [])
      return
    }
    // Through a load balancer, a step that is meant for one member would hit another.
    let balancers = await seen.probes.filter { $0.isGiven && $0.status != nil }.map(\.endpoint).filterConcurrently {
      await remote.spreadsCalls(at: $0, memberCount: seen.members.count)
    }
    var advertised = seen.reached.filter { !$0.isGiven }.map(\.endpoint)
    for probe in seen.reached where balancers.contains(probe.endpoint) { advertised += probe.member?.clientUrls ?? [] }
    let learnt = await advertised.filterConcurrently { url in
      guard await remote.trusts(url) else { return false }
      if balancers.isEmpty { return true }
      return await !remote.spreadsCalls(at: url, memberCount: seen.members.count)
    }
    if let balancer = balancers.first, learnt.isEmpty {
      throw ShellError(
        "cannot act on one member at a time", cause: "\(balancer) passes requests to different members",
        remedy: "give only the members' own client URLs with --endpoints")
    }
    try self.init(invocation, given: remote.givenEndpoints.filter { !balancers.contains($0) }, learnt: learnt)
  }

  private init(_ invocation: Invocation, given: [String], learnt: [String]) throws {
    self.invocation = invocation
    self.given = given
    if let remote = invocation.remote, !learnt.isEmpty {
      self.learnt = learnt
      etcd = invocation.session.guarded(try remote.client(for: given + learnt))
    } else {
      self.learnt = []
      etcd = invocation.etcd
    }
    examiner = invocation.examiner(through: etcd)
  }

  /// Another client, with one more address.
  func adding(_ endpoint: String) throws -> ClusterClient {
    try ClusterClient(invocation, given: given, learnt: learnt + [endpoint])
  }

  func close() async { if !learnt.isEmpty { await etcd.close() } }
}

extension Invocation {
  fileprivate var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }
}

extension RemoteEtcd {
  /// Whether different members answer over one connection. The calls are enough for a balancer to go round them twice.
  fileprivate func spreadsCalls(at endpoint: String, memberCount: Int) async -> Bool {
    let answers = await askAll(Array(0..<2 * memberCount)) { _ in try? await self.status(StatusRequest(), at: endpoint)
    }
    return Set(answers.compactMap { $0?.header.memberID }).count > 1
  }
}

extension [String] {
  fileprivate func filterConcurrently(_ isIncluded: @escaping @Sendable (String) async -> Bool) async -> [String] {
    await askAll(self) { await isIncluded($0) ? $0 : nil }.compactMap(\.self)
  }
}
