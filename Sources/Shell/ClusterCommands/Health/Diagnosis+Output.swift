import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellOutput

enum MetricsURLs {
  static let flag = Flag.text(
    "metrics-urls", "comma-separated metrics URLs of the members, if different from their client URLs")
}

extension Invocation {
  /// An examiner that probes the cluster through this command's client.
  var examiner: Examiner { examiner(through: etcd) }

  /// Creates an examiner that probes the cluster through `etcd`, and uses `--metrics-urls` if the command has it.
  func examiner(through etcd: any Etcd) -> Examiner {
    let metricsURLs = flags[MetricsURLs.flag].split(separator: ",").map(String.init)
    var examiner = session.examiner(through: etcd, metricsURLs: metricsURLs)
    if personReadsResults || showsTypedTables, format == .simple { examiner.addedNames = session.addedMembers }
    return examiner
  }
}

extension Diagnosis {
  /// Prints the members, the number of failures that the cluster can tolerate, and the verdict.
  func show(for invocation: Invocation, withCertificates: Bool = false) throws {
    let console = invocation.console
    let showsNames = invocation.personReadsResults || invocation.showsTypedTables
    try invocation.show(showsNames ? membersForPerson : members(Self.textColumns, isForProgram: false))
    console.writeLine("")
    if invocation.personReadsResults {
      // Certificate dates are omitted for an unhealthy cluster, to leave room for the findings.
      let expiries = withCertificates && verdict == .healthy ? certificateExpiryLines : []
      var lines = expiries.isEmpty ? [] : ["certificates expire on:"] + expiries
      if let latencyText { lines.append(latencyText) }
      for line in lines { console.writeLine(console.fitted(line)) }
    }
    // Show the fault tolerance of a single member only if other machines can reach it, or if a person is checking a
    // server that is not embedded.
    let personChecksServer = invocation.personReadsResults && !invocation.session.node.isEmbedded
    let showsTolerance = observation.members.count > 1 || observation.isLoneMemberOnNetwork || personChecksServer
    if let tolerance = faultToleranceText, showsTolerance {
      invocation.writeLine(tolerance, style: faultTolerance == 0 ? TerminalStyle.warning : "")
    }
    if let scopeText { console.writeLine(console.fitted(scopeText)) }
    let report = text(withEndpoints: !showsNames, formatter: invocation.session.formatted)
    let verdictAndDetails = report.split(separator: "\n", maxSplits: 1).map(String.init)
    invocation.writeLine(verdictAndDetails[0], style: verdictStyle)
    if verdictAndDetails.count > 1 { console.writeLine(console.fitted(verdictAndDetails[1])) }
  }

  private var verdictStyle: String {
    switch severity {
    case .note: TerminalStyle.good
    case .warning, .unknown: TerminalStyle.warning
    case .degraded, .unhealthy: TerminalStyle.bad
    }
  }

  /// A sentence such as `reads take 1 to 2 ms and writes take 4 ms; the slowest took 9 ms`; nil if no read was timed.
  private var latencyText: String? {
    func text(_ times: KeyPath<RequestLatencies, RequestLatencies.Samples>) -> String? {
      let all = observation.serving.compactMap { observation.latencies(at: $0)?[keyPath: times].typical }
      guard let least = all.min(), let most = all.max() else { return nil }
      let from = Int((least * 1000).rounded(.up))
      let to = Int((most * 1000).rounded(.up))
      return from == to ? "\(to) ms" : "\(from) to \(to) ms"
    }
    guard let read = text(\.read) else { return nil }
    var sentence = "reads take \(read)"
    if let write = text(\.write) { sentence += " and writes take \(write)" }
    if let longest = observation.serving.compactMap(observation.longestWait(at:)).max() {
      sentence += "; the slowest took \(Int((longest * 1000).rounded(.up))) ms"
    }
    return sentence
  }

  /// The table of members, with one row for each endpoint and for each member that has no endpoint.
  ///
  /// - Parameter isForProgram: adds the state and the latencies, and allows only Boolean values in `leader`.
  func members(isForProgram: Bool) -> Records {
    var columns = Self.textColumns + ["revision", "in use"]
    if isForProgram { columns += ["state", "learner", "read ms", "write ms"] }
    return members(columns, isForProgram: isForProgram)
  }

  private static let textColumns = [
    "endpoint", "leader", "term", "index", "lag", "size", "quota", "alarms", "version", "name",
  ]

  private func members(_ columns: [String], isForProgram: Bool) -> Records {
    let rows = observation.shownProbes.map { probe in
      let fields = fields(of: probe, isForProgram: isForProgram)
      return columns.map { fields[$0, default: .nothing] }
    }
    return Records(columns, rows: rows)
  }

  /// The table of members for a terminal: the name first, and the endpoint without its scheme.
  private var membersForPerson: Records {
    let columns = ["name", "endpoint", "leader", "term", "index", "lag", "size", "quota", "alarms", "version"]
    let rows = observation.shownProbes.map { probe in
      var fields = fields(of: probe, isForProgram: false)
      if let name = probe.member.flatMap(observation.knownName) { fields["name"] = .text(name) }
      let condition = observation.condition(of: probe)
      if condition != .serving { fields["leader"] = condition.leaderField(isLeader: observation.isLeading(probe)) }
      // Hide an endpoint that repeats the name (an embedded node) or is only a peer URL (an unstarted member).
      if fields["name"] == fields["endpoint"] || condition == .unstarted {
        fields["endpoint"] = nil
      } else if probe.endpoint.hasPrefix("http") {
        fields["endpoint"] = .text(String(ClusterIdentity.address(probe.endpoint)))
      }
      return columns.map { fields[$0, default: .nothing] }
    }
    let areAllNamed = observation.shownProbes.allSatisfy { $0.member != nil }
    let layout = TableLayout(
      [
        "name": .memberName, "endpoint": .address(areAllNamed ? .normal : .essential), "leader": .essential,
        "term": .low, "index": .low, "lag": .high, "size": .high, "quota": .high, "alarms": .essential,
      ], sortedBy: "name", remedy: "use `status -w yaml`")
    return Records(columns, rows: rows).laidOut(layout)
  }

  /// The values that are known for a member, by column name.
  private func fields(of probe: Probe, isForProgram: Bool) -> [String: Records.Field] {
    let condition = observation.condition(of: probe)
    let latencies = observation.latencies(at: probe)
    var fields: [String: Records.Field] = [:]
    fields["endpoint"] = .text(probe.endpoint)
    fields["leader"] = leaderField(of: probe, isForProgram: isForProgram)
    fields["state"] = .text(condition.rawValue)
    fields["read ms"] = latencies?.read.typical.map { .decimal($0 * 1000) }
    fields["write ms"] = latencies?.write.typical.map { .decimal($0 * 1000) }
    if let member = probe.member {
      fields["name"] = .text(member.title)
      fields["learner"] = .flag(probe.isLearner)
    }
    if condition.statusPlaceholder != nil { return fields }

    fields["term"] = .number(probe.term)
    fields["index"] = .number(probe.status?.raftIndex)
    fields["lag"] = .number(observation.lag(of: probe))
    fields["size"] = probe.size.map { .size($0) }
    fields["quota"] = probe.quota.map { .size($0) }
    fields["alarms"] = alarmsField(of: probe)
    fields["version"] = probe.version.map { .text($0) }
    fields["revision"] = probe.revision.map { .count($0) }
    fields["in use"] = probe.sizeInUse.map { .size($0) }
    return fields
  }

  private func leaderField(of probe: Probe, isForProgram: Bool) -> Records.Field {
    let condition = observation.condition(of: probe)
    if let statusPlaceholder = condition.statusPlaceholder { return isForProgram ? .nothing : .text(statusPlaceholder) }
    if probe.isLearner {
      guard isForProgram else { return .text("learner") }
      return condition == .serving ? .flag(false) : .nothing
    }
    return observation.isLeading(probe).map { .flag($0) } ?? .nothing
  }

  private func alarmsField(of probe: Probe) -> Records.Field {
    // Show CORRUPT only for the corrupt members, or in every row if it is unknown which members are corrupt.
    let mayBeCorrupt = observation.corruptMembers.isEmpty || observation.corruptMembers.contains { $0 == probe.member }
    var alarms: [String] = []
    if observation.isRaised(.nospace) { alarms.append("NOSPACE") }
    if observation.isRaised(.corrupt), mayBeCorrupt { alarms.append("CORRUPT") }
    return alarms.isEmpty ? .nothing : .problem(alarms.joined(separator: " "))
  }
}

extension Records {
  init(_ findings: [Finding]) {
    func text(_ text: String?) -> Field { text.map { .text($0) } ?? .nothing }
    self.init(
      ["code", "severity", "member", "text", "figure", "limit", "unit", "remedy", "commands"],
      rows: findings.map { finding in
        let measure = finding.measure
        return [
          .text(finding.code.rawValue), .text(finding.severity.rawValue), text(finding.member),
          .text(([finding.text] + finding.evidence).joined(separator: "; ")),
          measure.map { .decimal($0.figure) } ?? .nothing, measure.map { .decimal($0.limit) } ?? .nothing,
          text(measure?.unit), text(finding.remedy), .texts(finding.commands.map(\.textWithEndpoints)),
        ]
      })
  }

  init(_ omissions: [Omission]) {
    self.init(
      ["check", "member", "reason"],
      rows: omissions.map { [.text($0.check.rawValue), $0.member.map { .text($0) } ?? .nothing, .text($0.reason)] })
  }
}
