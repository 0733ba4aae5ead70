import EtcdAPI
import EtcdServer
import GoText

/// The settings of `etch serve`, checked as far as possible before any file or port is opened.
struct ServerSettings: Sendable {
  let values: FlagValues
  var name: String
  var dataFolder: String
  /// A separate folder for the write-ahead log.
  var walFolder: String?
  var listenClientURLs: [EtcdURL]
  /// Further ports for everything but gRPC.
  var listenClientHTTPURLs: [EtcdURL]
  var advertiseClientURLs: [EtcdURL]
  var listenPeerURLs: [EtcdURL]
  var advertisePeerURLs: [EtcdURL]
  var listenMetricsURLs: [EtcdURL]
  /// `NAME=URL,…`
  var initialCluster: String
  var clusterToken: String
  var autoCompaction = AutoCompaction.off

  init(_ values: FlagValues) throws(EtcdError) {
    self.values = values
    name = values["name"]
    dataFolder = values["data-dir"].isEmpty ? "\(name).etcd" : values["data-dir"]
    walFolder = values["wal-dir"].isEmpty ? nil : values["wal-dir"]
    listenClientURLs = values.urls("listen-client-urls")
    advertiseClientURLs = values.urls("advertise-client-urls")
    listenPeerURLs = values.urls("listen-peer-urls")
    advertisePeerURLs = values.urls("initial-advertise-peer-urls")
    listenMetricsURLs = values.urls("listen-metrics-urls")
    // The other ports serve HTTP already.
    let taken = (listenClientURLs + listenMetricsURLs).map(\.address)
    listenClientHTTPURLs = values.urls("listen-client-http-urls").filter { $0.port == 0 || !taken.contains($0.address) }
    clusterToken = values["initial-cluster-token"]
    initialCluster = values["initial-cluster"]
    if initialCluster.isEmpty { initialCluster = advertisePeerURLs.map { "\(name)=\($0.text)" }.joined(separator: ",") }
    try checkURLs()
    let bootstrapFlags = ["discovery", "initial-cluster", "discovery-srv"].filter { !values[$0].isEmpty }
    if bootstrapFlags.count > 1 {
      throw .refusal(
        "multiple discovery or bootstrap flags are set. "
          + "Choose one of \"initial-cluster\", \"discovery\" or \"discovery-srv\"")
    }
    try checkTimes()
    try checkUnsupported()
    // As in etcd, this applies to flags and variables, but not to a config file.
    if let source = values.source(of: "listen-client-urls"), source != .configFile,
      !values.isSet("advertise-client-urls")
    {
      throw .advertiseClientURLsMissing
    }
    autoCompaction = try Self.autoCompaction(values)
    if values["logger"] != "zap", values["logger"] != "capnslog" {
      throw .refusal("unknown logger option \(GoValue.quoted(values["logger"]))", remedy: "leave --logger out")
    }
  }

  private func checkUnsupported() throws(EtcdError) {
    for (flag, text) in values.flags {
      guard case .refused(let reason, let remedy) = flag.effect, !flag.isStandard(text) else { continue }
      throw .refusal("--\(flag.name) \(text) is not supported: \(reason)", remedy: remedy)
    }
    let deprecation = values["v2-deprecation"]
    if values.bool("enable-v2"), !["", "not-yet"].contains(deprecation) {
      throw .refusal(
        "--enable-v2 and --v2-deprecation=\(deprecation) are mutually exclusive", remedy: "leave --enable-v2 out")
    }
  }

  private func checkURLs() throws(EtcdError) {
    for url in listenPeerURLs + listenClientURLs + listenClientHTTPURLs + listenMetricsURLs {
      if let problem = url.bindProblem {
        throw .refusal(problem, remedy: "listen on an address of this machine, on 0.0.0.0 or on localhost")
      }
    }
    // Clients may use both http and https at one port.
    let addresses = Set(listenClientURLs.map(\.address)) + listenMetricsURLs.filter { $0.port != 0 }.map(\.address)
    if let twice = addresses.first(where: { address in addresses.count { $0 == address } > 1 }) {
      throw .refusal(
        "\(twice) is used by more than one listener", remedy: "give each of --listen-metrics-urls its own port")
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
    let heartbeat = values.unsigned("heartbeat-interval")
    let election = values.unsigned("election-timeout")
    if heartbeat == 0 { throw .refusal("--heartbeat-interval must be >0 (set to 0ms)") }
    if election == 0 { throw .refusal("--election-timeout must be >0 (set to 0ms)") }
    if heartbeat > election / 5 {
      throw .refusal(
        "--election-timeout[\(election)ms] should be at least as 5 times as --heartbeat-interval[\(heartbeat)ms]")
    }
    if election > 50000 {
      throw .refusal("--election-timeout[\(election)ms] is too long, and should be set less than 50000ms")
    }
    if values.duration("experimental-compact-hash-check-time") <= .zero {
      throw .refusal(
        "--experimental-compact-hash-check-time must be >0 (set to \(values["experimental-compact-hash-check-time"]))")
    }
  }

  private static func autoCompaction(_ values: FlagValues) throws(EtcdError) -> AutoCompaction {
    let mode = values["auto-compaction-mode"]
    guard ["", "periodic", "revision"].contains(mode) else {
      throw .refusal("unknown auto-compaction-mode \(GoValue.quoted(mode))", remedy: "give periodic or revision")
    }
    let retention = values["auto-compaction-retention"].isEmpty ? "0" : values["auto-compaction-retention"]
    if let number = Int64(retention), number >= 0 {
      // A time beyond 10,000 years overflows.
      if mode != "revision", number > 87_660_000 {
        throw .refusal("error parsing CompactionRetention: the time is too long")
      }
      return number == 0 ? .off : mode == "revision" ? .revision(number) : .periodic(.seconds(number * 3600))
    }
    let duration: Duration
    do throws(GoValue.DurationProblem) { duration = try GoValue.duration(retention) } catch {
      throw .refusal(
        "error parsing CompactionRetention: \(error.text)", remedy: "for example 1h, 30m, or 5 for 5 hours")
    }
    if mode == "revision" {
      throw .refusal(
        "error parsing CompactionRetention: \(GoValue.quoted(retention)) isn't a number of revisions",
        remedy: "give a whole number, or --auto-compaction-mode periodic")
    }
    if duration < .zero {
      throw .refusal("error parsing CompactionRetention: the time is negative", remedy: "for example 1h")
    }
    return duration == .zero ? .off : .periodic(duration)
  }
}
