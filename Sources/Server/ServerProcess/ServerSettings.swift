import EtcdAPI
import EtcdServer
import EtcdServices
import GRPCWire
import GoText

/// The settings of `etch serve`, initialised to their defaults. ``FlagTable`` maps each flag to its property.
struct ServerSettings: Sendable {
  struct Log {
    var logger = "zap", level = "info", format = "json"
    var outputs = ["default"], legacyOutputs: [String] = []  // `legacyOutputs` is etcd 3.4's `--log-output`.
    var isDebug = false, rotates = false
    var rotationJSON = #"{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}"#

    var rotation: LogRotation? { rotates ? LogRotation(json: rotationJSON) : nil }
  }

  static let standard = ServerSettings()

  private(set) var values = FlagValues()
  var node = NodeConfiguration()
  var limits = ServerLimits.etcd
  var http = ClientHTTP.Configuration()
  var log = Log()
  var givenDataDirectory: String?
  var listenClientURLs, advertiseClientURLs, listenPeerURLs, advertisePeerURLs: [EtcdURL]
  /// Additional client URLs that serve everything except gRPC.
  var listenClientHTTPURLs: [EtcdURL] = []
  var listenMetricsURLs: [EtcdURL] = []
  var sharesPorts = false
  var peerReadTimeout = Duration.seconds(5), peerWriteTimeout = Duration.seconds(5)
  /// The value of `--initial-cluster`, as `NAME=URL,…`.
  var initialCluster = ""
  var initialClusterState = "new", discovery = "", discoveryDomain = ""
  var compactionMode = "periodic", compactionRetention = "0"
  var enablesV2 = false, v2Deprecation = "not-yet"
  var clients = PortSecurity(ports: .clients), peers = PortSecurity(ports: .peers)
  var certificateYears = 1, cipherSuites: [String] = [], oldestTLSVersion = "TLS1.2", newestTLSVersion = ""
  var metrics = "basic", slowCallDuration = Duration.milliseconds(300)
  var featureGates = "", checksDataAtStart = false, checkpointsLeases = false
  var checksCompactions = false, compactionCheckInterval = Duration.seconds(60)

  var dataDirectory: String { givenDataDirectory ?? "\(node.name).etcd" }

  private init() {
    listenClientURLs = node.clientURLs.map { try! EtcdURL($0) }
    listenPeerURLs = node.peerURLs.map { try! EtcdURL($0) }
    advertiseClientURLs = listenClientURLs
    advertisePeerURLs = listenPeerURLs
  }

  /// Applies and validates the values, and derives the dependent settings. Opens no file or port.
  init(_ values: FlagValues) throws(EtcdError) {
    self = values.uncheckedSettings
    self.values = values
    // Drop HTTP URLs whose address a client or metrics listener already serves. Port 0 picks a free port, so keep it.
    let taken = (listenClientURLs + listenMetricsURLs).map(\.address)
    listenClientHTTPURLs.removeAll { $0.port != 0 && taken.contains($0.address) }
    try checkURLs()
    if [discovery, initialCluster, discoveryDomain].count(where: { !$0.isEmpty }) > 1 {
      throw .refusal(
        "multiple discovery or bootstrap flags are set. "
          + "Choose one of \"initial-cluster\", \"discovery\" or \"discovery-srv\"")
    }
    if initialCluster.isEmpty {
      initialCluster = advertisePeerURLs.map { "\(node.name)=\($0.text)" }.joined(separator: ",")
    }
    try checkTimes()
    try checkUnsupported()
    // As in etcd, setting the listen URLs requires setting the advertised URLs too, except in a config file.
    if let source = values.source(of: FlagTable.listenClientURLs), source != .configFile,
      values[FlagTable.advertiseClientURLs] == nil
    {
      throw .advertiseClientURLsMissing
    }
    node.autoCompaction = try autoCompaction()
    if log.logger != "zap", log.logger != "capnslog" {
      throw .refusal("unknown logger option \(GoValue.quoted(log.logger))", remedy: "omit --logger")
    }
    http.usesClientCertAuth = clients.requiresCertificate
    // As in etcd, if either keepalive setting is 0, both keep their defaults.
    if limits.keepAliveInterval <= .zero || limits.keepAliveTimeout <= .zero {
      limits.keepAliveInterval = Self.standard.limits.keepAliveInterval
      limits.keepAliveTimeout = Self.standard.limits.keepAliveTimeout
    }
  }

  private func checkUnsupported() throws(EtcdError) {
    for (flag, text) in values.flags {
      guard case .refused(let reason, let remedy) = flag.effect, !flag.isDefault(text) else { continue }
      throw .refusal("--\(flag.name) \(text) is not supported: \(reason)", remedy: remedy)
    }
    if enablesV2, v2Deprecation != "not-yet" {
      throw .refusal(
        "--enable-v2 and --v2-deprecation=\(v2Deprecation) are mutually exclusive", remedy: "omit --enable-v2")
    }
  }

  private func checkURLs() throws(EtcdError) {
    for url in listenPeerURLs + listenClientURLs + listenClientHTTPURLs + listenMetricsURLs {
      if let problem = url.bindProblem {
        throw .refusal(problem, remedy: "listen on an address of this machine, on 0.0.0.0 or on localhost")
      }
    }
    // Refuse duplicate addresses. A client address counts only once, because it may be listed for http and for https.
    let addresses = Set(listenClientURLs.map(\.address)) + listenMetricsURLs.filter { $0.port != 0 }.map(\.address)
    if let twice = addresses.first(where: { address in addresses.count { $0 == address } > 1 }) {
      throw .refusal(
        "\(twice) is used by more than one listener",
        remedy: "use a separate port for each URL in --listen-metrics-urls")
    }
    for (flag, urls) in [
      ("initial-advertise-peer-urls", advertisePeerURLs), ("advertise-client-urls", advertiseClientURLs),
    ] {
      for url in urls {
        guard let problem = url.hostProblem else { continue }
        let list = GoValue.quoted(urls.map(\.text).joined(separator: ","))
        throw .refusal("--\(flag) \(list) must be \"host:port\" (\(problem))")
      }
    }
  }

  private func checkTimes() throws(EtcdError) {
    func milliseconds(_ time: Duration) -> Int64 {
      time.components.seconds * 1000 + time.components.attoseconds / Int64(1e15)
    }
    let heartbeat = milliseconds(node.heartbeatInterval)
    let election = milliseconds(node.electionTimeout)
    if heartbeat == 0 { throw .refusal("--heartbeat-interval must be >0 (set to 0ms)") }
    if election == 0 { throw .refusal("--election-timeout must be >0 (set to 0ms)") }
    if heartbeat > election / 5 {
      throw .refusal(
        "--election-timeout[\(election)ms] should be at least as 5 times as --heartbeat-interval[\(heartbeat)ms]")
    }
    if election > 50000 {
      throw .refusal("--election-timeout[\(election)ms] is too long, and should be set less than 50000ms")
    }
    if compactionCheckInterval <= .zero {
      throw .refusal(
        "--experimental-compact-hash-check-time must be >0 (set to \(GoValue.text(compactionCheckInterval)))")
    }
  }

  private func autoCompaction() throws(EtcdError) -> AutoCompaction {
    let mode = compactionMode
    guard ["", "periodic", "revision"].contains(mode) else {
      throw .refusal(
        "unknown auto-compaction-mode \(GoValue.quoted(mode))",
        remedy: "set --auto-compaction-mode to periodic or revision")
    }
    let retention = compactionRetention.isEmpty ? "0" : compactionRetention
    if let number = Int64(retention), number >= 0 {
      let hoursIn10000Years: Int64 = 87_660_000  // A longer period overflows.
      if mode != "revision", number > hoursIn10000Years {
        throw .refusal("error parsing CompactionRetention: the retention period exceeds 10,000 years")
      }
      if number == 0 { return .off }
      return mode == "revision" ? .revision(number) : .periodic(.seconds(number * 3600))
    }
    let duration: Duration
    do throws(GoValue.DurationProblem) { duration = try GoValue.duration(retention) } catch {
      throw .refusal(
        "error parsing CompactionRetention: \(error.text)",
        remedy: "use a duration such as 1h or 30m, or a number of hours")
    }
    if mode == "revision" {
      throw .refusal(
        "error parsing CompactionRetention: \(GoValue.quoted(retention)) isn't a number of revisions",
        remedy: "specify a whole number, or use --auto-compaction-mode periodic")
    }
    if duration < .zero {
      throw .refusal(
        "error parsing CompactionRetention: the retention period must not be negative",
        remedy: "use a positive duration such as 1h")
    }
    return duration == .zero ? .off : .periodic(duration)
  }
}
