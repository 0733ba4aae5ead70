import Foundation
import TestSupport
import Testing

@testable import ServerProcess

/// Ports, logs and metrics that operators of etcd rely on.
@Suite(.timeLimit(.minutes(3))) struct ServeMonitoringTests {
  @Test("--listen-client-http-urls serves health, metrics and the gateway")
  func httpPort() async throws {
    let port = FreePort.pick()
    let etch = try await RealEtcd.start(
      .etch, .init(arguments: ["--listen-client-http-urls", "http://127.0.0.1:\(port)"]))
    func post(_ path: String, _ body: String = "{}") async throws -> String {
      try await HTTPClient.request("POST", "/v3/\(path)", body: body, to: port).body
    }
    _ = try await post("kv/put", #"{"key":"YQ==","value":"MQ=="}"#)
    #expect(try await etch.etcdctl("get", "a").text == "a\n1\n")
    for port in [port, etch.clientPort] {
      #expect(try await HTTPClient.request("GET", "/health", to: port).status == 200)
    }
    #expect(try await post("maintenance/hashkv").contains(#""hash_revision":"2""#))
    #expect(try await post("maintenance/status").contains(#""storageVersion":"3.5.0""#))
    let metrics = try await HTTPClient.request("GET", "/metrics", to: port).body
    #expect(metrics.contains(/etcd_server_range_duration_seconds_count\{success="true"\} [1-9]/))
    #expect(metrics.contains(/etcd_disk_wal_write_duration_seconds_count [1-9]/))
    #expect(metrics.contains(/etcd_network_known_peers\{Local="\w+",Remote="\w+"\} 1/))
  }

  @Test("The metrics name the features that are in effect")
  func features() async throws {
    let gates = "--feature-gates=CompactHashCheck=true,PriorityRequest=true,StopGRPCServiceOnDefrag=true"
    let etch = try await RealEtcd.start(.etch, .init(arguments: [gates, "--experimental-initial-corrupt-check"]))
    let metrics = try await HTTPClient.request("GET", "/metrics", to: etch.clientPort).body
    let enabled = metrics.matches(of: /etcd_server_feature_enabled\{name="(\w+)",stage="(\w+)"\} 1/)
    #expect(
      enabled.map { "\($0.1) \($0.2)" } == [
        "CompactHashCheck ALPHA", "FastLeaseKeepAlive BETA", "InitialCorruptCheck ALPHA",
        "LeaseCheckpointPersist ALPHA",
      ])
  }

  @Test("The log names slow requests by their keys, and maintenance, but no values or passwords")
  func slowRequests() async throws {
    let limits = ["--warning-apply-duration", "1ns", "--warning-unary-request-duration", "1ns", "--bcrypt-cost", "4"]
    let etch = try await RealEtcd.start(.etch, .init(arguments: limits))
    let script = """
      put a hidden
      txn if value(a) = hidden then put a hidden
      get --prefix b
      user add joe:hidden
      compaction 3 --physical
      defrag
      snapshot save -
      """
    let output = try await Program.run(Program.etch, ["--endpoints", etch.clientURL], input: Array(script.utf8))
    #expect(output.status == 0, "\(output.errorText)")
    etch.stop()
    for text in [
      #""request":"put:<key:\"a\" value_size:6>""#, #""request":"key:\"b\" range_end:\"c\""#,
      #""msg":"request stats","remote":"127.0.0.1:"#, #""response type":"/etcdserverpb.KV/Txn""#,
      #""finished scheduled compaction","compact-revision":3"#, "finished defragment",
      "successfully sent database snapshot to client",
    ] {
      #expect(etch.log.contains(text))
    }
    #expect(!etch.log.contains("hidden"))
  }

  @Test("With --socket-reuse-port, a second server can listen on the same ports")
  func sharedPorts() async throws {
    let first = try await RealEtcd.start(.etch, .init(arguments: ["--socket-reuse-port"]))
    let folder = TemporaryFolder()
    let second = try await ServedProcess.start([
      "--socket-reuse-port", "--data-dir", folder.path, "--listen-client-urls", first.clientURL,
      "--advertise-client-urls", first.clientURL, "--listen-peer-urls", first.peerURL,
    ])
    #expect(await second.end(by: SIGTERM) == 0)
    first.stop()
  }

  @Test(
    "A full log is set aside, and only its own earlier files are removed",
    arguments: [#""maxbackups": 1"#, #""MaxAge": 30"#])
  func rotation(limit: String) throws {
    let folder = TemporaryFolder()
    let others = ["etcd1-notes.log", "etcd2-2020-01-01T00-00-00.000.log"]
    for name in others + ["etcd1-2020-01-01T00-00-00.000.log"] { try folder.write("old", to: name) }
    let sink = try LogSink(
      outputs: [folder.file("etcd1.log")], rotation: LogRotation(json: #"{"maxsize": 1, \#(limit)}"#))
    sink.write(Array(repeating: UInt8(ascii: "x"), count: 1 << 20))
    sink.write(Array("next\n".utf8))
    #expect(try folder.read("etcd1.log").prefix(10) == "next\n")
    let names = Set(try FileManager.default.contentsOfDirectory(atPath: folder.path))
    #expect(names.isSuperset(of: others))
    #expect(try names.subtracting(others + ["etcd1.log"]).map { try folder.read($0).utf8.count } == [1 << 20])
  }
}
