// Rules on the programs that the members run.
extension Rules {
  private struct Series {
    /// The oldest that etcd recommends for production.
    var sound: Release
    /// The last to mend wrong data or wrong answers.
    var mended: Release
    /// The newest that etch knows.
    var newest: Release
  }

  private static let series = [
    ("3.4.22", "3.4.22", "3.4.44"), ("3.5.6", "3.5.28", "3.5.33"), ("3.6.0", "3.6.9", "3.6.14"),
  ]
  .map { Series(sound: Release($0), mended: Release($1), newest: Release($2)) }

  static func faultyReleases(_ seen: Observation, _: SamplingWindow) -> [Finding] {
    seen.etcdReleases.compactMap { release, probes in
      guard let series = series.first(where: { release.minor == $0.sound.minor || release < $0.sound }),
        release < series.mended
      else { return nil }
      let isUnsound = release < series.sound
      let faults =
        isUnsound
        ? "in which a crash can lose writes or leave members with different data"
        : "which lacks corrections of rare faults in the data or the answers"
      return Finding(
        .faultyRelease, isUnsound ? .warning : .note, of: probes.count == 1 ? probes[0].name : nil,
        "\(running(release.description, probes)), \(faults)",
        remedy: "upgrade to \(series.newest) or later, with `member restart`")
    }
  }

  static func mixedReleases(_ seen: Observation, _: SamplingWindow) -> [Finding] {
    let (releases, ours) = (seen.etcdReleases, seen.reached.filter(\.isEtch))
    guard let newest = releases.last?.release else { return [] }
    func finding(_ severity: Finding.Severity, _ probes: [Probe], _ text: String, _ remedy: String?) -> Finding {
      Finding(.mixedVersions, severity, of: probes.count == 1 ? probes[0].name : nil, text, remedy: remedy)
    }
    if let target = seen.reached.compactMap(\.status?.downgradeInfo).first(where: \.enabled).map({
      Release($0.targetVersion)
    }) {
      if !ours.isEmpty {
        let text = "a downgrade to \(target.minor) is enabled, but \(running("etch", ours)), which takes no part in one"
        return [finding(.warning, ours, text, "`downgrade cancel`, or move every member to etcd first")]
      }
      return releases.filter { $0.release.minor != target.minor }.map { release, probes in
        finding(
          .warning, probes, "a downgrade to \(target.minor) is enabled, and \(running(release.description, probes))",
          "finish it with `member restart`, or end it with `downgrade cancel`")
      }
    }
    let older = releases.dropLast().map { release, probes in
      finding(
        .warning, probes, "\(running(release.description, probes)), beside \(newest)",
        "bring all members to one release, with `member restart`")
    }
    return older + (ours.isEmpty ? [] : [finding(.note, ours, "\(running("etch", ours)), beside etcd \(newest)", nil)])
  }

  private static func running(_ program: String, _ probes: [Probe]) -> String {
    "\(list(probes.map(\.name))) \(probes.count == 1 ? "runs" : "run") \(program)"
  }
}

extension Observation {
  /// The members that run etcd, by release, the oldest first.
  fileprivate var etcdReleases: [(release: Release, probes: [Probe])] {
    Dictionary(grouping: reached.filter { !$0.isEtch }) { Release($0.version ?? "") }
      .filter(\.key.isComplete).sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
