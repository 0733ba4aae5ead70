import CPlatform
import EtcdAPI
import Platform

/// Finds a cluster's endpoints by the SRV records of its domain, as etcdctl does with `--discovery-srv`.
///
///     _etcd-client-ssl._tcp.example.com   0 0 2379 a.example.com      https://a.example.com:2379
///     _etcd-client._tcp.example.com       0 0 2379 b.example.com      http://b.example.com:2379
public struct ServiceDiscovery: Sendable, Equatable {
  /// The domain to look up; empty if discovery is not used.
  public var domain = ""
  /// Distinguishes several clusters of a domain: `prod` in `_etcd-client-prod._tcp.example.com`.
  public var cluster = ""

  public init() {}

  /// - Returns: at least one endpoint, by priority; those with TLS first.
  public func endpoints() async throws(EtcdError) -> [String] {
    let result = await withCheckedContinuation { continuation in
      // Use a separate thread, because the resolver may block for seconds.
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
    var records: [(service: resolver_service, host: String)] = []
    var service = resolver_service()
    var host = [CChar](repeating: 0, count: Int(NS_MAXDNAME))
    for index in Int32(0)... {
      // The result is positive for an SRV record, 0 for another kind of record, and negative after the last one.
      let result = resolver_read_service(answer, length, index, &service, &host, Int32(host.count))
      if result < 0 { break }
      if result > 0 { records.append((service, host.withUnsafeBufferPointer { String(cString: $0.baseAddress!) })) }
    }
    records.sort { first, second in
      if first.service.priority != second.service.priority { return first.service.priority < second.service.priority }
      return first.service.weight > second.service.weight
    }
    return records.map { ($0.host, $0.service.port) }
  }
}
