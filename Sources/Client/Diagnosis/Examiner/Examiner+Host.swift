import Keyspace

// Inspects the machine that `--local` refers to, if its member doesn't serve, has just started or may have split off.
extension Examiner {
  private static let hostTimeout = Duration.seconds(4)

  func inspectHost(in observation: inout Observation) async {
    guard let host, let installation = host.installation else { return }
    let hasSeenOtherCluster = !observation.servers.isEmpty  // `servers` stays empty if there is just one cluster.
    if hasSeenOtherCluster { observation.configuredMembers = host.otherMembers() }
    let probe = observation.localProbe
    let condition = probe.map(observation.condition) ?? .down
    // A check with a sampling window, such as `health`, also looks for the cause of a recent start.
    let uptime = probe.flatMap(observation.uptime) ?? .infinity
    let mayKeepRestarting = observation.window != nil && uptime < Limits.recentStart
    // A lone member may have left its cluster and started a new one.
    let mayHaveSplitOff = observation.members.count == 1 || hasSeenOtherCluster
    guard condition != .serving || mayHaveSplitOff || mayKeepRestarting else { return }
    let mayBeListening = probe?.seemsFrozen == true || probe?.isInaccessible == true
    let isStopped = !condition.isResponding && condition != .foreign && !mayBeListening
    let deadline = ContinuousClock.now + Self.hostTimeout
    let run = host.runOverSSH ?? Self.localRunner(until: deadline)
    observation.hostInspection = await cancelling(at: deadline) {
      await HostInspection(of: installation, isStopped: isStopped, run: run)
    }
  }

  static func localRunner(until deadline: ContinuousClock.Instant) -> HostInspection.Runner {
    { command in
      let output = await runOnThread(until: deadline) {
        String(decoding: LogSource.output(of: command, until: deadline), as: UTF8.self)
      }
      return output ?? ""
    }
  }
}
