import Diagnosis
import EtcdAPI
import EtcdClient
import Keyspace
import ShellCore
import ShellLanguage

/// A client that also uses the members' advertised client URLs, so that it can fail over when the user's endpoint
/// belongs to the member being restarted or removed.
struct ClusterClient: Sendable {
  let etcd: any Etcd
  let examiner: Examiner
  /// The endpoints that were found in the member list, in addition to those that the user specified.
  let discovered: [String]
  /// The endpoints that the user specified, except for load balancers.
  let given: [String]
  private let invocation: Invocation

  init(for invocation: Invocation, after cluster: Observation) async throws {
    guard let remote = invocation.remote else {
      try self.init(invocation, given: [], discovered: [])
      return
    }
    // Exclude load balancers, which could forward a request that is meant for one member to another member.
    let responding = cluster.probes.filter { $0.isGiven && $0.status != nil }.map(\.endpoint)
    let balancers = await responding.filterConcurrently {
      await remote.isLoadBalancer(at: $0, memberCount: cluster.members.count)
    }
    // Collect the advertised URLs that responded, and those of the members that were reached through a load balancer.
    var advertised = cluster.reached.filter { !$0.isGiven }.map(\.endpoint)
    for probe in cluster.reached where balancers.contains(probe.endpoint) {
      advertised += probe.member?.clientUrls ?? []
    }
    let discovered = await advertised.filterConcurrently { url in
      guard await remote.trusts(url) else { return false }  // Only a verified member may receive credentials.
      if balancers.isEmpty { return true }
      return await !remote.isLoadBalancer(at: url, memberCount: cluster.members.count)
    }
    if let balancer = balancers.first, discovered.isEmpty {
      throw ShellError(
        "cannot connect to individual members through a load balancer",
        cause: "\(balancer) is a load balancer that forwards requests to different members",
        remedy: "pass only the members' own client URLs with --endpoints")
    }
    try self.init(invocation, given: remote.givenEndpoints.filter { !balancers.contains($0) }, discovered: discovered)
  }

  private init(_ invocation: Invocation, given: [String], discovered: [String]) throws {
    self.invocation = invocation
    self.given = given
    if let remote = invocation.remote, !discovered.isEmpty {
      self.discovered = discovered
      etcd = invocation.session.guarded(try remote.client(for: given + discovered))
    } else {
      self.discovered = []
      etcd = invocation.etcd
    }
    examiner = invocation.examiner(through: etcd)
  }

  /// Returns a new client with one more endpoint.
  func adding(_ endpoint: String) throws -> ClusterClient {
    try ClusterClient(invocation, given: given, discovered: discovered + [endpoint])
  }

  /// Closes the connections, unless they are borrowed from the invocation because no endpoints were discovered.
  func close() async { if !discovered.isEmpty { await etcd.close() } }
}

extension Invocation {
  fileprivate var remote: RemoteEtcd? { etcd.unwrapped as? RemoteEtcd }
}

extension RemoteEtcd {
  /// Whether different members respond on one connection. Sends enough requests for two round-robin cycles.
  fileprivate func isLoadBalancer(at endpoint: String, memberCount: Int) async -> Bool {
    let requests = Array(0..<2 * memberCount)
    let answers = await askAll(requests) { _ in try? await self.status(StatusRequest(), at: endpoint) }
    return Set(answers.compactMap { $0?.header.memberID }).count > 1
  }
}

extension [String] {
  fileprivate func filterConcurrently(_ isIncluded: @escaping @Sendable (String) async -> Bool) async -> [String] {
    await askAll(self) { await isIncluded($0) ? $0 : nil }.compactMap(\.self)
  }
}
