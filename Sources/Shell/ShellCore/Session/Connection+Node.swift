import Connections
import EtcdAPI
import EtcdClient
import Keyspace
import ShellTerminal

extension Connection {
  /// Creates a session's node for these endpoints. It connects on the first call.
  ///
  /// - Parameter console: receives the log of `--debug`.
  package func open(_ console: Console) throws -> Session.Node {
    let etcd = try makeClient(console)
    let userPrefix = shownUser.map { "\($0)@" } ?? ""
    // The adapter changes requests only if the server turns out to be kine, an etcd API on top of SQL.
    let adapted = KineAdapter(etcd) { request async throws(EtcdError) in try await etcd.watchWithoutID(request) }
    var node = Session.Node(
      etcd: CheckedEtcd(adapted), name: userPrefix + endpoints.joined(separator: ",") + routeText,
      shortName: userPrefix + promptLabel, kind: .remote, executor: etcd.preferredExecutor)
    node.user = user ?? (token == nil ? etcd.commonName : nil)
    node.style = color?.style ?? node.style
    // Show each warning once, because a session opens several clients with the same TLS files.
    node.warnings = etcd.tlsWarnings.map { Warning($0, repetition: .once) }
    return node
  }
}
