import EtcdAPI

extension Rules {
  /// The notable releases of one minor version.
  private struct Series {
    /// The oldest release that etcd recommends for production.
    var oldestRecommended: Release
    /// The last release that fixed incorrect data or responses.
    var lastDataFix: Release
    /// The newest release that etch knows of.
    var newest: Release
  }

  private static let knownSeries = [
    Series(oldestRecommended: Release("3.4.22"), lastDataFix: Release("3.4.22"), newest: Release("3.4.44")),
    Series(oldestRecommended: Release("3.5.6"), lastDataFix: Release("3.5.28"), newest: Release("3.5.33")),
    Series(oldestRecommended: Release("3.6.0"), lastDataFix: Release("3.6.9"), newest: Release("3.6.14")),
  ]

  static func faultyReleases(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    observation.etcdReleases.compactMap { release, probes in
      // A release that is older than every known series is judged by the oldest series.
      let series = knownSeries.first { release.minor == $0.newest.minor || release < $0.oldestRecommended }
      guard let series, release < series.lastDataFix else { return nil }
      var severity = Finding.Severity.note
      var risk = "which has rare bugs that can cause incorrect data or responses"
      if release < series.oldestRecommended {
        severity = .warning
        risk = "in which a crash can lose writes or leave members with different data"
      }
      return Finding(
        .faultyRelease, severity, of: probes.only, "\(running(release.description, probes)), \(risk)",
        remedy: "upgrade to \(series.newest) or later; use `member restart` for the rolling restart")
    }
  }

  static func mixedReleases(_ observation: Observation, _: SamplingWindow) -> [Finding] {
    let releases = observation.etcdReleases
    guard let newest = releases.last?.release else { return [] }
    if let downgrade = observation.reached.compactMap(\.status?.downgradeInfo).first(where: \.enabled) {
      return unfinishedDowngrade(to: Release(downgrade.targetVersion), observation)
    }
    var findings = releases.dropLast().map { release, probes in
      Finding(
        .mixedVersions, .warning, of: probes.only,
        "\(running(release.description, probes)), but the newest version in the cluster is \(newest)",
        remedy: "upgrade all members to the same version; use `member restart` for the rolling restart")
    }
    let etchMembers = observation.reached.filter(\.isEtch)
    // Without its metrics, a member that reports etch's version may run either program.
    func surelyRunsEtcd(_ probe: Probe) -> Bool { probe.metrics != nil || probe.version != EtcdRelease.version }
    let etcd = releases.last { $0.probes.contains(where: surelyRunsEtcd) }
    if let etcd, !etchMembers.isEmpty {
      let text = "\(running("etch", etchMembers)), while other members run etcd \(etcd.release)"
      findings.append(Finding(.mixedVersions, .note, of: etchMembers.only, text))
    }
    return findings
  }

  private static func unfinishedDowngrade(to target: Release, _ observation: Observation) -> [Finding] {
    let downgrade = "a downgrade to \(target.minor) is enabled"
    let etchMembers = observation.reached.filter(\.isEtch)
    if !etchMembers.isEmpty {
      return [
        Finding(
          .mixedVersions, .warning, of: etchMembers.only,
          "\(downgrade), but \(running("etch", etchMembers)), which does not support downgrades",
          remedy: """
            cancel the downgrade with `downgrade cancel`, or migrate every member from etch to etcd before you continue
            """)
      ]
    }
    return observation.etcdReleases.filter { $0.release.minor != target.minor }.map { release, probes in
      Finding(
        .mixedVersions, .warning, of: probes.only, "\(downgrade), but \(running(release.description, probes))",
        remedy: """
          finish the downgrade by restarting the remaining members on \(target.minor) (see `member restart`), or \
          cancel it with `downgrade cancel`
          """)
    }
  }

  private static func running(_ program: String, _ probes: [Probe]) -> String {
    let verb = probes.count == 1 ? "runs" : "run"
    return "\(proseList(probes.map(\.name))) \(verb) \(program)"
  }
}

extension Observation {
  /// The members that run etcd, grouped by release, oldest first.
  fileprivate var etcdReleases: [(release: Release, probes: [Probe])] {
    let groups = Dictionary(grouping: reached.filter { !$0.isEtch }) { Release($0.version ?? "") }
    return groups.filter(\.key.isComplete).sorted { $0.key < $1.key }.map { (release: $0.key, probes: $0.value) }
  }
}
