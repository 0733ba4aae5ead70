import EtcdAPI

// The checks that keep a rolling operation from spreading corrupt data, or from overlooking lost data.
extension Observation {
  /// Adds the hashes of an earlier observation. They are expensive, and stay valid for the revision that they cover.
  package func withHashes(from earlier: Observation) -> Observation {
    guard let hashes = earlier.window?.hashes else { return self }
    var observation = self
    if window == nil { observation.window = SamplingWindow(seconds: 0, isBrief: true) }
    observation.window?.hashes = hashes
    return observation
  }

  /// Why the members' hashes couldn't be compared; nil if they were compared, or if no attempt was made.
  package var hashFailure: String? { window?.omissions.first { $0.check == .hashes }?.reason }

  /// A warning for an operation that copies the leader's data; nil if that data was compared with another member's.
  package var uncomparedDataWarning: String? {
    guard voterCount > 1 else { return nil }
    if let id = leader?.id, window?.hashes?.byMember[id] != nil { return nil }
    let reason = hashFailure ?? "not all voting members can be reached from this machine"
    return "the new member will copy the leader's data, which could not be checked for corruption: \(reason)"
  }

  /// True if the CORRUPT alarm names the member, or if its data differs from that of the majority.
  func hasSuspectData(_ member: Member) -> Bool {
    if corruptMembers.contains(member) { return true }
    guard let minority = DataMismatch(self)?.minority else { return false }
    return minority.contains { $0.id == member.id }
  }

  /// True if the members' data differ, and nothing indicates that a new member would receive the correct version.
  func wouldCopySuspectData(replacing old: Member?) -> Bool {
    guard let mismatch = DataMismatch(self) else { return false }
    var source = leader?.member
    if let old, leads(old) { source = nextLeader(after: old, preferring: []) ?? old }
    if let minority = mismatch.minority { return minority.contains { $0.id == source?.id } }
    // Without a majority, assume that the member being replaced has the bad data, and check whether the source has too.
    guard let old, let discarded = mismatch.fingerprint(of: old) else { return true }
    return discarded == source.flatMap(mismatch.fingerprint(of:))
  }

  /// Describes how a member's revision has gone back; nil if it hasn't. Only linearizable reads are compared, because a
  /// member that has just started may still be applying its log.
  package func revisionLoss(of member: Member, since earlier: Observation) -> String? {
    guard let before = earlier.serving.compactMap(\.successfulRead?.revision).min(),
      let after = probe(of: member)?.successfulRead?.revision, after < before
    else { return nil }
    return "its revision went back from \(before) to \(after)"
  }
}
