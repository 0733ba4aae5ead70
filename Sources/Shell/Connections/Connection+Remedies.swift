import EtcdAPI
import Keyspace
import ShellLanguage

// Advice that depends on `--local` and `--ssh`, which the client knows nothing about.
extension Connection {
  private var hostName: String { sshHost ?? "this machine" }

  /// Returns a more specific remedy than `usual` for a failed connection to the host's own cluster, or else `usual`.
  package func remedy(for problem: EtcdError.ConnectionProblem, at endpoint: String, insteadOf usual: String) -> String
  {
    if followsEtcdctl { return usual }
    let targetsHostsOwnCluster = endpoints.allSatisfy(ClusterIdentity.isLocal) || usesConfiguredEndpoints
    guard targetsHostsOwnCluster else { return usual }
    switch problem {
    case .certificate, .protocolMismatch:
      guard localSource == nil, sshDestination != nil || mayFindLocalConfiguration else { return usual }
      let action = isAtPrompt ? "type `connect --local`" : "use --local"
      return "\(action) to find etcd's address and certificates on \(hostName); or \(usual)"
    case .refused where usesConfiguredEndpoints && endpoints == [endpoint]:
      return remedyForStoppedMember(at: endpoint) ?? usual
    case .refused where endpoints == Self.defaultEndpoints && sshDestination == nil && !isAtPrompt:
      return "\(usual). `etch serve` starts a server, and plain `etch` opens a prompt on an in-memory node"
    default: return usual
    }
  }

  private func remedyForStoppedMember(at endpoint: String) -> String? {
    let alternative: String
    if let url = localConfiguration?.otherMemberURLs().first {
      let action = isAtPrompt ? "type `connect \(url)`" : "add `--endpoints \(url)`"
      alternative = "\(action) to try another member"
    } else {
      guard ClusterIdentity.isLocal(endpoint) else { return nil }
      alternative = "use --local on another node of the cluster"
    }
    return
      "start etcd on \(hostName) after checking its log and that its unit or manifest is in place, or \(alternative)"
  }

  /// Explains a common mistake with `--ssh`: passing TLS file paths that exist only on the remote host.
  func explainMissingTLSFile(in error: inout ShellError) {
    let files = [caFile, certificateFile, keyFile].compactMap(\.self)
    guard let sshHost, let missing = files.first(where: { !$0.isEmpty && !LocalFileReader.mayExist($0) }) else {
      return
    }
    error.cause = "\(missing) does not exist on this machine; --cacert, --cert and --key are not read on \(sshHost)"
    error.remedy = "replace these flags with --local to use the certificates on \(sshHost), or copy the files here"
  }
}
