import EtcdAPI

/// The latencies of the requests to one member during a sampling window.
package struct RequestLatencies: Sendable {
  /// The latencies of one kind of request, in seconds.
  package struct Samples: Sendable {
    /// With fewer samples, a single stall of the machine could determine the median.
    private static let countForMedian = 8
    private static let countForSteadiness = 3
    /// Latencies are steady if their upper quartile is within this factor of the minimum, plus the margin.
    private static let steadyFactor = 1.25
    private static let steadyMargin = 0.03

    private var sorted: [Double] = []

    mutating func add(_ latencies: [Duration]) {
      sorted += latencies.map { $0 / .seconds(1) }
      sorted.sort()
    }

    var count: Int { sorted.count }
    var minimum: Double? { sorted.first }
    var maximum: Double? { sorted.last }

    func count(above seconds: Double) -> Int { sorted.count { $0 > seconds } }

    /// The median, or the minimum if there are only a few samples.
    package var typical: Double? { count >= Self.countForMedian ? sorted[count / 2] : minimum }

    /// How much longer the typical request took than the fastest.
    var jitter: Double {
      guard let typical, let minimum else { return 0 }
      return typical - minimum
    }

    /// True if most requests took about equally long. That points to network latency rather than to queueing.
    var areSteady: Bool {
      guard let minimum, count >= Self.countForSteadiness else { return false }
      let upperQuartile = sorted[(count - 1) * 3 / 4]
      return upperQuartile <= minimum * Self.steadyFactor + Self.steadyMargin
    }
  }

  /// Requests that the member serves from memory, which measure the round trip from this client.
  var network = Samples()
  /// Linearizable reads.
  package var read = Samples()
  /// Requests that go through the Raft log.
  package var write = Samples()
  /// The number of reads for which this client stopped waiting.
  var abandonedReads = 0
  /// The errors of all requests, except for timeouts and denied access.
  var errors: [EtcdError] = []

  /// The round trip between this client and the member; 0 if it wasn't measured.
  var clientRoundTrip: Double { network.minimum ?? 0 }

  /// How long a read waits for other members. It uses the fastest read, because load slows down only some reads.
  var peerLatency: Double? { read.minimum.map { max(0, $0 - clientRoundTrip) } }
}

extension Observation {
  /// The member's request latencies; nil if they weren't sampled.
  package func latencies(at probe: Probe) -> RequestLatencies? { window?.latencies[probe.endpoint] }

  /// The seconds that the slowest read or write took; nil if the member's latencies weren't sampled.
  package func longestWait(at probe: Probe) -> Double? {
    guard let latencies = latencies(at: probe) else { return nil }
    // Include the first observation's write: it absorbs a stall that was already in progress, which sampling misses.
    let initialWrite = window?.initialProbe(for: probe)?.write?.value.map { $0 / Duration.seconds(1) }
    return [latencies.read.maximum, latencies.write.maximum, initialWrite].compactMap(\.self).max()
  }

  func peerLatency(at probe: Probe) -> Double? { latencies(at: probe)?.peerLatency }

  /// The jitter of the requests that the member serves from memory; 0 if they weren't sampled.
  func networkJitter(at probe: Probe) -> Double { latencies(at: probe)?.network.jitter ?? 0 }
}
