import Keyspace
import Diagnosis
import EtcdAPI
import ShellTerminal

extension Connection {
  /// Switches to another member that the configuration of `--local` names, if the host's own member is down.
  ///
  /// The other members' URLs are guesses, and the cluster ID is not known yet. So a server counts as a member only if
  /// its certificate is from the configured CA.
  ///
  /// - Parameters:
  ///   - onlyChecksHealth: if true, falls back after any failure of the host's member. An unverified server is then
  ///     accepted too, if its member list includes the host's member or a member of `--initial-cluster`.
  ///   - storedMembers: lists the members in a database file.
  package mutating func fallBackToAnotherMember(
    onlyChecksHealth: Bool = false, storedMembers: (String) -> [Member], reportingTo console: Console
  ) async {
    guard let installation = localConfiguration?.installation, usesConfiguredEndpoints, endpoints.count == 1 else {
      return
    }
    let verifiesServers = localConfiguration?.ca != nil && !skipsVerification && serverName == nil
    let ownEndpoint = endpoints[0]
    guard verifiesServers || onlyChecksHealth else { return }
    switch await probe(ownEndpoint, console) {
    case .down: break
    case .unknown where onlyChecksHealth: break
    case .unknown, .responding: return
    }
    if tunnel == nil, let directory = installation.dataDirectory {  // The database can't be read through SSH.
      localConfiguration?.storedMembers = storedMembers("\(directory)/member/snap/db")
    }
    let candidates = (localConfiguration?.otherMemberURLs() ?? []).filter {
      onlyChecksHealth || $0.hasPrefix("https://")
    }
    let results = await askAll(candidates) { [self] in await probe($0, console) }
    for case (let candidate, .responding(let members)) in zip(candidates, results) {
      let isVerified = verifiesServers && candidate.hasPrefix("https://")
      let peerURLs = members.flatMap(\.peerUrls)
      let listsConfiguredMember = installation.initialMembers.flatMap(\.peerURLs).contains(where: peerURLs.contains)
      guard isVerified || listsConfiguredMember || installation.hasAddress(among: peerURLs) else { continue }
      console.writeErrorLine("\(ownEndpoint) is not responding; using \(candidate) instead")
      endpoints = [candidate]
      localConfiguration?.fallbackEndpoints = endpoints
      return
    }
    // Cache the failures only for a single health check. In a longer session, they would become outdated.
    guard onlyChecksHealth else { return }
    for case (let candidate, .down(let failure)) in zip(candidates, results) {
      localConfiguration?.failedGuesses[candidate] = failure
    }
  }

  private enum ProbeResult {
    case responding(members: [Member])
    case down(EtcdError)
    case unknown
  }

  /// Checks whether a member responds. The endpoint may be a wrong guess, so no password or token is sent.
  private func probe(_ endpoint: String, _ console: Console) async -> ProbeResult {
    var connection = self
    connection.endpoints = [endpoint]
    connection.roster = nil
    connection.user = nil
    connection.token = nil
    connection.reportsProblems = false
    guard let etcd = try? connection.makeClient(console) else { return .unknown }
    var result = ProbeResult.responding(members: [])
    do throws(EtcdError) {
      let status = try await etcd.status(StatusRequest(), at: endpoint)
      // Skip the member list for a learner, which refuses it, and for the host's member, whose identity is known.
      if !status.isLearner, !endpoints.contains(endpoint) {
        result = .responding(members: try await etcd.memberList(MemberListRequest()).members)
      }
    } catch {
      switch error.connectionProblem {
      case .refused, .network, .handshakeTimeout, .unresponsive: result = .down(error)
      case nil where error.code == .deadlineExceeded: result = .down(error)
      case nil where error.isRefusedAccess: break  // A member that denies access is responding.
      default: result = .unknown
      }
    }
    await etcd.close()
    return result
  }
}
