import EtcdAPI
import Keyspace

// A study keeps to its time, whatever the members do.
//
//     0                                  duration                          twice that
//     | first look | timing of calls     | last look | checks of the data  |
//                  | ports |
extension Examiner {
  /// Just over the usual dial timeout, whose error tells a frozen member from one that can't be reached.
  private static let patience = Duration.milliseconds(2100)
  /// After a timeout, the client takes half a second to find its cause.
  private static let reserve = Duration.milliseconds(1500)
  /// A long study looks at the whole cluster this often.
  private static let interval = Duration.seconds(5)

  /// Watches the cluster for a time. Ends within twice that time or five seconds after it, whichever is later; timeouts
  /// above the usual add to that.
  ///
  /// - Parameter report: called with what has been seen so far.
  package func study(
    for duration: Duration, report: (Observation) -> Void = { _ in }
  ) async throws(CancellationError) -> Observation {
    let start = ContinuousClock.now
    let patience = chosenPatience ?? min(max(Self.patience, duration * 0.3), .seconds(5))
    let deadline = start + duration + max(duration, .seconds(5), (chosenPatience ?? .zero) * 3) - Self.reserve
    var seen = await limited(to: patience, until: deadline).look(.first)
    if seen.reached.isEmpty, seen.measured.isEmpty, !seen.probes.contains(where: \.mayAnswerLater) {
      add(await ports(of: seen, within: patience), to: &seen)
      return seen
    }
    var study = SamplingWindow(
      seconds: 0, isBrief: duration < .seconds(1),
      start: seen.probes.filter { seen.isOwnAnswer($0) || $0.metrics != nil })
    study.refusedAtFirst = Set(seen.probes(.down).filter { !$0.mayAnswerLater }.compactMap(\.member?.id))
    study.note(seen.reached.compactMap(\.status))
    let first = seen
    async let shown = ports(of: first, within: patience)
    // A little more than five seconds hold three heartbeats of each link for certain.
    let end = max(start + duration * 1.05, .now + min(duration / 2, Self.interval))
    let tick = min(max(duration / 20, .milliseconds(20)), .seconds(1))
    repeat {
      report(seen)
      let pause = end - .now < Self.interval * 2 ? end : .now + Self.interval
      study.answering = []
      await watch(seen, until: pause, every: tick, into: &study)
      // A member that is only slow must not be taken for one that hangs.
      seen = await limited(to: max(patience, study.longestAnswer * 2), until: deadline)
        .look(again: seen, answering: study.answering)
      study.note(seen.reached.compactMap(\.status))
      study.noteTimes(of: seen.probes)
      study.seconds = (.now - start) / .seconds(1)
      seen.study = study
      if Task.isCancelled { throw CancellationError() }
    } while .now < end
    // An election is no reason for a verdict, if there is time to see its end.
    while seen.mayBeSettling, .now < min(end + .seconds(2), deadline - patience) {
      try? await Task.sleep(for: .milliseconds(300))
      seen = await limited(to: patience, until: deadline).look(again: seen, answering: study.answering)
      study.note(seen.reached.compactMap(\.status))
    }
    add(await retryingRefused(await shown, within: Self.reserve / 5), to: &seen)
    study.omissions = uncheckedPorts(of: seen)
    seen = await cancelling(at: deadline + Self.reserve * 0.6) { [seen, study] in await withCostlyChecks(seen, study) }
    if Task.isCancelled { throw CancellationError() }
    return seen
  }

  /// The time for a call, if the user has asked for longer timeouts than the usual ones.
  private var chosenPatience: Duration? {
    // A single node in this process always answers in the end.
    if remote == nil, lab == nil { return .seconds(3600) }
    let (command, dial) = (CommandTimeout.current ?? remote?.commandTimeout ?? .zero, remote?.dialTimeout ?? .zero)
    let longer = [command > .seconds(5) ? command : nil, dial > .seconds(2) ? dial + .milliseconds(100) : nil]
    return longer.compactMap(\.self).max().map { min($0, .seconds(3600)) }
  }
}
