import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ServerProcess

@Suite("The server's settings")
struct SettingsTests {
  private func settings(_ arguments: String...) throws -> ServerSettings {
    var reader = FlagReader()
    _ = try reader.read(arguments)
    return try ServerSettings(reader.values)
  }

  private func refusal(_ arguments: String...) -> String? {
    do {
      var reader = FlagReader()
      _ = try reader.read(arguments)
      _ = try ServerSettings(reader.values).bootstrap()
      return nil
    } catch { return error.message }
  }

  @Test("An empty list of allowed names doesn't allow everybody", arguments: ["", ","])
  func noNames(list: String) throws {
    let settings = try settings("--peer-cert-file", "a", "--peer-key-file", "b", "--peer-cert-allowed-cn", list)
    let error = #expect(throws: EtcdError.self) { try settings.peerTLS(LogLines().logger) }
    #expect(error?.message == "--peer-cert-allowed-cn contains no names")
  }

  @Test("The default data folder is named after the member")
  func folder() throws {
    #expect(try settings("--name", "a").dataDirectory == "a.etcd")
    #expect(try settings("--name", "a", "--data-dir", "d").dataDirectory == "d")
  }

  @Test("Without --initial-cluster, the member starts alone")
  func alone() throws {
    let settings = try settings("--name", "a", "--initial-advertise-peer-urls", "http://10.0.0.2:1,http://10.0.0.1:1")
    #expect(
      try settings.bootstrap()
        == .new([InitialMember(name: "a", peerURLs: ["http://10.0.0.1:1", "http://10.0.0.2:1"])]))
    #expect(settings.initialCluster == "a=http://10.0.0.1:1,a=http://10.0.0.2:1")
  }

  @Test("--initial-cluster-state decides between a new cluster and joining one")
  func cluster() throws {
    let cluster = ["--initial-cluster", "a=http://10.0.0.1:1,b=http://10.0.0.2:1,b=http://10.0.0.3:1"]
    let own = ["--name", "a", "--initial-advertise-peer-urls", "http://10.0.0.1:1"]
    var reader = FlagReader()
    _ = try reader.read(own + cluster)
    let other = InitialMember(name: "b", peerURLs: ["http://10.0.0.2:1", "http://10.0.0.3:1"])
    #expect(
      try ServerSettings(reader.values).bootstrap()
        == .new([InitialMember(name: "a", peerURLs: ["http://10.0.0.1:1"]), other]))
    _ = try reader.read(own + cluster + ["--initial-cluster-state", "existing"])
    #expect(try ServerSettings(reader.values).bootstrap() == .existing([other]))
  }

  @Test("Invalid settings are refused in etcd's words")
  func refusals() {
    #expect(
      refusal("--listen-client-urls", "http://127.0.0.1:1")
        == "--advertise-client-urls is required when --listen-client-urls is set explicitly")
    #expect(
      refusal("--heartbeat-interval", "500")
        == "--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[500ms]")
    #expect(
      refusal("--election-timeout", "60000")
        == "--election-timeout[60000ms] is too long, and should be set less than 50000ms")
    #expect(refusal("--heartbeat-interval", "0") == "--heartbeat-interval must be >0 (set to 0ms)")
    #expect(
      refusal("--compact-hash-check-time", "0s") == "--experimental-compact-hash-check-time must be >0 (set to 0s)")
    #expect(refusal("--auto-compaction-mode", "foo") == #"unknown auto-compaction-mode "foo""#)
    #expect(
      refusal("--auto-compaction-retention", "1x")
        == #"error parsing CompactionRetention: time: unknown unit "x" in duration "1x""#)
    #expect(refusal("--logger", "foo") == #"unknown logger option "foo""#)
    #expect(
      refusal("--listen-peer-urls", "http://example.com:1")
        == "expected IP in URL for binding (http://example.com:1)")
    #expect(
      refusal("--advertise-client-urls", "http://:1")
        == #"--advertise-client-urls "http://:1" must be "host:port" (unexpected empty host (http://:1))"#)
    #expect(
      refusal("--initial-cluster", "other=http://localhost:2380")
        == #"couldn't find local name "default" in the initial cluster configuration"#)
    #expect(
      refusal("--initial-cluster", "default")
        == "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: ")
    #expect(
      refusal("--initial-cluster", "default=http://127.0.0.1:1")
        == "--initial-cluster has default=http://127.0.0.1:1 but missing from "
        + "--initial-advertise-peer-urls=http://localhost:2380")
  }

  @Test("A URL to listen on needs an IP address or localhost")
  func binding() throws {
    #expect(
      try EtcdURL("http://example.com:1").bindProblem == "expected IP in URL for binding (http://example.com:1)")
    #expect(try EtcdURL("http://:1").bindProblem == "expected IP in URL for binding (http://:1)")
    #expect(try EtcdURL("http://:1").hostProblem == "unexpected empty host (http://:1)")
    for url in ["http://10.0.0.1:1", "https://[::1]:1", "http://localhost:1", "unix:///run/etcd.sock"] {
      #expect(try EtcdURL(url).bindProblem == nil)
    }
  }

  @Test("Unsupported features are refused, unless the flag has its default value")
  func unsupported() {
    #expect(
      refusal("--discovery", "http://a:1")
        == "--discovery http://a:1 is not supported: etch has no cluster discovery")
    #expect(refusal("--proxy", "on") == "--proxy on is not supported: etch has no v2 proxy")
    #expect(refusal("--proxy", "off") == nil)
    #expect(refusal("--pre-vote=F", "--discovery=") == nil)
  }

  @Test(
    "The retention is a time, a number of hours, or a number of revisions",
    arguments: [
      ("periodic", "0", AutoCompaction.off), ("periodic", "1", .periodic(.seconds(3600))),
      ("periodic", "5m", .periodic(.seconds(300))), ("revision", "1000", .revision(1000)), ("revision", "0", .off),
      ("", "", .off),
    ])
  func retention(_ mode: String, _ retention: String, _ expected: AutoCompaction) throws {
    let settings = try settings("--auto-compaction-mode", mode, "--auto-compaction-retention", retention)
    #expect(settings.node.autoCompaction == expected)
  }

  @Test("--max-concurrent-streams limits the calls on a connection")
  func streams() throws {
    #expect(try settings("--max-concurrent-streams=2").limits.maxConcurrentStreams == 2)
  }

  @Test("Help and the start log give the snapshot count that applies")
  func snapshotCount() throws {
    #expect(FlagTable.flag("snapshot-count")?.defaultValue == "0")
    #expect(try settings().summary(isInitialized: false, version: "")["snapshot-count"]?.description == "0")
    #expect(try settings("--snapshot-count=7").nodeConfiguration(NodeConfiguration.silentLogger).snapshotCount == 7)
  }

  @Test("Where 0 means the default in etcd, it does here")
  func zeros() throws {
    let zeros = try settings(
      "--snapshot-count=0", "--auth-token-ttl=0", "--experimental-watch-progress-notify-interval=0s",
      "--max-concurrent-streams=0", "--quota-backend-bytes=0", "--grpc-keepalive-min-time=0s",
      "--grpc-keepalive-interval=0s")
    let standard = NodeConfiguration.inMemory
    let configuration = zeros.nodeConfiguration(NodeConfiguration.silentLogger)
    #expect(configuration.snapshotCount == nil)
    #expect(configuration.authTokenTimeToLive == standard.authTokenTimeToLive)
    #expect(configuration.progressNotifyInterval == standard.progressNotifyInterval)
    #expect(configuration.quotaBackendBytes == 0)
    #expect(zeros.limits.maxConcurrentStreams == Int(Int32.max))
    #expect(zeros.limits.minPingInterval == .seconds(5))

    let short = try settings("--watch-progress-notify-interval=1ms").nodeConfiguration(NodeConfiguration.silentLogger)
    #expect(short.progressNotifyInterval == .milliseconds(100))
  }

  @Test("http and https can share a port for clients, but metrics need their own")
  func sharedPorts() throws {
    let both = "http://127.0.0.1:1,https://127.0.0.1:1"
    #expect(refusal("--listen-client-urls", both, "--advertise-client-urls", both) == nil)
    #expect(
      refusal("--listen-metrics-urls", "http://localhost:2379") == "localhost:2379 is used by more than one listener")
  }

  @Test("A time is refused as a number of revisions")
  func revisionsAreNoTime() {
    #expect(
      refusal("--auto-compaction-mode", "revision", "--auto-compaction-retention", "5m")
        == #"error parsing CompactionRetention: "5m" isn't a number of revisions"#)
  }
}
