import Essentials

// Looks at the machine of `--local`, if its member is down, has just started or may have split off.
extension Examiner {
  private static let hostTimeout = Duration.seconds(4)

  func inspectHost(in observation: inout Observation) async {
    guard let host, let installation = host.installation else { return }
    let probe = observation.localProbe
    let isResponding = probe.map { observation.condition(of: $0).isResponding } ?? false
    // A long check also looks for the cause of a recent start.
    let uptime = probe.flatMap(observation.uptime) ?? .infinity
    let mayKeepRestarting = observation.window != nil && uptime < Limits.recentStart
    guard !isResponding || observation.members.count == 1 || mayKeepRestarting else { return }
    let isStopped = !isResponding && probe?.mayRespondLater != true
    let deadline = ContinuousClock.now + Self.hostTimeout
    let run: HostInspection.Runner =
      host.runOverSSH ?? { words in
        await Self.inspect(until: deadline) {
          String(decoding: LogSource.output(of: words, until: deadline), as: UTF8.self)
        }
          ?? ""
      }
    observation.hostInspection = await cancelling(at: deadline) {
      await HostInspection(of: installation, isStopped: isStopped, run: run)
    }
  }
}
