import Essentials
import EtcdAPI
import GoText
import Keyspace

// The checks of a study that read the members' data, and so cost them more.
extension Examiner {
  /// A member reads all of its database for a hash.
  private static let hashedBytesMax: Int64 = 512 << 20
  private static let leasesSampled = 20
  private static let replayedRevisionsMax: Int64 = 1000
  private static let replayedBytesMax: Int64 = 8 << 20

  /// Makes the checks one after another. Cancellation ends them, and leaves the rest as omissions.
  func withCostlyChecks(_ seen: Observation, _ study: SamplingWindow) async -> Observation {
    var (seen, study) = (seen, study)
    await addCostlyChecks(to: &seen, &study)
    seen.study = study
    return seen
  }

  private func addCostlyChecks(to seen: inout Observation, _ study: inout SamplingWindow) async {
    guard let witness = seen.serving.first else {
      return study.omissions += [.hashes, .leases].map { Omission($0, "no member serves reads") }
    }
    var omissions: [Omission] = []
    defer { study.omissions += omissions }
    func attempt<Value>(_ check: Omission.Check, _ body: () async throws -> Value?) async -> Value? {
      do { return try await body() } catch {
        let reason = (error as? EtcdError)?.shortReason ?? "\(error)"
        omissions.append(Omission(check, Task.isCancelled ? "the time was over; `health 30s` has more" : reason))
        return nil
      }
    }
    study.leases = await attempt(.leases) { try await leases(at: witness.endpoint) }
    let voters = seen.serving
    if voters.count > 1 {
      study.hashes = await attempt(.hashes) {
        try await CommandTimeout.$current.withValue(.seconds(30)) { try await hashes(of: voters) }
      }
    } else if seen.voters?.count != 1 {
      study.omissions.append(Omission(.hashes, "only one voter can be asked"))
    }
    let writes = (witness.revision ?? 0) - (study.start(of: witness)?.revision ?? .max)
    let lacksSpace = seen.isShortOfSpace || seen.uncompactedRevisions != nil
    if lacksSpace { seen.contents = await attempt(.contents) { try await Contents(of: etcd) } }
    if seen.contents?.isComplete == false {
      let limit = sizeText(Contents.bytesMax)
      study.omissions.append(Omission(.contents, "there are more than \(limit) of keys; `du` reads them all"))
    }
    if lacksSpace || Double(writes) > 10 * study.seconds {
      study.churn = await attempt(.churn) { try await churn(seenBy: witness) }
    }
  }

  /// Hashes can be compared only if they cover the same revisions. A difference counts once it has been seen twice.
  private func hashes(of voters: [Probe]) async throws(EtcdError) -> SamplingWindow.Hashes {
    var revision = voters.compactMap(\.revision).min() ?? 0
    if let size = voters.compactMap(\.sizeInUse).max(), size > Self.hashedBytesMax {
      throw EtcdError(
        .resourceExhausted,
        "each member would read \(sizeText(size)); `endpoint hashkv --cluster --rev \(revision)` does that")
    }
    var hasDiffered = false
    for _ in 0..<6 {
      var answers: [HashKVResponse] = []
      do throws(EtcdError) {
        for voter in voters {
          answers.append(try await etcd.hashKV(.with { $0.revision = revision }, at: voter.endpoint))
        }
      } catch {
        guard error.is(.compacted) else { throw error }
        // etcd refuses the revision of the last compaction, even if that is the newest.
        let newest = try await read(at: voters[0].endpoint).get().revision ?? 0
        revision = newest == revision ? 0 : newest
        continue
      }
      let spans = Set(answers.map { [$0.compactRevision, revision == 0 ? $0.header.revision : revision] })
      let byMember = Dictionary(answers.map { ($0.header.memberID, $0.hash) }) { first, _ in first }
      if spans.count == 1, byMember.count == voters.count {
        if hasDiffered || Set(byMember.values).count == 1 {
          return SamplingWindow.Hashes(revision: spans.first![1], byMember: byMember)
        }
        hasDiffered = true
      }
      let reads = await askAll(voters) { try? await read(at: $0.endpoint).get().revision }
      revision = reads.compactMap(\.self).min() ?? 0
    }
    throw EtcdError(.aborted, "compactions came between the members' answers")
  }

  private func leases(at endpoint: String) async throws(EtcdError) -> SamplingWindow.Leases {
    let all = try await etcd.call(RPCs.leaseLeases, LeaseLeasesRequest(), at: endpoint).leases
    var leases = SamplingWindow.Leases(count: all.count)
    guard all.count > Limits.leases else { return leases }
    let sample = stride(from: 0, to: all.count, by: all.count / Self.leasesSampled).map { all[$0].id }
    let answers = await askAll(sample) { id in
      try? await etcd.call(RPCs.leaseTimeToLive, .with { ($0.id, $0.keys) = (id, true) }, at: endpoint)
    }
    leases.sampled = sample.count
    leases.withoutKeys = answers.count { $0.map { $0.ttl >= 0 && $0.keys.isEmpty } ?? false }
    return leases
  }

  private func churn(seenBy witness: Probe) async throws -> SamplingWindow.Churn? {
    guard let last = witness.revision else { return nil }
    var compacted = max(1, witness.number(.compactedRevision) ?? 1)
    for _ in 0..<3 {
      let bytesEach = max(1, (witness.sizeInUse ?? 0) / max(1, last - compacted))
      let depth = min(Self.replayedRevisionsMax, max(20, Self.replayedBytesMax / bytesEach))
      let first = max(compacted, last - depth) + 1
      if first > last { return nil }
      var changes: [Data: Int] = [:]
      let end = try await Replay(range: .all, etcd: etcd, known: last, last: last).run(from: first) {
        changes[$0.kv.key, default: 0] += 1
      }
      if case .compacted(let revision) = end {
        compacted = revision
        continue
      }
      return changes.max { $0.value < $1.value }.map {
        SamplingWindow.Churn(key: $0.key, changes: $0.value, allChanges: changes.values.reduce(0, +))
      }
    }
    throw EtcdError.compacted
  }
}
