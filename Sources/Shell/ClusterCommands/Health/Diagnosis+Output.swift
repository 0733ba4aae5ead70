import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellOutput

enum MetricsURLs {
  static let flag = Flag.text(
    "metrics-urls", "where members serve their metrics, if not at their client URLs; separated by commas")
}

extension Invocation {
  /// For commands that have ``MetricsURLs/flag``.
  var examiner: Examiner { examiner(through: etcd) }

  /// Reads ``MetricsURLs/flag`` if the command has it.
  func examiner(through etcd: any Etcd) -> Examiner {
    session.examiner(through: etcd, metricsURLs: flags[MetricsURLs.flag].split(separator: ",").map(String.init))
  }
}

extension Diagnosis {
  /// Prints the members, how many of them may fail, and the verdict.
  func show(for invocation: Invocation) throws {
    let (members, console) = (members(isForProgram: false), invocation.console)
    try invocation.show(invocation.audience == .person ? members.forPerson : members.forPipe)
    console.writeLine("")
    if invocation.audience == .person, let waits = waitsText { console.writeLine(waits) }
    if let spare = spareText, observation.members.count > 1 { console.writeLine(console.fitted(spare)) }
    console.writeLine(console.fitted(text(withEndpoints: invocation.audience != .person)))
  }

  /// `a read takes 1 to 2 ms, and a write 4 ms`; nil if they weren't timed.
  private var waitsText: String? {
    func text(_ times: KeyPath<Waits, Waits.Times>) -> String? {
      let all = observation.serving.compactMap { observation.waits(at: $0)?[keyPath: times].typical }
      guard let least = all.min(), let most = all.max() else { return nil }
      let (from, to) = (Int((least * 1000).rounded(.up)), Int((most * 1000).rounded(.up)))
      return from == to ? "\(to) ms" : "\(from) to \(to) ms"
    }
    return text(\.read).map { "a read takes \($0)" + (text(\.write).map { ", and a write \($0)" } ?? "") }
  }

  /// One row for each endpoint, and for each member that none names.
  ///
  /// - Parameter isForProgram: adds the state, and keeps `leader` to true and false.
  func members(isForProgram: Bool) -> Records {
    let names = [
      "endpoint", "leader", "term", "index", "lag", "size", "quota", "alarms", "version", "name", "revision", "in use",
    ]
    let rows = observation.probes.map { probe in
      var row = row(of: probe)
      guard isForProgram else { return row }
      if case .text = row[1] { row[1] = observation.condition(of: probe) == .serving ? .flag(false) : .nothing }
      let waits = observation.waits(at: probe)
      let times = [waits?.read.typical, waits?.write.typical].map {
        $0.map { Records.Field.decimal($0 * 1000) } ?? .nothing
      }
      return row + [
        .text(observation.condition(of: probe).rawValue), probe.member == nil ? .nothing : .flag(probe.isLearner),
      ] + times
    }
    return Records(names + (isForProgram ? ["state", "learner", "read ms", "write ms"] : []), rows: rows)
  }

  private func row(of probe: Probe) -> [Records.Field] {
    let seen = observation
    let name = probe.member.map { Records.Field.text($0.title) } ?? .nothing
    if let absence = seen.condition(of: probe).absence {
      return [.text(probe.endpoint), .text(absence)] + Array(repeating: .nothing, count: 7) + [
        name, .nothing, .nothing,
      ]
    }
    let isSuspect = seen.suspects.isEmpty || seen.suspects.contains { $0 == probe.member }
    let alarms =
      (seen.isRaised(.nospace) ? ["NOSPACE"] : []) + (seen.isRaised(.corrupt) && isSuspect ? ["CORRUPT"] : [])
    func size(_ bytes: Int64?) -> Records.Field { bytes.map { .size($0) } ?? .nothing }
    return [
      .text(probe.endpoint), probe.isLearner ? .text("learner") : seen.isLeading(probe).map { .flag($0) } ?? .nothing,
      .number(probe.term), .number(probe.status?.raftIndex), .number(seen.lag(of: probe)), size(probe.size),
      size(probe.quota), alarms.isEmpty ? .nothing : .text(alarms.joined(separator: " ")),
      probe.version.map { .text($0) } ?? .nothing, name, probe.revision.map { .count($0) } ?? .nothing,
      size(probe.sizeInUse),
    ]
  }
}

extension Observation.Condition {
  /// The text that a table shows in place of a member's figures; nil if it has some.
  var absence: String? {
    switch self {
    case .serving, .leaderless, .stalled: nil
    case .down, .unknown, .unstarted: "no answer"
    case .unreachable: "not reached"
    case .refusing: "refused"
    case .foreign: "foreign"
    }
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
          .text(finding.code.rawValue), .text(finding.severity.rawValue), text(finding.member), .text(finding.text),
          measure.map { .decimal($0.figure) } ?? .nothing, measure.map { .decimal($0.limit) } ?? .nothing,
          text(measure?.unit), text(finding.remedy), .texts(finding.commands),
        ]
      })
  }

  init(_ omissions: [Omission]) {
    self.init(
      ["check", "member", "reason"],
      rows: omissions.map { [.text($0.check.rawValue), $0.member.map { .text($0) } ?? .nothing, .text($0.reason)] })
  }

  /// The table of members up to the version: scripts count on its columns.
  fileprivate var forPipe: Records {
    let end = names.firstIndex(of: "name")!
    return Records(Array(names[..<end]), rows: rows.map { Array($0[..<end]) })
  }

  /// The table of members for 80 columns: the name first, and the endpoint without its scheme.
  fileprivate var forPerson: Records {
    let name = names.firstIndex(of: "name")!
    let rows = rows.map { row in
      guard case .text(let endpoint) = row[0], endpoint.hasPrefix("http") else {
        return [row[name] == row[0] ? .nothing : row[name]] + row[..<name]
      }
      return [row[name], .text(String(ClusterIdentity.address(endpoint)))] + row[1..<name]
    }
    return Records(["name"] + names[..<name], rows: rows)
  }
}
