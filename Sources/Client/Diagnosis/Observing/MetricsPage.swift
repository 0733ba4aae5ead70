import EtcdAPI
import Platform

/// The metrics of one member that a diagnosis or `top` reads, under etcd's names.
package enum Metric: String, CaseIterable, Sendable {
  case id = "etcd_server_id"
  case version = "etcd_server_version"
  case goVersion = "etcd_server_go_version"
  case openFiles = "process_open_fds"
  case openFilesMax = "process_max_fds"
  case startTime = "process_start_time_seconds"
  case hasLeader = "etcd_server_has_leader"
  case isLeader = "etcd_server_is_leader"
  case leaderChanges = "etcd_server_leader_changes_seen_total"
  case failedProposals = "etcd_server_proposals_failed_total"
  case slowApplies = "etcd_server_slow_apply_total"
  case quota = "etcd_server_quota_backend_bytes"
  case size = "etcd_mvcc_db_total_size_in_bytes"
  case sizeInUse = "etcd_mvcc_db_total_size_in_use_in_bytes"
  case ranges = "etcd_mvcc_range_total"
  case keys = "etcd_debugging_mvcc_keys_total"
  case compactedRevision = "etcd_debugging_mvcc_compact_revision"
  case compactionTime = "etcd_debugging_mvcc_db_compaction_last"
  case watchers = "etcd_debugging_mvcc_watcher_total"
  case slowWatchers = "etcd_debugging_mvcc_slow_watcher_total"
  case defragmentations = "etcd_disk_defrag_inflight"
  case snapshotsUnderWay = "etcd_network_snapshot_send_inflights_total"
  case snapshotFailures = "etcd_network_snapshot_send_failures"
  case snapshotsSent = "etcd_network_snapshot_send_success"
  case bytesToPeers = "etcd_network_peer_sent_bytes_total"
  case activePeers = "etcd_network_active_peers"
  case bytesFromPeers = "etcd_network_peer_received_bytes_total"
  case bytesToClients = "etcd_network_client_grpc_sent_bytes_total"
  case requests = "grpc_server_handled_total"
  case messagesSent = "grpc_server_msg_sent_total"
  case fsync = "etcd_disk_wal_fsync_duration_seconds"
  case commit = "etcd_disk_backend_commit_duration_seconds"
  case roundTrip = "etcd_network_peer_round_trip_time_seconds"
}

/// A member's metrics at one time, or their growth between two times.
package struct MetricsPage: Sendable {
  package typealias Labels = [String: String]

  /// The times that a histogram has counted.
  package struct Times {
    package var count: Double
    var sum: Double
    fileprivate var buckets: [(bound: Double, count: Double)]

    /// In seconds.
    package var mean: Double { sum / count }

    /// The share that certainly took longer than this.
    func share(above seconds: Double) -> Double {
      1 - (buckets.filter { $0.bound >= seconds }.map(\.count).min() ?? count) / count
    }
  }

  private static let names = Set(Metric.allCases.map(\.rawValue))
  private static let suffixes = ["", "_bucket", "_sum", "_count"]
  private static let wanted = Set(names.flatMap { name in suffixes.map { name + $0 } })

  private var series: [String: [Labels: Double]] = [:]
  private let time: ContinuousClock.Instant
  /// For a growth, the time between its pages.
  var seconds = 0.0

  /// Reads Prometheus's text format.
  package init(_ text: String, time: ContinuousClock.Instant = .now) {
    self.time = time
    var text = text
    text.withUTF8 { page in
      guard var start = page.baseAddress else { return }
      let end = start + page.count
      while start < end {
        let length = memchr(start, 0x0a, end - start).map { UnsafeRawPointer($0) - UnsafeRawPointer(start) }
        take(UnsafeBufferPointer(start: start, count: length ?? end - start))
        start += (length ?? end - start) + 1
      }
    }
  }

  private mutating func take(_ line: UnsafeBufferPointer<UInt8>) {
    guard line.count > 2, line[0] != UInt8(ascii: "#") else { return }
    // Most of etcd's page counts gRPC results that have never occurred.
    if line[0] == UInt8(ascii: "g"), line[line.count - 2] == 0x20, line[line.count - 1] == UInt8(ascii: "0") { return }
    var nameEnd = 0
    while nameEnd < line.count, line[nameEnd] != 0x20, line[nameEnd] != UInt8(ascii: "{") { nameEnd += 1 }
    let name = String(decoding: UnsafeBufferPointer(rebasing: line[..<nameEnd]), as: UTF8.self)
    guard Self.wanted.contains(name) else { return }
    let labelsEnd = line.lastIndex(of: UInt8(ascii: "}")) ?? nameEnd - 1
    guard labelsEnd >= nameEnd - 1, let word = line[(labelsEnd + 1)...].split(separator: 0x20).first,
      let value = Double(String(decoding: word, as: UTF8.self)), value.isFinite
    else { return }
    var labels = Labels()
    for pair in line[nameEnd..<max(nameEnd, labelsEnd)].dropFirst().split(separator: UInt8(ascii: ",")) {
      guard let sign = pair.firstIndex(of: UInt8(ascii: "=")) else { continue }
      labels[String(decoding: pair[..<sign], as: UTF8.self)] = String(
        decoding: pair[sign...].dropFirst(2).dropLast(), as: UTF8.self)
    }
    series[name, default: [:]][labels] = value
  }

  /// The sum over all labels; nil if the member doesn't have this metric.
  package subscript(metric: Metric) -> Double? { series[metric.rawValue]?.values.reduce(0, +) }

  func sum(_ metric: Metric, where isCounted: (Labels) -> Bool) -> Double { sum(metric.rawValue, isCounted) }

  /// The figure for one peer, whichever way the messages go.
  func sum(_ metric: Metric, of peer: UInt64) -> Double {
    let id = memberText(peer)
    return sum(metric) { $0["To"] == id || $0["From"] == id || $0["Remote"] == id }
  }

  /// The number of calls that have ended, by their method, such as `Range`.
  package var requests: [String: Double] {
    series[Metric.requests.rawValue, default: [:]].reduce(into: [:]) { counts, sample in
      if let method = sample.key["grpc_method"], sample.value > 0 { counts[method, default: 0] += sample.value }
    }
  }

  private func sum(_ name: String, _ isCounted: (Labels) -> Bool) -> Double {
    series[name, default: [:]].filter { isCounted($0.key) }.values.reduce(0, +)
  }

  /// Nil if nothing was counted.
  package func times(_ metric: Metric, where isCounted: (Labels) -> Bool = { _ in true }) -> Times? {
    let count = sum(metric.rawValue + "_count", isCounted)
    guard count > 0 else { return nil }
    let buckets = series[metric.rawValue + "_bucket", default: [:]].filter { isCounted($0.key) }
    return Times(
      count: count, sum: sum(metric.rawValue + "_sum", isCounted),
      buckets: buckets.compactMap { labels, count in labels["le"].flatMap { Double($0) }.map { ($0, count) } })
  }

  /// The member whose page this is. A balancer may fetch it from any of them.
  var memberID: UInt64? { label("server_id", of: .id).flatMap { UInt64($0, radix: 16) } }
  var version: String? { label("server_version", of: .version) }
  var isEtch: Bool { label("server_go_version", of: .goVersion)?.hasPrefix("none") ?? false }

  private func label(_ name: String, of metric: Metric) -> String? {
    series[metric.rawValue]?.first { $0.value == 1 }?.key[name]
  }

  /// How much each metric has grown; nil if the counters have started again, or are another member's.
  package func growth(since earlier: MetricsPage) -> MetricsPage? {
    guard memberID == earlier.memberID, abs((self[.startTime] ?? 0) - (earlier[.startTime] ?? 0)) < 2,
      self[.ranges] ?? 0 >= earlier[.ranges] ?? 0
    else { return nil }
    var page = self
    page.seconds = (time - earlier.time) / .seconds(1)
    for (name, samples) in earlier.series {
      for (labels, value) in samples { page.series[name]?[labels]? -= value }
    }
    return page
  }
}

extension Int64 {
  /// Rounds a metric to a whole number. The largest quota, `Int64.max`, is slightly larger as a `Double`.
  package init(figure: Double) {
    self = Int64(exactly: figure.rounded(.towardZero)) ?? (figure > 0 ? .max : figure < 0 ? .min : 0)
  }
}
