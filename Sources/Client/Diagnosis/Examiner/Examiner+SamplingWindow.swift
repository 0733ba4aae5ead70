import EtcdAPI
import Keyspace

// Samples the cluster over a window of time, for `health`. It keeps to this schedule even if members hang:
//
//     0                                       duration                         twice the duration
//     | first observation | latency sampling  | last observation | data checks |
//                         | port checks |
extension Examiner {
  private static let defaultDialTimeout = Duration.seconds(2)
  private static let defaultCommandTimeout = Duration.seconds(5)
  /// A request must outlast the dial timeout, whose error distinguishes a frozen member from an unreachable one.
  private static let dialMargin = Duration.milliseconds(100)
  private static let requestTimeoutMax = Duration.seconds(3600)
  /// The fraction of the duration that one request may take.
  private static let requestTimeoutShare = 0.3
  /// The minimum time for the work that follows the window.
  private static let overtimeMin = Duration.seconds(5)
  /// Held back from the deadline, because the client needs half a second after a timeout to find its cause.
  private static let reserve = Duration.milliseconds(1500)
  /// How much of the reserve the port retries and the data checks may use.
  private static let portRetryTimeout = Duration.milliseconds(300)
  private static let dataCheckOvertime = Duration.milliseconds(900)
  /// How often the whole cluster is observed during a long window.
  private static let observationInterval = Duration.seconds(5)
  /// Makes the default window slightly longer than five seconds, so that it contains three heartbeats of each link.
  private static let windowStretch = 1.05
  private static let windowShiftMax = Duration.seconds(1)
  private static let ticksPerWindow = 20
  /// How long after the window to wait for an election to finish.
  private static let electionOvertime = Duration.seconds(2)

  /// Samples the cluster for a duration. Returns within twice that duration or five seconds after it, whichever is
  /// later. Timeouts above the defaults add to that.
  ///
  /// - Parameter report: called with each intermediate observation.
  package func sample(
    for duration: Duration, report: (Observation) -> Void = { _ in }
  ) async throws(CancellationError) -> Observation {
    let start = ContinuousClock.now
    let timeout = requestTimeout(for: duration)
    let deadline = start + duration + overtime(after: duration) - Self.reserve
    // The metrics are read twice, so the first pages get half of the time.
    let halfway = start + (deadline - start) / 2
    let first = await limited(to: timeout, until: deadline).awaitingSlowPages(until: halfway).observe(.preliminary)
    var observation = first
    let hasNoResponse = first.reached.isEmpty && first.probesWithMetrics.isEmpty
    if hasNoResponse, !first.probes.contains(where: \.seemsFrozen) {  // Give up, unless a frozen server may recover.
      add(await checkPorts(of: first, within: timeout), to: &observation)
      await inspectHost(in: &observation)
      return observation
    }

    await withChildTasks { children in
      // Start the checks that run alongside the sampling.
      var window = SamplingWindow(startingWith: first, duration: duration)
      let ports = children.start {
        await retryingSilent(checkPorts(of: first, within: timeout), until: start + duration)
      }
      let otherPorts = children.start {
        await retryingSilent(checkOtherPorts(of: first, within: min(timeout, duration)), until: start + duration)
      }
      let processes = children.start { await self.processes(in: first) }
      let servers = children.start { await surveyServers(around: first) }
      // Leave time for sampling even if the first observation was slow.
      let earliestEnd = ContinuousClock.now + min(duration / 2, Self.observationInterval)
      // Heartbeats are counted from the first metrics pages, so start the window after those pages have arrived.
      let windowStart = first.canCountHeartbeats ? min(.now, start + Self.windowShiftMax) : start
      let end = max(windowStart + duration * Self.windowStretch, earliestEnd)
      let tick = min(max(duration / Self.ticksPerWindow, .milliseconds(20)), .seconds(1))
      repeat {
        report(observation)
        let isLastRound = end - .now < Self.observationInterval * 2
        let roundEnd = isLastRound ? end : .now + Self.observationInterval
        window.responsiveEndpoints = []
        await sampleLatencies(of: observation, until: roundEnd, every: tick, into: &window)
        // Extend the timeout, so that a member that is merely slow isn't mistaken for one that hangs.
        let roundTimeout = max(timeout, window.slowestResponse * 2)
        let examiner = limited(to: roundTimeout, until: deadline).awaitingSlowPages(until: deadline)
        observation = await examiner.refresh(observation, responsiveEndpoints: window.responsiveEndpoints)
        window.recordLeaders(from: observation.reached.compactMap(\.status))
        window.recordLatencies(of: observation.probes)
        window.seconds = (.now - start) / .seconds(1)
        observation.window = window
        if Task.isCancelled { return }
      } while .now < end
      // An election in progress should not decide the verdict if there is time to wait for its result.
      while observation.mayBeSettling, .now < min(end + Self.electionOvertime, deadline - timeout) {
        try? await Task.sleep(for: Self.settlingPollInterval)
        let examiner = limited(to: timeout, until: deadline).awaitingSlowPages(until: deadline)
        observation = await examiner.refresh(observation, responsiveEndpoints: window.responsiveEndpoints)
        window.recordLeaders(from: observation.reached.compactMap(\.status))
      }

      // Collect the results of the parallel checks, and run the data checks.
      add(await retryingRefused(await ports.value(), within: Self.portRetryTimeout), to: &observation)
      if !window.isBrief { window.otherPorts = await otherPorts.value() }
      let knownProcesses = await processes.value()
      observation.processes = knownProcesses
      let warnings = children.start {
        await loggedWarnings(of: knownProcesses, until: deadline + Self.dataCheckOvertime)
      }
      window.omissions = uncheckedPorts(of: observation)
      observation = await cancelling(at: deadline + Self.dataCheckOvertime) { [observation, window] in
        await withDataChecks(observation, window)
      }
      observation.window?.loggedWarnings = await warnings.value()
      observation.servers = await servers.value()
      await inspectHost(in: &observation)
    }
    if Task.isCancelled { throw CancellationError() }
    return observation
  }

  private func requestTimeout(for duration: Duration) -> Duration {
    if let extendedTimeout { return extendedTimeout }
    let shortest = Self.defaultDialTimeout + Self.dialMargin
    return min(max(shortest, duration * Self.requestTimeoutShare), Self.defaultCommandTimeout)
  }

  /// The time allowed for the work that follows the window.
  private func overtime(after duration: Duration) -> Duration {
    let overtime = max(duration, Self.overtimeMin)
    guard let extendedTimeout else { return overtime }
    let consecutiveRequests = 3
    return max(overtime, extendedTimeout * consecutiveRequests)
  }

  /// The timeout for a request if the user asked for longer timeouts than the defaults.
  private var extendedTimeout: Duration? {
    // A single embedded node always responds eventually.
    if remote == nil, lab == nil { return Self.requestTimeoutMax }
    var timeouts: [Duration] = []
    if let command = CommandTimeout.current ?? remote?.commandTimeout, command > Self.defaultCommandTimeout {
      timeouts.append(command)
    }
    if let dial = remote?.dialTimeout, dial > Self.defaultDialTimeout { timeouts.append(dial + Self.dialMargin) }
    return timeouts.max().map { min($0, Self.requestTimeoutMax) }
  }
}

extension SamplingWindow {
  fileprivate init(startingWith observation: Observation, duration: Duration) {
    self.init(seconds: 0, isBrief: duration < .seconds(1))
    initialProbes = observation.probes.filter { observation.isFromExpectedMember($0) || $0.metrics != nil }
    initiallyDown = Set(observation.probes(.down).filter { !$0.seemsFrozen }.compactMap(\.member?.id))
    recordLeaders(from: observation.reached.compactMap(\.status))
  }
}
