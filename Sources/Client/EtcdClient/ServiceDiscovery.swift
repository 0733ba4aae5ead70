import CPlatform
import EtcdAPI
import Platform

/// Finds a cluster's endpoints by the SRV records of its domain, as etcdctl does with `--discovery-srv`.
///
///     _etcd-client-ssl._tcp.example.com   0 0 2379 a.example.com      https://a.example.com:2379
///     _etcd-client._tcp.example.com       0 0 2379 b.example.com      http://b.example.com:2379
public struct ServiceDiscovery: Sendable, Equatable {
  /// Empty for none.
  public var domain = ""
  /// Distinguishes several clusters of a domain: `prod` in `_etcd-client-prod._tcp.example.com`.
  public var cluster = ""

  public init() {}

  /// - Returns: at least one endpoint, by priority; those with TLS first.
  public func endpoints() async throws(EtcdError) -> [String] {
    let result = await withCheckedContinuation { continuation in
      // The resolver may wait for seconds.
      startThread { continuation.resume(returning: Result { () throws(EtcdError) in try lookUp() }) }
    }
    return try result.get()
  }

  private func lookUp() throws(EtcdError) -> [String] {
    var endpoints: [String] = []
    var wasAnswered = true
    let suffix = cluster.isEmpty ? "" : "-\(cluster)"
    for (service, scheme) in [("etcd-client-ssl", "https"), ("etcd-client", "http")] {
      if let services = Self.services("_\(service)\(suffix)._tcp.\(domain)") {
        endpoints += services.map { "\(scheme)://\($0.host):\($0.port)" }
      } else {
        wasAnswered = false
      }
    }
    if !endpoints.isEmpty { return endpoints }
    throw EtcdError(
      .unavailable, "cannot discover etcd in the domain \(domain)",
      cause: wasAnswered
        ? "the domain has no SRV record _etcd-client-ssl\(suffix)._tcp or _etcd-client\(suffix)._tcp"
        : "the DNS server didn't respond",
      remedy: "check the domain and its SRV records, or specify the addresses with --endpoints")
  }

  /// The hosts and ports of a service, by priority; nil if the DNS server didn't answer.
  private static func services(_ name: String) -> [(host: String, port: UInt16)]? {
    var answer = [UInt8](repeating: 0, count: 65536)
    let length = resolver_query_services(name, &answer, Int32(answer.count))
    if length < 0 { return resolver_found_nothing() != 0 ? [] : nil }
    var found: [(service: resolver_service, host: String)] = []
    var service = resolver_service()
    var host = [CChar](repeating: 0, count: Int(NS_MAXDNAME))
    for index in Int32(0)... {
      let kind = resolver_read_service(answer, length, index, &service, &host, Int32(host.count))
      if kind < 0 { break }
      if kind > 0 { found.append((service, host.withUnsafeBufferPointer { String(cString: $0.baseAddress!) })) }
    }
    return found.sorted { ($0.service.priority, $1.service.weight) < ($1.service.priority, $0.service.weight) }
      .map { ($0.host, $0.service.port) }
  }
}
