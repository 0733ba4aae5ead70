import EtcdAPI
import Foundation

@testable import Diagnosis

/// A healthy cluster of the members a, b and c, led by a, in which a test then injects faults.
struct Scene {
  var probes = ["a", "b", "c"].map(Scene.probe)
  var alarms: [AlarmMember] = []
  var ports: [MemberPort] = []
  var certificates: [Certificate] = []
  var processes: [UInt64: MemberProcess] = [:]
  var window: SamplingWindow?
  /// The members that send nothing over their open connections.
  var silent: [String] = []
  var members = ["a", "b", "c"].map(Scene.member)

  private static let start = ContinuousClock.now

  static func id(_ name: String) -> UInt64 { UInt64(name, radix: 16)! }

  static func member(_ name: String) -> Member {
    .with {
      $0.id = id(name)
      $0.name = name
      $0.clientUrls = ["\(name):2379"]
      $0.peerUrls = ["http://\(name):2380"]
    }
  }

  static func probe(_ name: String) -> Probe {
    let status = StatusResponse.with {
      $0.header.clusterID = 1
      $0.header.memberID = id(name)
      $0.header.revision = 50
      $0.leader = id("a")
      $0.raftTerm = 2
      $0.version = "3.5.30"
      $0.dbSize = 100
      $0.dbSizeQuota = 1000
    }
    return Probe(
      endpoint: "\(name):2379", member: member(name), header: status.header, status: status,
      read: .success(.init(latency: .milliseconds(1), revision: 50)), metrics: page(name, ""))
  }

  static func page(_ name: String, _ lines: String, isLater: Bool = false) -> MetricsPage {
    MetricsPage("etcd_server_id{server_id=\"\(name)\"} 1\n\(lines)", time: start + (isLater ? .seconds(5.2) : .zero))
  }

  /// The lines of a member that is connected to these peers, and has lost the others.
  static func connections(to peers: [String]) -> String {
    ["a", "b", "c", "d", "e"].map { "etcd_network_active_peers{Remote=\"\($0)\"} \(peers.contains($0) ? 1 : 0)\n" }
      .joined()
  }

  subscript(name: String) -> Probe {
    get { probes.first { $0.endpoint == "\(name):2379" }! }
    set { probes[probes.firstIndex { $0.endpoint == "\(name):2379" }!] = newValue }
  }

  func with(_ change: (inout Scene) -> Void) -> Scene {
    var scene = self
    change(&scene)
    return scene
  }

  mutating func stop(_ name: String, isGiven: Bool = true) {
    var failure = EtcdError(.unavailable, "cannot reach etcd", cause: "connection refused")
    failure.connectionProblem = .refused
    self[name] = Probe(endpoint: "\(name):2379", isGiven: isGiven, member: Self.member(name), failure: failure)
  }

  mutating func failMetrics(of name: String, with problem: EtcdError.ConnectionProblem) {
    self[name].metrics = nil
    self[name].metricsFailure = EtcdError(.unavailable, "cannot read the metrics")
    self[name].metricsFailure?.connectionProblem = problem
  }

  mutating func cutOff(_ name: String) {
    self[name].status?.leader = 0
    self[name].status?.errors = [EtcdError.noLeader.message]
    self[name].read = nil
  }

  mutating func elect(_ leader: String, term: UInt64) {
    for index in probes.indices {
      probes[index].status?.leader = Self.id(leader)
      probes[index].status?.raftTerm = term
    }
  }

  /// Begins a sampling window of five seconds, in which the member's metrics grow by these lines.
  mutating func grow(_ name: String = "a", _ lines: String = "") {
    if window == nil { window = SamplingWindow(seconds: 5, initialProbes: probes) }
    self[name].metrics = Self.page(name, lines, isLater: true)
  }

  /// Gives a member the times of twenty calls of each kind, in milliseconds, spread evenly over these ranges.
  mutating func time(_ name: String, network: ClosedRange<Int> = 1...1, read: ClosedRange<Int>, write: ClosedRange<Int>)
  {
    func times(_ range: ClosedRange<Int>) -> [Duration] {
      (0..<20).map { .milliseconds(range.lowerBound + (range.count - 1) * $0 / 20) }
    }
    if window == nil { window = SamplingWindow(seconds: 5, initialProbes: probes) }
    var latencies = RequestLatencies()
    latencies.network.add(times(network))
    latencies.read.add(times(read))
    latencies.write.add(times(write))
    window?.latencies["\(name):2379"] = latencies
  }

  var observation: Observation {
    var traffic = PeerTraffic()
    traffic.heardIDs = Set(members.map(\.id)).subtracting(silent.map(Self.id))
    return Observation(
      probes: probes, members: members, clusterID: 1, alarms: alarms, traffic: traffic, ports: ports,
      certificates: certificates,
      processes: processes, window: window)
  }

  var diagnosis: Diagnosis { Diagnosis(observation) }

  /// `member-down c`
  var findings: [String] { diagnosis.findings.map { $0.code.rawValue + ($0.member.map { " \($0)" } ?? "") } }
  var advice: String { diagnosis.findings.compactMap(\.remedy).joined(separator: "\n") }
  var commands: [String] { diagnosis.findings.flatMap(\.commands).map(\.textWithEndpoints) }
}

/// The lines of one of etcd's histograms.
func histogram(_ metric: Metric, _ seconds: [Double]) -> String {
  let buckets = (0..<14).map { 0.001 * Double(1 << $0) }.map { bound in
    "\(metric.rawValue)_bucket{le=\"\(bound)\"} \(seconds.count { $0 <= bound })\n"
  }
  return buckets.joined()
    + "\(metric.rawValue)_sum \(seconds.reduce(0, +))\n\(metric.rawValue)_count \(seconds.count)\n"
}

/// The lines for the bytes that a member has exchanged with a peer.
func bytes(from peer: String, _ received: Int, sent: Int) -> String {
  "etcd_network_peer_received_bytes_total{From=\"\(peer)\"} \(received)\n"
    + "etcd_network_peer_sent_bytes_total{To=\"\(peer)\"} \(sent)\n"
}
