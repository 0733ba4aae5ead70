import EtcdAPI

/// The members to defragment, and what the operator should know beforehand.
package struct DefragmentationPlan: Sendable {
  /// The leader is last.
  package let members: [Member]
  /// Members with a small file and no free pages, as after an interrupted run. etcd's figure for the free pages can be out of
  /// date, so they are left alone only if ``isAsSmall(_:as:)`` a freshly defragmented one.
  package let seemDone: [Member]
  package let leftOut: [Member]
  package let warnings: [String]

  package init(_ seen: Observation) {
    let largest = seen.serving.compactMap(\.size).max() ?? 0
    let done = seen.serving.filter { probe in
      guard let size = probe.size, let used = probe.sizeInUse else { return false }
      return Self.isAsSmall(size, as: used) && !Self.isAsSmall(largest, as: size)
    }.compactMap(\.member)
    let working = seen.serving.compactMap(\.member)
    members = seen.inTurn(working.filter { !done.contains($0) })
    seemDone = done
    leftOut = seen.members.filter { !$0.name.isEmpty && !working.contains($0) }
    warnings =
      leftOut.map { member in
        let isHidden = [.unreachable, .unknown].contains(seen.condition(of: member))
        let reason =
          member.isLearner
          ? "etcd can't defragment a learner"
          : isHidden
            ? "it can't be reached from here; give its address with --endpoints" : "it \(seen.state(of: member))"
        return "\(member.title) is left out: \(reason)"
      } + Self.faultWarnings(seen.serving)
  }

  /// True unless a defragmentation could gain more than a tenth, and more than a few writes add.
  package static func isAsSmall(_ size: Int64, as other: Int64) -> Bool { size - other <= max(other / 10, 1 << 20) }

  private static func faultWarnings(_ probes: [Probe]) -> [String] {
    Dictionary(grouping: probes) { $0.version ?? "" }.sorted { $0.key < $1.key }.compactMap { version, probes in
      guard let mended = mendedRelease(of: version, among: ["3.4.38", "3.5.23", "3.6.5"]) else { return nil }
      return
        "etcd \(version) (\(Rules.list(probes.map(\.name)))) can corrupt its data if it receives a snapshot while it "
        + "defragments; \(mended) has mended that. Snapshots go to members that fall far behind, so choose a time with few writes"
    }
  }

  /// True for releases that panic at the next write after a defragmentation has failed.
  package static func panicsAfterFailure(_ version: String) -> Bool {
    mendedRelease(of: version, among: ["3.4.35", "3.5.17"]) != nil
  }

  /// - Parameter mended: the first releases without a fault.
  /// - Returns: nil if this version doesn't have the fault.
  private static func mendedRelease(of version: String, among mended: [String]) -> Release? {
    let release = Release(version)
    return mended.map(Release.init).first { $0.minor == release.minor && release < $0 }
  }
}
