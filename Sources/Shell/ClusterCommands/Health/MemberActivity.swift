import Keyspace
import EtcdAPI
import EtcdClient
import ShellOutput

/// The activity of a member between two samples.
struct MemberActivity: Sendable {
  struct Sample: Sendable {
    var endpoint: String
    var time = ContinuousClock.now
    /// Nil if the member didn't answer.
    var status: StatusResponse?
    /// The member's metrics.
    var figures: [String: Double] = [:]
  }

  private let earlier: Sample
  private let later: Sample

  init(from earlier: Sample, to later: Sample) {
    self.earlier = earlier
    self.later = later
  }

  var endpoint: String { later.endpoint }
  /// Nil if the member didn't answer.
  var status: StatusResponse? { later.status }
  var isLeader: Bool { status.map { $0.leader == $0.header.memberID } ?? false }

  /// Revisions a second.
  var writes: Double? {
    guard let before = earlier.status, let now = later.status, now.header.revision >= before.header.revision else {
      return nil
    }
    return Double(now.header.revision - before.header.revision) / seconds
  }

  var reads: Double? { difference("etcd_mvcc_range_total").map { $0 / seconds } }
  var watches: Int64? { later.figures["etcd_debugging_mvcc_watcher_total"].map { Int64(figure: $0) } }
  /// Bytes a second.
  var sent: Double? { difference("etcd_network_client_grpc_sent_bytes_total").map { $0 / seconds } }

  /// The average time of an fsync in milliseconds; nil if there was none.
  var syncTime: Double? {
    guard let count = difference("etcd_disk_wal_fsync_duration_seconds_count"), count > 0 else { return nil }
    return difference("etcd_disk_wal_fsync_duration_seconds_sum").map { $0 / count * 1000 }
  }

  private var seconds: Double { max((later.time - earlier.time) / .seconds(1), 0.001) }

  /// Nil if the metric is unknown, or the member has restarted its counters.
  private func difference(_ name: String) -> Double? {
    guard let before = earlier.figures[name], let now = later.figures[name], now >= before else { return nil }
    return now - before
  }

  static func records(_ activities: [MemberActivity]) -> Records {
    Records(
      ["endpoint", "leader", "writes", "reads", "watches", "fsync ms", "sent", "size"],
      rows: activities.map(\.row))
  }

  private var row: [Records.Field] {
    guard let status else { return [.text(endpoint), .text("no answer")] + Array(repeating: .nothing, count: 6) }
    func field(_ number: Double?) -> Records.Field { number.map { .decimal($0) } ?? .nothing }
    return [
      .text(endpoint), .flag(isLeader), field(writes), field(reads), watches.map { .count($0) } ?? .nothing,
      field(syncTime), sent.map { .size(Int64(figure: $0)) } ?? .nothing, .size(status.dbSize),
    ]
  }
}

extension Etcd {
  /// Asks every member at once.
  ///
  /// - Throws: the reason if none answers.
  func activitySamples() async throws(EtcdError) -> [MemberActivity.Sample] {
    let samples = await askAll(endpoints) { await self.activity(at: $0) }
    if samples.allSatisfy({ $0.status == nil }) { _ = try await status(StatusRequest(), at: endpoints[0]) }
    return samples
  }

  private func activity(at endpoint: String) async -> MemberActivity.Sample {
    var sample = MemberActivity.Sample(endpoint: endpoint)
    sample.status = try? await status(StatusRequest(), at: endpoint)
    if sample.status != nil, let remote { sample.figures = await remote.figures(at: endpoint) }
    return sample
  }
}
