import EtcdAPI
import EtcdServer
import EtcdServices
import Foundation
import TestSupport
import Testing

@testable import ServerTestSupport

@Suite("The client port answers HTTP", .timeLimit(.minutes(5)))
struct ClientHTTPTests {
  private func serving(
    _ http: ClientHTTP.Configuration = .init(), _ body: (ServedNode) async throws -> Void
  ) async throws {
    let served = try await ServedNode.start(http: http)
    try await body(served)
    try await served.stop()
  }

  @Test("The gateway's limit is 4 MiB or follows --max-request-bytes, and a refusal names it")
  func sizeLimit() async throws {
    for (requestBytes, limit) in [(NodeConfiguration.inMemory.maxRequestBytes, 4 << 20), (8 << 20, 17 << 20)] {
      var configuration = NodeConfiguration.inMemory
      configuration.maxRequestBytes = requestBytes
      let served = try await ServedNode.start(configuration)
      let answer = try await HTTPClient.request(
        "POST", "/v3/kv/put", headers: [("Content-Length", "\(limit + 1)")], to: served.port)
      #expect(answer.status == 413)
      #expect(answer.body == "the request's content is larger than the limit of \(limit) bytes\n")
      try await served.stop()
    }
  }

  @Test("A header may have up to 80 KiB", arguments: [(79, 200), (81, 400)])
  func headerLimit(kibibytes: Int, status: Int) async throws {
    try await serving { served in
      let header = ("X-Filler", String(repeating: "x", count: kibibytes << 10))
      let answer = try await HTTPClient.request("GET", "/version", headers: [header], to: served.port)
      #expect(answer.status == status)
    }
  }

  @Test("/livez and /readyz answer like etcd 3.6, for each check")
  func checks() async throws {
    try await serving { served in
      func get(_ target: String) async throws -> (Int, String) {
        let answer = try await HTTPClient.request("GET", target, to: served.port)
        return (answer.status, answer.body)
      }
      #expect(try await get("/livez") == (200, "ok\n"))
      #expect(try await get("/livez?verbose") == (200, "[+]serializable_read ok\nok\n"))
      #expect(try await get("/livez/serializable_read?verbose") == (200, "[+]serializable_read ok\nok\n"))
      #expect(try await get("/readyz/non_learner") == (200, "ok\n"))
      #expect(try await get("/readyz/nosuch").0 == 404)
      #expect(try await get("/livez/").0 == 404)
      #expect(
        try await get("/readyz?verbose&exclude=non_learner")
          == (
            200,
            """
            [+]data_corruption ok
            [+]linearizable_read ok
            [+]serializable_read ok
            ok

            """
          ))

      var alarm = AlarmRequest()
      alarm.action = .activate
      alarm.alarm = .corrupt
      _ = try await served.node.alarm(alarm)
      #expect(
        try await get("/readyz/data_corruption")
          == (503, "[-]data_corruption failed: alarm activated: CORRUPT\n\n"))
      #expect(try await get("/readyz?exclude=data_corruption") == (200, "ok\n"))
      #expect(try await get("/livez") == (200, "ok\n"))
      let posted = try await HTTPClient.request("POST", "/readyz", body: "", to: served.port)
      #expect(posted.status == 405 && posted["allow"] == "GET")
    }
  }

  /// kubeadm compares an external etcd's `/version` with its MinExternalEtcdVersion. The API server requests the progress
  /// of watches only where the status says 3.5.13 or later (feature_support_checker.go); without it, every consistent
  /// list is a read of the store.
  @Test("Kubernetes finds a version that it supports")
  func kubernetes() async throws {
    try await serving { served in
      struct Versions: Decodable { var etcdserver, etcdcluster: String }
      let answer = try await HTTPClient.request("GET", "/version", to: served.port)
      let versions = try JSONDecoder().decode(Versions.self, from: Data(answer.body.utf8))
      let status = try await served.node.status(StatusRequest(), at: EtcdNode.endpoint)
      #expect(versions.etcdserver == status.version)
      #expect(versions.etcdcluster == "3.5.0")
      for least in ["3.5.13", "3.5.24"] {
        #expect(status.version.compare(least, options: .numeric) != .orderedAscending)
      }
    }
  }

  @Test("A host that is not on the whitelist is refused with the reason")
  func hosts() async throws {
    var configuration = ClientHTTP.Configuration()
    configuration.hostWhitelist = ["etcd.example"]
    try await serving(configuration) { served in
      let refused = try await HTTPClient.request(
        "GET", "/version", headers: [("Host", "evil.example:2379")], to: served.port)
      #expect(refused.status == 421)
      #expect(refused.body.hasPrefix("\netcd received your request, but the Host header was unrecognized.\n"))
      #expect(refused.body.contains(#"  - e.g. etcd --host-whitelist "evil.example""#))
      let welcome = try await HTTPClient.request(
        "GET", "/version", headers: [("Host", "etcd.example:2379")], to: served.port)
      #expect(welcome.status == 200)
    }
  }

  @Test("Web pages from the origins in --cors may call")
  func origins() async throws {
    var configuration = ClientHTTP.Configuration()
    configuration.corsOrigins = ["https://one.example"]
    try await serving(configuration) { served in
      for (origin, allowed) in [
        ("https://one.example", "https://one.example"), ("https://two.example", nil), (nil, nil),
      ] as [(String?, String?)] {
        let headers = origin.map { [("Origin", $0)] } ?? []
        let answer = try await HTTPClient.request("OPTIONS", "/v3/kv/range", headers: headers, to: served.port)
        #expect(answer["access-control-allow-origin"] == allowed)
      }
    }
  }

  @Test("Without the gateway, there are no paths below /v3")
  func noGateway() async throws {
    var configuration = ClientHTTP.Configuration()
    configuration.hasGateway = false
    try await serving(configuration) { served in
      let answer = try await HTTPClient.request("POST", "/v3/kv/range", body: "{}", to: served.port)
      #expect(answer.status == 404 && answer.body == "404 page not found\n")
    }
  }

  @Test("A watch through the gateway sends events at once, and ends with its client")
  func watch() async throws {
    try await serving { served in
      try await withChildTasks { children in
        let watched = children.start {
          try await HTTPClient.request(
            "POST", "/v3/watch", body: #"{"create_request":{"key":"YQ==","start_revision":2}}"#, to: served.port,
            lines: 2)
        }
        _ = try await HTTPClient.request("POST", "/v3/kv/put", body: #"{"key":"YQ==","value":"Yg=="}"#, to: served.port)
        let lines = try await watched.value().body.split(separator: "\n")
        #expect(lines[0].hasSuffix(#""created":true}}"#))
        #expect(
          lines[1].hasSuffix(
            #""events":[{"kv":{"key":"YQ==","create_revision":"2","mod_revision":"2","version":"1","value":"Yg=="}}]}}"#
          ))
        try await eventually { served.node.metrics.watchStreams.value == 0 }
      }
    }
  }
}
