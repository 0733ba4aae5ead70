import EmbeddedCluster
import EtcdAPI
import EtcdShell
import ServerProcess
import ShellCore

extension LocalNodes.Node {
  /// Starts several nodes in this process, with ports for other clients if there are URLs.
  ///
  /// - Parameter count: the size of a new cluster; nil if the directory already contains one.
  static func cluster(of count: Int?, in folder: String?, listeningAt urls: [String]) async throws -> LocalNodes.Node {
    var configuration = EmbeddedCluster.Configuration(nodeCount: count ?? 1, folder: folder)
    let free = FreePorts()
    configuration.listenURLs = { number throws(EtcdError) in
      urls.isEmpty
        ? [] : try ClientPorts.check(free.choose(for: try ClientPorts.urls(urls, ofNode: number), ofNode: number))
    }
    configuration.openPorts = { node, urls throws(EtcdError) in
      let ports = try await ClientPorts.open(at: urls, for: node)
      return ClusterPorts(urls: ports.urls, setReading: ports.setReading) { await ports.close(within: $0) }
    }
    let cluster = try await EmbeddedCluster.boot(configuration)
    var node = LocalNodes.Node(cluster, urls: cluster.urls)
    node.lab = cluster
    if let count, let folder, count != cluster.nodeCount {
      node.notice = "\(folder) already contains a cluster of \(cluster.nodeCount) nodes; --nodes \(count) is ignored"
    }
    return node
  }
}
