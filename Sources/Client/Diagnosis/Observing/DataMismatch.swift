import EtcdAPI

/// Evidence that the members don't all have the same data.
struct DataMismatch {
  /// A value that is equal on all members that have the same data.
  struct Fingerprint {
    var probe: Probe
    var value: Int64
  }

  let fingerprints: [Fingerprint]
  let evidence: String
  private let quorum: Int?

  /// Compares the members' hashes and revisions. Returns nil if they show no difference.
  init?(_ observation: Observation) {
    quorum = observation.voters?.quorum
    // Hashes come first, because concurrent writes can hide which members have the same revision.
    if let hashes = observation.window?.hashes, Set(hashes.byMember.values).count > 1 {
      fingerprints = observation.reached.compactMap { probe in
        guard let id = probe.id, let hash = hashes.byMember[id] else { return nil }
        return Fingerprint(probe: probe, value: Int64(hash))
      }
      evidence = "the hashes at revision \(hashes.revision) are \(Self.text(of: fingerprints))"
      return
    }
    let revisions = observation.reached.compactMap { probe in
      probe.successfulRead?.revision.map { Fingerprint(probe: probe, value: $0) }
    }
    // A linearizable read must return at least the revision that any member returned before it.
    let hasStaleRead = revisions.contains { $0.value < $0.probe.revisionSeenBefore }
    guard hasStaleRead, observation.servingLeaders.count < 2 else { return nil }  // Split brain has its own rule.
    // Cap the revisions, so that members that are ahead only because of later writes get the same fingerprint.
    fingerprints = revisions.map { Fingerprint(probe: $0.probe, value: min($0.value, $0.probe.revisionSeenBefore)) }
    evidence = "the revisions after the same writes are \(Self.text(of: revisions))"
  }

  /// The members that a majority of all voters disagrees with; nil if there is no such majority.
  var minority: [Probe]? {
    let groups = Dictionary(grouping: fingerprints, by: \.value)
    guard let quorum, let majority = groups.first(where: { $0.value.count >= quorum }) else { return nil }
    return fingerprints.filter { $0.value != majority.key }.map(\.probe)
  }

  /// The member's hash or revision; nil if the member was not compared.
  func fingerprint(of member: Member) -> Int64? { fingerprints.first { $0.probe.id == member.id }?.value }

  private static func text(of fingerprints: [Fingerprint]) -> String {
    list(fingerprints.map { "\($0.probe.name) \($0.value)" })
  }
}
