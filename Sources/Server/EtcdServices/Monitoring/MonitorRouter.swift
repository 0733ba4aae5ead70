import EtcdAPI
import GRPCWire
import GoText
import NIOCore
import Synchronization

/// Reports a node's calls and connections to a `CallMonitor`, and passes the calls on.
public final class MonitorRouter: CallRouter {
  private let calls: any CallRouter
  private let nodeName: String
  let monitor: CallMonitor
  /// The open watch streams.
  let watchStreams = Mutex<[ObjectIdentifier: MonitoredWatchStream]>([:])

  public init(_ calls: any CallRouter, monitor: CallMonitor, nodeName: String, connections: OpenConnections) {
    self.calls = calls
    self.monitor = monitor
    self.nodeName = nodeName
    monitor.register(node: nodeName) { [weak self] in self?.describe(connections) ?? [] }
  }

  public func hasService(_ name: String) -> Bool { calls.hasService(name) }

  public func open(_ call: ServerCall) -> (any CallReceiver)? {
    monitor.hasSeenRequest = true
    // Streams are always inspected, because monitoring may begin while they are open.
    if call.isCall(of: RPCs.watch.method) {
      call.inspector = MonitoredWatchStream(of: call.peer, self)
    } else if call.isCall(of: RPCs.leaseKeepAlive.method) || call.isCall(of: RPCs.observe.method) {
      call.inspector = MonitoredCall(summary(of: call.path, from: call.peer), monitor, reportsEachResponse: true)
    } else if monitor.isActive {
      call.inspector = MonitoredCall(summary(of: call.path, from: call.peer), monitor, reportsEachResponse: false)
    }
    return calls.open(call)
  }

  /// Reports an HTTP request that was refused before it became a call.
  ///
  /// - Parameter reason: must not quote the request's body, which may contain a value or a password.
  func reportRefusal(of request: HTTPRequest, because reason: String) {
    guard monitor.isActive else { return }
    var call = summary(of: "HTTP", from: request.peer)
    // Omit the query, in which clients of the v2 API send values.
    let path = request.target.prefix { $0 != "?" }.prefix(200)
    call.arguments = [GoValue.quoted("\(request.method) \(path)")]
    call.result = reason
    call.hasFailed = true
    monitor.publish(call)
  }

  func summary(of path: String, from peer: Peer) -> ClientCall {
    ClientCall(client: peer.name, node: nodeName, path: path)
  }

  private func describe(_ connections: OpenConnections) -> [ClientConnection] {
    let streams = Dictionary(grouping: watchStreams.withLock { $0.values }, by: \.peer.connectionID)
    return connections.all.map { connection in
      ClientConnection(
        client: connection.peer.name, node: nodeName, age: Duration(.now() - connection.opened),
        watches: streams[connection.peer.connectionID, default: []].flatMap(\.watchedKeys))
    }
  }
}

extension ServerCall {
  /// Whether this call is to `method`. It runs for every call, so it first compares the lengths, which is cheap.
  fileprivate func isCall(of method: EtcdMethod) -> Bool {
    path.utf8.count == method.path.utf8.count && path == method.path
  }
}

extension Peer {
  /// The address and port, or a number for the client of a Unix socket.
  fileprivate var name: String { address?.port == nil ? "unix#\(connectionID)" : addressText }
}
