import EtcdAPI

/// The members to defragment, and the warnings to show beforehand.
package struct DefragmentationPlan: Sendable {
  /// The first release of each series that can safely receive a snapshot during defragmentation.
  private static let snapshotBugFixes = ["3.4.38", "3.5.23", "3.6.5"].map(Release.init)
  /// The first release of each series that survives a failed defragmentation.
  private static let panicFixes = ["3.4.35", "3.5.17"].map(Release.init)
  /// A few writes can grow a database by this many bytes.
  private static let negligibleSize: Int64 = 1 << 20

  /// The members to defragment, in order, with the leader last.
  package let members: [Member]
  /// Members with a small file and few free pages, as after an interrupted run. The caller confirms this by comparing
  /// their size with that of a freshly defragmented member, because etcd's count of free pages can be out of date.
  package let probablyDefragmented: [Member]
  /// Members that can't be defragmented, apart from those that have never started and so have no name.
  package let skippedMembers: [Member]
  package let warnings: [String]

  package init(_ observation: Observation) {
    let largest = observation.serving.compactMap(\.size).max() ?? 0
    let compact = observation.serving.filter { probe in
      guard let size = probe.size, let used = probe.sizeInUse else { return false }
      let hasFewFreePages = Self.isRoughlyAsSmall(size, as: used)
      let isWellBelowLargest = !Self.isRoughlyAsSmall(largest, as: size)
      return hasFewFreePages && isWellBelowLargest
    }.compactMap(\.member)
    let serving = observation.serving.compactMap(\.member)
    members = observation.inRollingOrder(serving.filter { !compact.contains($0) })
    probablyDefragmented = compact
    skippedMembers = observation.members.filter { !$0.name.isEmpty && !serving.contains($0) }
    let skipWarnings = skippedMembers.map { "\($0.title) will be skipped: \(Self.reasonForSkipping($0, observation))" }
    warnings = skipWarnings + Self.snapshotBugWarnings(observation.serving)
  }

  /// True if `size` exceeds `other` by no more than a tenth, or by a negligible amount.
  package static func isRoughlyAsSmall(_ size: Int64, as other: Int64) -> Bool {
    size - other <= max(other / 10, negligibleSize)
  }

  private static func reasonForSkipping(_ member: Member, _ observation: Observation) -> String {
    if member.isLearner { return "etcd cannot defragment a learner" }
    switch observation.condition(of: member) {
    case .unreachable, .unknown: return "it cannot be reached from this machine; pass its address with --endpoints"
    default: return "it \(observation.state(of: member))"
    }
  }

  private static func snapshotBugWarnings(_ probes: [Probe]) -> [String] {
    Set(probes.compactMap(\.version)).sorted().compactMap { version in
      guard let fix = missingFix(in: version, among: snapshotBugFixes) else { return nil }
      let names = list(probes.filter { $0.version == version }.map(\.name))
      return """
        etcd \(version) (\(names)) can corrupt its data if it receives a snapshot during defragmentation; this bug is \
        fixed in \(fix). The leader sends snapshots to members that fall far behind, so defragment when there are few \
        writes
        """
    }
  }

  /// True for releases that panic at the next write after a failed defragmentation.
  package static func panicsAfterFailure(_ version: String) -> Bool {
    missingFix(in: version, among: panicFixes) != nil
  }

  /// The release of the same series that fixes a bug; nil if this version doesn't have the bug.
  private static func missingFix(in version: String, among fixes: [Release]) -> Release? {
    let release = Release(version)
    return fixes.first { $0.minor == release.minor && release < $0 }
  }
}
