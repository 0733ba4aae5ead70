import Essentials
import EtcdAPI
import GoText
import Keyspace

// The checks that read the members' data. They are expensive, so they run once, at the end of a sampling window.
extension Examiner {
  /// Larger databases aren't hashed, because a member has to read its whole database for that.
  static let scannedBytesMax: Int64 = 512 << 20
  static let hashTimeout = Duration.seconds(30)
  /// Hashing and replaying the history are retried, because a compaction can invalidate an attempt.
  private static let hashAttempts = 6
  private static let replayAttempts = 3
  private static let replayedRevisionsMin: Int64 = 20
  private static let replayedRevisionsMax: Int64 = 1000
  private static let replayedBytesMax: Int64 = 8 << 20  // The search for a hot key replays about this much history.
  /// Above this write rate, it is worth looking for a hot key.
  private static let busyWritesPerSecond = 10.0

  /// Runs the checks in sequence. If the task is cancelled, the remaining checks are recorded as omissions.
  func withDataChecks(_ observation: Observation, _ window: SamplingWindow) async -> Observation {
    var observation = observation
    var window = window
    await runDataChecks(&observation, &window)
    observation.window = window
    return observation
  }

  private func runDataChecks(_ observation: inout Observation, _ window: inout SamplingWindow) async {
    let voters = observation.serving
    guard let firstVoter = voters.first else {
      window.omissions += [.hashes, .leases].map { Omission($0, "no member is serving both reads and writes") }
      return
    }
    var failedChecks: [Omission] = []
    func attempt<Value>(_ check: Omission.Check, _ body: () async throws -> Value?) async -> Value? {
      do {
        return try await body()
      } catch {
        failedChecks.append(Omission(check, Self.omissionReason(for: error)))
        return nil
      }
    }
    let leader = voters.first { $0.isLeader == true } ?? firstVoter
    let firstRevision = window.isBrief ? nil : window.initialProbe(for: leader)?.revision
    window.leases = await attempt(.leases) { try await leases(at: leader, since: firstRevision) }
    if voters.count > 1 {
      window.hashes = await attempt(.hashes) {
        try await CommandTimeout.$current.withValue(Self.hashTimeout) {
          try await hashes(of: voters, bytesMax: Self.scannedBytesMax)
        }
      }
    } else if observation.voters?.count != 1 {  // A cluster with a single voter has nothing to compare.
      window.omissions.append(Omission(.hashes, "only one voting member could be queried"))
    }
    let hasSpaceProblem = observation.isShortOfSpace || observation.uncompactedRevisions != nil
    if hasSpaceProblem { observation.contents = await attempt(.contents) { try await Contents(of: etcd) } }
    if observation.contents?.isComplete == false {
      let limit = sizeText(Contents.bytesMax)
      window.omissions.append(
        Omission(.contents, "this check reads at most \(limit) of data; use `du` to measure all keys"))
    }
    if hasSpaceProblem || Self.isBusy(firstVoter, during: window) {
      window.churn = await attempt(.churn) { try await churn(at: firstVoter) }
    }
    window.keyCounts = await keyCounts(at: firstVoter)
    window.omissions += failedChecks
  }

  static func omissionReason(for error: any Error) -> String {
    if Task.isCancelled { return "the check ran out of time; specify a longer duration, such as `health 30s`" }
    if let error = error as? EtcdError { return error.checkFailureReason }
    return "\(error)"
  }

  private static func isBusy(_ probe: Probe, during window: SamplingWindow) -> Bool {
    guard let first = window.initialProbe(for: probe)?.revision, let last = probe.revision else { return false }
    return Double(last - first) > busyWritesPerSecond * window.seconds
  }

  /// Hashes each voter's data, retrying until the hashes cover the same revisions. A mismatch must be seen twice.
  func hashes(of voters: [Probe], bytesMax: Int64) async throws(EtcdError) -> SamplingWindow.Hashes {
    let ownLatest: Int64 = 0  // Asks each member to hash up to its own latest revision.
    var revision = voters.compactMap(\.revision).min() ?? ownLatest
    if let size = voters.compactMap(\.sizeInUse).max(), size > bytesMax {
      throw EtcdError(
        .resourceExhausted,
        """
        each member would have to read \(sizeText(size)) to hash its data; to run the check anyway, use `endpoint \
        hashkv --cluster --rev \(revision)`
        """)
    }
    var hasSeenMismatch = false
    for _ in 0..<Self.hashAttempts {
      var responses: [HashKVResponse] = []
      do throws(EtcdError) {
        for voter in voters {
          responses.append(try await etcd.hashKV(.with { $0.revision = revision }, at: voter.endpoint))
        }
      } catch {
        guard error.is(.compacted) else { throw error }
        // Retry at the current revision. If that is the compacted one, etcd rejects it too, so use `ownLatest`.
        let current = try await read(at: voters[0].endpoint).get().revision ?? 0
        revision = current == revision ? ownLatest : current
        continue
      }
      let lastRevisions = responses.map { revision == ownLatest ? $0.header.revision : revision }
      let coverSameRevisions = Set(lastRevisions).count == 1 && Set(responses.map(\.compactRevision)).count == 1
      let byMember = Dictionary(responses.map { ($0.header.memberID, $0.hash) }) { first, _ in first }
      if coverSameRevisions, byMember.count == voters.count {
        if hasSeenMismatch || Set(byMember.values).count == 1 {
          return SamplingWindow.Hashes(revision: lastRevisions[0], byMember: byMember)
        }
        hasSeenMismatch = true
      }
      let revisions = await askAll(voters) { try? await read(at: $0.endpoint).get().revision }
      let current = revisions.compactMap(\.self).min() ?? 0
      // In an idle cluster, force fresh hashes with `ownLatest`. The current revision may be that of a compaction, for
      // which members return a cached hash unless they have restarted, so their hashes would not be comparable.
      let isIdle = current == lastRevisions[0]
      revision = isIdle ? ownLatest : current
    }
    throw EtcdError(.aborted, "the history was compacted while the members' hashes were being compared")
  }

  /// Replays the most recent revisions to find the key that changes most often.
  private func churn(at probe: Probe) async throws -> SamplingWindow.Churn? {
    guard let last = probe.revision else { return nil }
    let sizeInUse = probe.sizeInUse ?? 0
    var compacted = max(1, probe.number(.compactedRevision) ?? 1)
    for _ in 0..<Self.replayAttempts {
      let bytesPerRevision = max(1, sizeInUse / max(1, last - compacted))
      let affordableCount = Self.replayedBytesMax / bytesPerRevision
      let count = min(Self.replayedRevisionsMax, max(Self.replayedRevisionsMin, affordableCount))
      let first = max(compacted, last - count) + 1
      if first > last { return nil }
      var changes: [Data: Int] = [:]
      let end = try await Replay(range: .all, etcd: etcd, knownEvent: last, last: last).run(from: first) {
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
