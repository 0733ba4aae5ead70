import EtcdAPI
import EtcdServer
import TestSupport
import TransportSecurity

@testable import PeerTransport

/// A member on 127.0.0.1: a recording node behind a peer port. It stops when it is released.
final class Station: Sendable {
  let id: UInt64
  let port: UInt16
  let scheme: String
  let node = ScribeNode()
  let log = LogLines(.debug)
  let network: PeerNetwork
  let links: any PeerLinks

  static let clusterID: UInt64 = 0xc0ffee

  var url: String { "\(scheme)://127.0.0.1:\(port)" }
  var member: Member { Self.member(id, [url]) }

  static func member(_ id: UInt64, _ urls: [String]) -> Member {
    .with {
      $0.id = id; $0.peerUrls = urls; $0.name = "node-\(id)"
    }
  }

  /// Starts a member that doesn't know the others yet.
  static func start(
    _ id: UInt64, cluster: UInt64 = clusterID, port: UInt16 = FreePort.pick(), tls: TLSSettings? = nil,
    configure: (inout PeerNetwork.Configuration) -> Void = { _ in }
  ) async throws -> Station {
    try await Station(id, cluster, port, tls, configure)
  }

  private init(
    _ id: UInt64, _ cluster: UInt64, _ port: UInt16, _ tls: TLSSettings?,
    _ configure: (inout PeerNetwork.Configuration) -> Void
  ) async throws {
    self.id = id
    self.port = port
    scheme = tls == nil ? "http" : "https"
    var configuration = PeerNetwork.Configuration(peerURLs: ["\(scheme)://127.0.0.1:\(port)"])
    configuration.tls = tls
    configuration.logger = log.logger
    configure(&configuration)
    network = try PeerNetwork(configuration)
    try await network.listen(at: .host("127.0.0.1", port: Int(port)), usesTLS: tls != nil)
    links = network.connect(
      node,
      .with {
        $0.clusterID = cluster; $0.nodeID = id
      })
  }

  deinit {
    Task { [links, network] in
      await links.close()
      await network.close()
    }
  }

  /// Starts members that know each other, and waits until they are connected.
  static func cluster(_ ids: UInt64..., tls: TLSSettings? = nil) async throws -> [Station] {
    var stations: [Station] = []
    for id in ids { stations.append(try await start(id, tls: tls)) }
    for station in stations { station.links.setMembers(stations.map(\.member)) }
    for station in stations {
      for other in ids where other != station.id { try await station.connected(to: other) }
    }
    return stations
  }

  /// Answers the questions of a joining member.
  func tell(
    _ question: PeerQuestion, members: [Member]? = nil, version: String = "3.5.0"
  ) -> Result<PeerAnswer, EtcdError> {
    switch question {
    case .members: .success(.members(clusterID: Self.clusterID, members ?? [member]))
    case .versions: .success(.versions(server: version, cluster: version))
    default: .failure(.stopped)
    }
  }

  func send(_ message: RaftMessage) { links.send([message]) }

  func connected(to member: UInt64) async throws { try await eventually { links.connectedTime(of: member) != nil } }

  /// Closes the connections, as when the process ends.
  func stop() async {
    await links.close()
    await network.close()
  }
}

extension RaftMessage {
  /// A message that the test recognizes by its index.
  static func numbered(_ index: UInt64, from: UInt64, to: UInt64, _ type: RaftMessageType = .msgHeartbeatResp) -> Self {
    .with {
      $0.type = type; $0.index = index; $0.from = from; $0.to = to; $0.term = 1
    }
  }
}
