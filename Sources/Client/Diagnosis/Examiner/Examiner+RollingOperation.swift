import EtcdAPI

// The slow checks of `health`, in a form that a rolling operation can run just before the steps that depend on them.
extension Examiner {
  /// Adds the voters' hashes. There is no size limit, because a new member is about to copy the whole database anyway.
  package func comparingData(in observation: Observation) async -> Observation {
    await comparingData(in: observation, bytesMax: .max, timeout: SpaceRepair.timeout)
  }

  /// Adds the voters' hashes within the limits of `health`, so that an urgent restart isn't delayed for long.
  package func comparingDataBeforeRestart(in observation: Observation) async -> Observation {
    await comparingData(in: observation, bytesMax: Self.scannedBytesMax, timeout: Self.hashTimeout)
  }

  private func comparingData(in observation: Observation, bytesMax: Int64, timeout: Duration) async -> Observation {
    guard observation.serving.count > 1 else { return observation }
    var window = SamplingWindow(seconds: 0, isBrief: true)
    do {
      window.hashes = try await CommandTimeout.$current.withValue(timeout) {
        try await hashes(of: observation.serving, bytesMax: bytesMax)
      }
    } catch {
      window.omissions = [Omission(.hashes, Self.omissionReason(for: error))]
    }
    var observation = observation
    observation.window = window
    return observation
  }

  /// Examines the cluster again after enough heartbeats to reveal a link that drops packets. Returns the earlier
  /// observation immediately if counting heartbeats can't reveal anything.
  package func examineLinks(after earlier: Observation) async -> Observation {
    guard earlier.canCountHeartbeats else { return earlier }
    try? await Task.sleep(for: MetricsPage.heartbeatWindow)
    var observation = await examine()
    observation.processes = earlier.processes
    let seconds = MetricsPage.heartbeatWindow / .seconds(1)
    var window = SamplingWindow(seconds: seconds, isBrief: true, initialProbes: earlier.reached)
    window.recordLeaders(from: (earlier.reached + observation.reached).compactMap(\.status))
    observation.window = window
    return observation
  }
}
