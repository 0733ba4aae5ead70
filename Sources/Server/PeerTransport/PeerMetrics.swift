import Metrics

/// Metrics of the traffic between members, with etcd's names.
struct PeerMetrics: Sendable {
  let activePeers: MetricFamily<Gauge>
  let disconnectedPeers: MetricFamily<Counter>
  let sentBytes: MetricFamily<Counter>
  let receivedBytes: MetricFamily<Counter>
  let sentFailures: MetricFamily<Counter>
  let receivedFailures: MetricFamily<Counter>
  let roundTripTimes: MetricFamily<Histogram>
  let snapshotsSent: MetricFamily<Counter>
  let snapshotsBeingSent: MetricFamily<Gauge>
  let snapshotSendFailures: MetricFamily<Counter>
  let snapshotSendTimes: MetricFamily<Histogram>
  let snapshotsReceived: MetricFamily<Counter>
  let snapshotsBeingReceived: MetricFamily<Gauge>
  let snapshotReceiveFailures: MetricFamily<Counter>
  let snapshotReceiveTimes: MetricFamily<Histogram>

  init(_ registry: MetricRegistry) {
    func counters(_ name: String, _ help: String, _ label: String...) -> MetricFamily<Counter> {
      registry.counters("etcd_network_\(name)", help, labels: label)
    }
    func gauges(_ name: String, _ help: String, _ label: String...) -> MetricFamily<Gauge> {
      registry.gauges("etcd_network_\(name)", help, labels: label)
    }
    func times(_ name: String, _ help: String, _ label: String, _ bounds: [Double]) -> MetricFamily<Histogram> {
      registry.histograms("etcd_network_\(name)", help, labels: [label], bounds: bounds)
    }
    activePeers = gauges("active_peers", "1 for each peer that is connected.", "Local", "Remote")
    disconnectedPeers = counters(
      "disconnected_peers_total", "The number of times that the connection to a peer was lost.", "Local", "Remote")
    sentBytes = counters("peer_sent_bytes_total", "The number of bytes sent to each peer.", "To")
    receivedBytes = counters("peer_received_bytes_total", "The number of bytes received from each peer.", "From")
    sentFailures = counters("peer_sent_failures_total", "Failures to send to a peer.", "To")
    receivedFailures = counters(
      "peer_received_failures_total", "Failures to read from a peer.", "From")
    roundTripTimes = times(
      "peer_round_trip_time_seconds", "The round-trip time to each peer.", "To",
      .doubling(from: 0.0001, count: 16))

    let snapshotBuckets = [Double].doubling(from: 0.1, count: 10)
    snapshotsSent = counters("snapshot_send_success", "Snapshots sent successfully to a peer.", "To")
    snapshotsBeingSent = gauges("snapshot_send_inflights_total", "Snapshots being sent to a peer.", "To")
    snapshotSendFailures = counters("snapshot_send_failures", "The number of snapshots that could not be sent.", "To")
    snapshotSendTimes = times(
      "snapshot_send_total_duration_seconds", "The time to send a snapshot to a peer.", "To", snapshotBuckets)
    snapshotsReceived = counters("snapshot_receive_success", "Snapshots received successfully.", "From")
    snapshotsBeingReceived = gauges(
      "snapshot_receive_inflights_total", "Snapshots being received.", "From")
    snapshotReceiveFailures = counters(
      "snapshot_receive_failures", "The number of snapshots that could not be received.", "From")
    snapshotReceiveTimes = times(
      "snapshot_receive_total_duration_seconds", "The time to receive a snapshot.", "From", snapshotBuckets)
  }
}
