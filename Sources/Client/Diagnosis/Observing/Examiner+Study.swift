import Essentials
import EtcdAPI
import GoText
import Keyspace

extension Examiner {
  private static let roundsMin = 5
  private static let roundsMax = 60
  /// A member reads all of its database for a hash.
  private static let hashedBytesMax: Int64 = 512 << 20
  private static let leasesSampled = 20
  private static let replayedRevisionsMax: Int64 = 1000
  private static let replayedBytesMax: Int64 = 8 << 20

  /// Watches the cluster for a time, and then makes the checks that cost it more, one after another.
  package func study(for duration: Duration) async throws(CancellationError) -> Observation {
    let first = await examine()
    if first.reached.isEmpty { return first }
    var study = Study(seconds: 0, start: first.reached)
    let start = ContinuousClock.now
    let rounds = min(max(Self.roundsMin, Int(duration.components.seconds)), Self.roundsMax)
    var endpoints = first.serving.map(\.endpoint)
    study.note(first.reached.compactMap(\.status))
    for round in 1...rounds {
      endpoints = await measure(at: endpoints, into: &study)
      guard (try? await Task.sleep(until: start + duration / rounds * round)) != nil else { throw CancellationError() }
    }
    var seen = await examine()
    study.seconds = (.now - start) / .seconds(1)
    study.note(seen.reached.compactMap(\.status))
    if seen.certificates.isEmpty { seen.certificates = await certificates(of: seen) }
    study.omissions = uncheckedPorts(of: seen)
    seen.study = study
    await addCostlyChecks(to: &seen)
    if Task.isCancelled { throw CancellationError() }
    return seen
  }

  // MARK: Rounds

  private struct Timing: Sendable {
    var endpoint: String
    var status: StatusResponse?
    var id: UInt64?
    var wait: Duration?
    var hasTimedOut = false
  }

  /// - Returns: the endpoints for the next round. One that lets a call time out would delay each of them.
  private func measure(at endpoints: [String], into study: inout Study) async -> [String] {
    let timings = await askAll(endpoints) { [start = study.start] endpoint in
      var timing = Timing(endpoint: endpoint, id: start.first { $0.endpoint == endpoint }?.id)
      let began = ContinuousClock.now
      // A member answers or refuses this alone, so it takes as long as the way there and back.
      let status = await outcome { () async throws(EtcdError) in try await etcd.status(StatusRequest(), at: endpoint) }
      let way = ContinuousClock.now - began
      timing.status = try? status.get()
      if case .failure(let error) = status, error.isSilence {
        timing.hasTimedOut = error.code == .deadlineExceeded
        return timing
      }
      switch await read(at: endpoint) {
      // A delayed status must not make the read look quick.
      case .success(let read): timing.wait = way > read.took * 2 ? read.took : max(.zero, read.took - way)
      case .failure(let error): timing.hasTimedOut = error.code == .deadlineExceeded
      }
      return timing
    }
    for timing in timings {
      guard let id = timing.id, let wait = timing.wait else { continue }
      study.readWaits[id] = min(wait, study.readWaits[id] ?? wait)
    }
    study.note(timings.compactMap(\.status))
    // The list of alarms goes through the log, so that even an idle cluster shows how long an fsync takes.
    if let endpoint = timings.first(where: { $0.wait != nil })?.endpoint {
      _ = try? await etcd.call(RPCs.alarm, .with { $0.action = .get }, at: endpoint)
    }
    return timings.filter { !$0.hasTimedOut }.map(\.endpoint)
  }

  // MARK: Costly checks

  private func addCostlyChecks(to seen: inout Observation) async {
    guard var study = seen.study else { return }
    defer { seen.study = study }
    guard let witness = seen.serving.first else {
      return study.omissions += [.hashes, .leases].map { Omission($0, "no member serves reads") }
    }
    func attempt<Value>(_ check: Omission.Check, _ body: () async throws -> Value?) async -> Value? {
      do { return try await body() } catch {
        study.omissions.append(Omission(check, (error as? EtcdError)?.shortReason ?? "\(error)"))
        return nil
      }
    }
    let voters = seen.serving
    if voters.count > 1 {
      // A member goes on hashing when its client gives up, so a short time limit would spare it nothing.
      study.hashes = await attempt(.hashes) {
        try await CommandTimeout.$current.withValue(.seconds(30)) { try await hashes(of: voters) }
      }
    } else if seen.voters?.count != 1 {
      study.omissions.append(Omission(.hashes, "only one voter can be asked"))
    }
    study.leases = await attempt(.leases) { try await leases(at: witness.endpoint) }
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
  private func hashes(of voters: [Probe]) async throws(EtcdError) -> Study.Hashes {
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
          return Study.Hashes(revision: spans.first![1], byMember: byMember)
        }
        hasDiffered = true
      }
      let reads = await askAll(voters) { try? await read(at: $0.endpoint).get().revision }
      revision = reads.compactMap(\.self).min() ?? 0
    }
    throw EtcdError(.aborted, "compactions came between the members' answers")
  }

  private func leases(at endpoint: String) async throws(EtcdError) -> Study.Leases {
    let all = try await etcd.call(RPCs.leaseLeases, LeaseLeasesRequest(), at: endpoint).leases
    var leases = Study.Leases(count: all.count)
    guard all.count > Limits.leases else { return leases }
    let sample = stride(from: 0, to: all.count, by: all.count / Self.leasesSampled).map { all[$0].id }
    let answers = await askAll(sample) { id in
      try? await etcd.call(RPCs.leaseTimeToLive, .with { ($0.id, $0.keys) = (id, true) }, at: endpoint)
    }
    leases.sampled = sample.count
    leases.withoutKeys = answers.count { $0.map { $0.ttl >= 0 && $0.keys.isEmpty } ?? false }
    return leases
  }

  private func churn(seenBy witness: Probe) async throws -> Study.Churn? {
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
        Study.Churn(key: $0.key, changes: $0.value, allChanges: changes.values.reduce(0, +))
      }
    }
    throw EtcdError.compacted
  }
}

extension Study {
  fileprivate mutating func note(_ statuses: [StatusResponse]) {
    for status in statuses.sorted(by: { $0.raftTerm < $1.raftTerm })
    where status.leader != 0 && status.raftTerm > leaders.last?.term ?? 0 {
      leaders.append(Leadership(member: status.leader, term: status.raftTerm))
    }
  }
}
