import Diagnosis
import EtcdAPI
import ShellTerminal

extension Connection {
  /// Switches to another member that the configuration of `--local` names, if the host's own member is down.
  ///
  /// The cluster ID is not known yet, so a certificate from the configured CA has to identify the member.
  package mutating func fallBackToAnotherMember(reportingTo console: Console) async {
    guard let configuration = localConfiguration, usesConfiguredEndpoints, endpoints.count == 1,
      configuration.ca != nil, !skipsVerification, serverName == nil
    else { return }
    let own = endpoints[0]
    let others = configuration.otherMemberURLs.filter { $0.hasPrefix("https://") }
    guard !others.isEmpty, await probe(own, console) == .down else { return }
    for other in others {
      guard await probe(other, console) == .responding else { continue }
      console.writeErrorLine("\(own) is not responding; using \(other) instead")
      endpoints = [other]
      localConfiguration?.fallbackEndpoints = endpoints
      return
    }
  }

  private enum ProbeResult { case responding, down, unknown }

  /// Sends no password or token.
  private func probe(_ endpoint: String, _ console: Console) async -> ProbeResult {
    var connection = self
    connection.endpoints = [endpoint]
    connection.roster = nil
    connection.user = nil
    connection.token = nil
    connection.reportsProblems = false
    guard let etcd = try? connection.makeClient(console) else { return .unknown }
    var result = ProbeResult.responding
    do throws(EtcdError) {
      _ = try await etcd.status(StatusRequest(), at: endpoint)
    } catch {
      switch error.connectionProblem {
      case .refused, .network, .handshakeTimeout, .unresponsive: result = .down
      case nil where error.code == .deadlineExceeded: result = .down
      case nil where error.isDenial: break
      default: result = .unknown
      }
    }
    await etcd.close()
    return result
  }
}
