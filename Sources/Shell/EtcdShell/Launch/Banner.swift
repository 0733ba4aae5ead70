import EtcdAPI
import Keyspace
import ShellCore
import ShellOutput
import ShellTerminal

/// The first lines of a prompt: which node it uses, and what to type next.
enum Banner {
  /// Prints the banner, wrapping each line separately to the terminal's width.
  static func show(_ node: Session.Node, _ launch: Launch, on console: Console) async {
    for line in await text(node, launch).split(separator: "\n") { console.writeLine(console.fitted(String(line))) }
  }

  private static func text(_ node: Session.Node, _ launch: Launch) async -> String {
    let subject =
      switch launch.node {
      case _ where node.lab != nil: clusterDescription(of: node, launch)
      case .memory:
        """
        an in-memory node, whose data is lost at exit
        To keep your data, start etch with --data-dir DIR.
        \(connectAdvice(launch))
        """
      case .durable(let directory): "an embedded node; its data is kept in \(directory)"
      case .copy(_, nil):
        """
        a \(node.name) in memory: \(await contents(of: node.etcd)).
        The original is not changed. The copy is lost at exit unless you use --data-dir.
        """
      case .copy(let snapshot, let directory?):
        """
        an embedded node restored from \(snapshot): \(await contents(of: node.etcd)).
        Its data is kept in \(directory)
        """
      case .remote, .cluster: node.name
      }
    let listening = node.urls.isEmpty ? "" : "Other clients can connect at \(node.urls.joined(separator: ", "))\n"
    return
      "etch \(Version.etch) on \(subject)\n\(listening)Type help to list the commands. Tab completes, Ctrl-D exits\n"
  }

  private static func connectAdvice(_ launch: Launch) -> String {
    if launch.connection.mayFindLocalConfiguration {
      return "To use this machine's etcd instead, type connect --local."
    }
    return "To use a running etcd instead, type connect HOST:2379."
  }

  /// Describes an embedded cluster, which comes from `--nodes` or from a data directory that contains one.
  private static func clusterDescription(of node: Session.Node, _ launch: Launch) -> String {
    let count = node.lab?.members.count ?? 0
    let nodes = "a cluster of \(count) \(count == 1 ? "node" : "nodes") in this process"
    let labHint = "Type help @lab to list the faults you can inject."
    if let directory = launch.dataDirectory { return "\(nodes); its data is kept in \(directory)\n\(labHint)" }
    return "\(nodes), whose data is lost at exit\nUse --data-dir DIR to keep it. \(labHint)"
  }

  private static func contents(of etcd: any Etcd) async -> String {
    let response = try? await etcd.range(
      .with {
        $0.range = KeyRange.all
        $0.countOnly = true
      })
    guard let response else { return "the keys could not be counted" }
    return "\(keyCount(Int(response.count))) at revision \(response.header.revision)"
  }
}
