import EtcdAPI
import EtcdServer
import GoText
import GRPCWire
import NIOCore

/// Serves the client port's HTTP requests that are not gRPC:
///
///     /health /livez /readyz /version /metrics     answered here
///     /v3/…   (and /v3beta/…)                      the JSON gateway, which makes gRPC calls of them
///
/// Responses equal etcd 3.5's. /livez and /readyz are those of etcd 3.6.
public struct ClientHTTP: HTTPRouter {
  public struct Configuration: Sendable {
    /// The origins from which browsers may send requests; `*` allows all.
    public var corsOrigins: Set<String> = ["*"]
    /// The host names that requests without TLS may use; `*` or an empty set allows all.
    public var hostWhitelist: Set<String> = ["*"]
    public var hasGateway = true
    /// Whether certificates can identify gRPC clients: etcd's `--client-cert-auth`.
    public var usesClientCertAuth = false
    /// True while the shell's seed script runs. The node serves clients, but is not reported as ready.
    public var isSeeding: @Sendable () -> Bool = { false }

    public init() {}
  }

  private let node: EtcdNode
  private var configuration: Configuration
  private let health: HealthChecks
  private let gateway: Gateway
  private let monitoring: MonitorRouter?

  /// - Parameter calls: the router for the gateway's calls, the same as for gRPC clients.
  public init(_ node: EtcdNode, calls: any CallRouter, configuration: Configuration = Configuration()) {
    self.node = node
    self.configuration = configuration
    health = HealthChecks(node, isSeeding: configuration.isSeeding)
    monitoring = calls as? MonitorRouter
    gateway = Gateway(calls: calls, monitoring: monitoring, maxMessageSize: node.maxMessageSize)
  }

  /// A copy of this router without the gateway, for a metrics port.
  public var withoutGateway: ClientHTTP {
    var other = self
    other.configuration.hasGateway = false
    return other
  }

  public func open(_ request: HTTPRequest, _ exchange: HTTPExchange) {
    monitoring?.monitor.hasSeenRequest = true
    var url = RequestURL(request.target)
    if url.path.hasPrefix("/v3beta/") { url.path = "/v3/" + url.path.dropFirst("/v3beta/".count) }

    if !request.peer.isSecure, let host = refusedHost(request) {
      return Answer(exchange, headers: []).refuse(421, Self.unknownHost(host))
    }
    // As in etcd, refuse a gateway request whose certificate names a user, because the gateway would ignore that name.
    if configuration.usesClientCertAuth, url.path.hasPrefix("/v3/"), node.isAuthEnabled,
      let certificate = request.peer.certificate, !certificate.commonName.isEmpty
    {
      return Answer(exchange, headers: []).refuse(400, Self.commonNameError)
    }
    let answer = Answer(exchange, headers: corsHeaders(request))
    if request.method == "OPTIONS" {
      answer(200, [], ByteBuffer())
    } else if let clean = url.cleaned {
      answer.redirect(request.method, to: clean)
    } else {
      route(request, url, answer)
    }
  }

  private func route(_ request: HTTPRequest, _ url: RequestURL, _ answer: Answer) {
    switch url.path {
    case "/metrics":
      answer(
        200, [("content-type", "text/plain; version=0.0.4; charset=utf-8")],
        ByteBuffer(bytes: node.metrics.registry.text()))
    case "/version":
      guard request.method == "GET" else { return answer.refuseMethod() }
      let text = EtcdNode.versions(server: EtcdRelease.version, cluster: node.clusterVersion)
      answer(200, [("content-type", "application/json")], ByteBuffer(string: text))
    case "/v3" where configuration.hasGateway:
      answer.redirect(request.method, to: url.withQuery("/v3/"))
    case _ where configuration.hasGateway && url.path.hasPrefix("/v3/"):
      gateway.open(request, path: url.path, answer)
    default:
      if let handler = health.handler(for: url) {
        guard request.method == "GET" else { return answer.refuseMethod() }
        handler(answer)
      } else {
        monitoring?.reportRefusal(of: request, because: "unknown path")
        answer.refuse(404, "404 page not found")
      }
    }
  }

  // MARK: Allowed hosts

  private func refusedHost(_ request: HTTPRequest) -> String? {
    let allowed = configuration.hostWhitelist
    if allowed.isEmpty || allowed.contains("*") { return nil }
    let host = Self.hostName(request.header("host") ?? "")
    return allowed.contains(host) ? nil : host
  }

  /// The host without its port.
  private static func hostName(_ host: String) -> String {
    guard let colon = host.lastIndex(of: ":") else { return host }
    let name = host[..<colon]
    if name.hasPrefix("["), name.hasSuffix("]") { return String(name.dropFirst().dropLast()) }
    return name.contains(":") ? host : String(name)  // With further colons, it is an IPv6 address without a port.
  }

  private static let commonNameError =
    "CommonName of client sending a request against gateway will be ignored and not used as expected"

  /// etcd's error text for a host that isn't on the whitelist.
  private static func unknownHost(_ host: String) -> String {
    """

    etcd received your request, but the Host header was unrecognized.

    To fix this, choose one of the following options:
    - Enable TLS, then any HTTPS request will be allowed.
    - Add the hostname you want to use to the whitelist in settings.
      - e.g. etcd --host-whitelist \(GoValue.quoted(host))

    This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).

    """
  }

  private func corsHeaders(_ request: HTTPRequest) -> [(String, String)] {
    let origins = configuration.corsOrigins
    let origin: String
    if origins.isEmpty || origins.contains("*") {
      origin = "*"
    } else if let requestOrigin = request.header("origin"), origins.contains(requestOrigin) {
      origin = requestOrigin
    } else {
      return []
    }
    return [
      ("access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"), ("access-control-allow-origin", origin),
      ("access-control-allow-headers", "accept, content-type, authorization"),
    ]
  }
}
