// Rules about the members' command lines. Their findings are only notes: a flag may be intended, or may have been
// removed from the configuration since the member started.
extension Rules {
  private static let risks = [
    (
      name: "force-new-cluster", effect: "removes all other members each time it starts",
      remedy: "make sure that the flag is no longer in the configuration before the next restart"
    ),
    (
      name: "unsafe-no-fsync", effect: "can lose or corrupt data if the machine crashes",
      remedy: "remove the flag, unless the data is disposable"
    ),
  ]

  private static let electionEffect = "different timeouts can cause needless elections"
  private static let requestEffect = "a request that one member accepts can fail on another"
  private static let sharedFlags = [
    (name: "heartbeat-interval", defaultValue: 100 as Int64, effect: electionEffect),
    (name: "election-timeout", defaultValue: 1000, effect: electionEffect),
    (name: "max-request-bytes", defaultValue: 1_572_864, effect: requestEffect),
    (name: "max-txn-ops", defaultValue: 128, effect: requestEffect),
  ]

  static func riskyFlags(_ observation: Observation) -> [Finding] {
    risks.compactMap { flag in
      let names = observation.knownFlags.filter { $0.flags.isEnabled(flag.name) }.map(\.probe.name)
      if names.isEmpty { return nil }
      let verb = names.count == 1 ? "was" : "were"
      return Finding(
        .riskyFlag, .note, of: names.only,
        "\(proseList(names)) \(verb) started with --\(flag.name); with this flag, a member \(flag.effect)",
        remedy: flag.remedy)
    }
  }

  static func differingFlags(_ observation: Observation) -> [Finding] {
    let members = observation.knownFlags
    return sharedFlags.compactMap { flag in
      guard Set(members.map { $0.flags.number(flag.name) ?? flag.defaultValue }).count > 1 else { return nil }
      let values = members.map { "\($0.flags.number(flag.name)?.description ?? "not given") on \($0.probe.name)" }
      return Finding(
        .flagsDiffer, .note, "the members' command lines differ: --\(flag.name) is \(proseList(values))",
        remedy: "use the same value on all members, because \(flag.effect)")
    }
  }

  /// Reports members that may have reached their per-connection stream limit. The metrics show only the total.
  static func streamLimits(_ observation: Observation) -> [Finding] {
    observation.knownFlags.compactMap { probe, flags in
      guard let limit = flags.number("max-concurrent-streams"), limit > 0, let metrics = probe.metrics else {
        return nil
      }
      let open = metrics.sum(.requestsStarted) - metrics.sum(.requests)
      guard open >= Double(limit) else { return nil }
      return Finding(
        .streamLimit, .note, of: probe,
        "\(probe.name) has \(whole(open)) open gRPC streams, and allows only \(limit) per connection",
        .init(open, limit: Double(limit), "streams"),
        remedy: """
          if one client's requests hang, its watches may be using all of its streams. Raise --max-concurrent-streams, \
          or make the client share one stream among its watches
          """)
    }
  }
}

extension Observation {
  fileprivate var knownFlags: [(probe: Probe, flags: MemberFlags)] {
    reached.compactMap { probe in process(of: probe)?.flags.map { (probe, $0) } }
  }
}
