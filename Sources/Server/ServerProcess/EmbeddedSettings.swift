import DiskIO
import EtcdAPI
import EtcdServer
import Logging

/// The settings of the shell's embedded nodes: etcd's defaults, or those from `--config-file`.
struct EmbeddedSettings: Sendable {
  private(set) var values = FlagValues()
  private(set) var server = ServerSettings.standard
  private(set) var logger = NodeConfiguration.silentLogger
  private(set) var warnings: [String] = []

  init() {}

  /// Refuses unknown settings and those that only `etch serve` can apply, because a test may depend on them.
  init(file path: String, isCluster: Bool) throws(EtcdError) {
    var problems: [String] = []
    values = try ConfigFileReader.read(fileAt: path) { _, message, details in
      problems.append("\(message): \(details["key"] ?? "") at \(details["place"] ?? "")")
    }
    server = try ServerSettings(values)
    for (flag, text) in values.flags where !flag.isStandard(text) {
      if ["client-cert-file", "client-key-file"].contains(flag.name) { continue }
      if case .none(let reason) = flag.effect {
        warnings.append("\(path): \(flag.name) has no effect: \(reason)")
      } else if let reason = reasonToRefuse(flag, isCluster: isCluster) {
        problems.append("\(flag.name) cannot apply: \(reason)")
      }
    }
    guard problems.isEmpty else {
      throw EtcdError(
        .invalidArgument, "\(path) has settings that the embedded node cannot use",
        cause: problems.joined(separator: "; "),
        remedy: "correct or remove these settings, or use the file with `etch serve`")
    }
    if values.flags.contains(where: { $0.flag.name.hasPrefix("log-") }) {
      do { logger = try ServeCommand.logger(server.log) } catch {
        throw error as? EtcdError ?? .refusal("cannot open the log: \(error)")
      }
    }
  }

  /// Empty if the file names none.
  var listenURLs: [String] { values[FlagTable.listenClientURLs] == nil ? [] : server.listenClientURLs.map(\.text) }

  var usesTLS: Bool {
    server.clients.isGenerated || server.clients.certificateFile != nil || server.clients.keyFile != nil
  }

  private func reasonToRefuse(_ flag: ServerFlag, isCluster: Bool) -> String? {
    switch flag.name {
    case "data-dir", "wal-dir": return "the keys stay in memory unless you pass --data-dir"
    case "name": return isCluster ? "the nodes are named node-1, node-2 and so on" : nil
    case "advertise-client-urls":
      let ports = [server.advertiseClientURLs, server.listenClientURLs].map { Set($0.map(\.port)) }
      return ports[0] == ports[1] ? nil : "an embedded node advertises the address that it listens on"
    case "listen-metrics-urls", "listen-client-http-urls": return "the client port serves HTTP and metrics"
    case "force-new-cluster", "experimental-initial-corrupt-check": return "only `etch serve` supports it"
    case "client-cert-auth", "trusted-ca-file", "client-crl-file":
      return usesTLS ? nil : "without cert-file and key-file, the node has no TLS"
    case "initial-cluster-token": return nil
    default:
      let concernsPeers =
        flag.name.contains("peer") || ["initial-cluster", "raft-"].contains(where: flag.name.hasPrefix)
      return concernsPeers ? "the nodes of --nodes reach each other inside the process" : nil
    }
  }
}
