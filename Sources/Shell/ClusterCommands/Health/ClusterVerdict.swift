import ShellCore
import EtcdAPI
import ShellOutput

/// Turns a report on all members into a verdict with reasons and remedies.
///
///     cluster is degraded
///       node-c does not answer at http://10.0.0.3:2379: connection refused: no server is listening there
///         remedy: start etcd there, …
struct ClusterVerdict: Equatable {
  enum Health: String, Comparable {
    case healthy, degraded, unhealthy

    static func < (one: Health, other: Health) -> Bool { one.rank < other.rank }
    private var rank: Int { self == .healthy ? 0 : self == .degraded ? 1 : 2 }
  }

  struct Finding: Equatable {
    var health: Health
    var text: String
    var remedy: String?
  }

  /// The most serious finding first.
  private(set) var findings: [Finding] = []

  var health: Health { findings.first?.health ?? .healthy }

  /// A member that is further behind than this is more than briefly late.
  private static let lagAllowed: UInt64 = 5000
  /// From this size on, a file with more free than used space is worth defragmenting.
  private static let sparseSize: Int64 = 100 << 20

  init(_ report: ClusterReport) {
    judgeLeader(report)
    judgeAlarms(report)
    for entry in report.entries { judge(entry, report) }
    // `sorted` isn't stable, so the offset keeps equal findings in order.
    findings = findings.enumerated().sorted { ($1.element.health, $0.offset) < ($0.element.health, $1.offset) }
      .map(\.element)
  }

  private mutating func find(_ health: Health, _ text: String, remedy: String? = nil) {
    findings.append(Finding(health: health, text: text, remedy: remedy))
  }

  private mutating func judgeLeader(_ report: ClusterReport) {
    if let quorum = report.quorum, !quorum.isReached {
      return find(
        .unhealthy, "there is no quorum, so nothing can be written: \(quorum)", remedy: "see `lab status`")
    }
    let answers = report.entries.compactMap(\.status)
    guard !answers.isEmpty, !answers.contains(where: { $0.leader != 0 }) else { return }
    let voters = report.voters ?? .init(count: 0, up: 0)
    find(
      .unhealthy, "there is no leader, so nothing can be written",
      remedy: voters.up < voters.quorum
        ? "start \(voters.quorum - voters.up) more: \(voters.shortage)"
        : "see whether the members reach each other at their peer addresses; an election takes a few seconds")
  }

  private mutating func judgeAlarms(_ report: ClusterReport) {
    let errors = report.entries.flatMap { $0.status?.errors ?? [] }
    if errors.contains(where: { $0.contains("NOSPACE") }) {
      find(.unhealthy, "a database is full (alarm NOSPACE), so nothing can be written", remedy: "fix nospace")
    }
    if errors.contains(where: { $0.contains("CORRUPT") }) {
      let names = report.suspects.map(\.name).joined(separator: ", ")
      find(
        .unhealthy, "the members' data differ (alarm CORRUPT\(names.isEmpty ? "" : " for \(names)"))",
        remedy: Remedy.differingData(at: report.entries.compactMap(\.status?.header.revision).min()))
    }
  }

  private mutating func judge(_ entry: ClusterReport.Entry, _ report: ClusterReport) {
    let status: StatusResponse
    do throws(EtcdError) {
      status = try entry.answer.get()
    } catch {
      if entry.member == nil, !report.members.isEmpty {
        // A member that was removed must not be started again.
        let isComplete = report.members.allSatisfy { member in
          report.entries.contains { $0.member?.id == member.id && $0.status != nil }
        }
        return find(
          isComplete ? .healthy : .degraded, "\(entry.endpoint) does not answer, and is no member's address",
          remedy: "if its member was removed, leave it out of the endpoints")
      }
      let isAlone = report.entries.count == 1
      let place = entry.name == entry.endpoint ? entry.name : "\(entry.name) at \(entry.endpoint)"
      return find(
        isAlone ? .unhealthy : .degraded, "\(place) does not answer: \(error.cause ?? error.message)",
        remedy: error.remedy)
    }
    let newest = report.entries.compactMap(\.status?.raftIndex).max() ?? 0
    if newest > status.raftAppliedIndex, newest - status.raftAppliedIndex > Self.lagAllowed {
      find(
        .degraded, "\(entry.name) is \(newest - status.raftAppliedIndex) entries behind",
        remedy: "see its disk and its network; it may be restoring a snapshot")
    }
    if let quota = entry.quota, status.dbSize > quota / 10 * 8,
      !status.errors.contains(where: { $0.contains("NOSPACE") })
    {
      let percent = status.dbSize * 100 / quota
      find(
        .healthy, "the database of \(entry.name) has reached \(percent)% of its quota",
        remedy: "`compaction REVISION`, which deletes the history before it, and `defrag` make room; "
          + "--quota-backend-bytes allows more")
    }
    if status.dbSize > Self.sparseSize, status.dbSizeInUse > 0, status.dbSizeInUse < status.dbSize / 2 {
      let free = sizeText(status.dbSize - status.dbSizeInUse)
      find(
        .healthy, "\(free) of the database of \(entry.name) are free",
        remedy: "`defrag` gives them back to the disk; etcd serves no clients meanwhile")
    }
  }

  var text: String {
    findings.reduce("cluster is \(health.rawValue)") { text, finding in
      text + "\n  \(finding.text)" + (finding.remedy.map { "\n    remedy: \($0)" } ?? "")
    }
  }
}
