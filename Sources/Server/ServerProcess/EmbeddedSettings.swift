import EtcdAPI
import EtcdServer
import Logging

/// The settings of the shell's embedded nodes: etcd's defaults, or those from `--config-file`.
struct EmbeddedSettings: Sendable {
  private(set) var values = FlagValues()
  private(set) var server = ServerSettings.standard
  private(set) var logger = NodeConfiguration.silentLogger
  private(set) var warnings: [String] = []
  private(set) var note: String?  // Tells the user which settings were skipped.
  /// Whether the file has settings that only `etch serve` can apply, such as a data directory or peers.
  private(set) var describesRealServer = false

  private static let portAndLogFlags = [
    "listen-client-urls", "advertise-client-urls", "log-outputs", "log-level", "enable-log-rotation",
  ]

  init() {}

  /// Reads a config file, but skips what only `etch serve` can apply, so that tests can use a real server's file.
  init(file path: String, isCluster: Bool) throws(EtcdError) {
    values = try ConfigFileReader.read(fileAt: path) { _, message, details in
      warnings.append("\(message): \(details["key"] ?? "") at \(details["place"] ?? "")")
    }
    server = values.uncheckedSettings
    let nonDefaultFlags = values.flags.filter { !$0.flag.isDefault($0.text) }.map(\.flag)
    // Without TLS, refuse the flags that verify clients. If they were skipped, a user's test would verify nothing.
    let verificationFlags = ["client-cert-auth", "trusted-ca-file", "client-crl-file"]
    if !usesTLS, let flag = nonDefaultFlags.first(where: { verificationFlags.contains($0.name) }) {
      throw EtcdError(
        .invalidArgument, "\(path) has settings that the embedded node cannot use",
        cause: "\(flag.name) cannot apply: without cert-file and key-file, the node has no TLS",
        remedy: "correct or remove these settings, or use the file with `etch serve`")
    }
    var skipped = nonDefaultFlags.filter { needsRealServer($0, isCluster: isCluster) }
    describesRealServer = !skipped.isEmpty
    // The embedded node must not take over the real server's client ports, or write to its log.
    if describesRealServer { skipped += values.flags.map(\.flag).filter { Self.portAndLogFlags.contains($0.name) } }
    // Skip flags without effect, except the two that `EmbeddedTLS` passes on to clients.
    for flag in nonDefaultFlags where !["client-cert-file", "client-key-file"].contains(flag.name) {
      if case .ignored = flag.effect { skipped.append(flag) }
    }
    for flag in skipped { values.remove(flag) }
    if !skipped.isEmpty {
      let names = Set(skipped.map(\.name)).sorted().joined(separator: ", ")
      note = "the embedded node skips these settings of \(path): \(names)"
    }
    server = try ServerSettings(values)
    if values.flags.contains(where: { $0.flag.name.hasPrefix("log-") }) {
      do { logger = try ServeCommand.logger(server.log) } catch {
        throw error as? EtcdError ?? .refusal("cannot open the log: \(error)")
      }
    }
  }

  /// The file's `listen-client-urls`; empty if it doesn't set them.
  var listenURLs: [String] { values[FlagTable.listenClientURLs] == nil ? [] : server.listenClientURLs.map(\.text) }

  var usesTLS: Bool {
    server.clients.isGenerated || server.clients.certificateFile != nil || server.clients.keyFile != nil
  }

  private func needsRealServer(_ flag: ServerFlag, isCluster: Bool) -> Bool {
    if case .ignored = flag.effect { return false }
    if case .refused = flag.effect { return true }
    switch flag.name {
    case "data-dir", "wal-dir", "listen-metrics-urls", "listen-client-http-urls", "force-new-cluster",
      "experimental-initial-corrupt-check":
      return true
    case "name": return isCluster  // Several nodes can't share one name.
    case "advertise-client-urls":  // An embedded node can advertise only the ports that it listens on.
      return Set(server.advertiseClientURLs.map(\.port)) != Set(server.listenClientURLs.map(\.port))
    case "initial-cluster-token": return false  // The only `initial-cluster` flag that involves no peers.
    default: return flag.name.contains("peer") || ["initial-cluster", "raft-"].contains(where: flag.name.hasPrefix)
    }
  }
}
