import EtcdAPI
import Foundation
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import Connections
@testable import Keyspace
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellTestSupport

/// Runs a random script with a flag against a ``FaultyEtcd``, and without the flag against an undisturbed twin.
@Suite("The judge of scripts", .timeLimit(.minutes(60)))
struct ScriptJudgeTests {
  private struct Run {
    var status: Int32
    var output: String
    var errors: String
  }

  private struct Case {
    let seed: UInt64
    let setting: FaultyEtcd.Setting
    let keyCount: Int
    var faults: [FaultyEtcd.Fault]
    var script = ""
    let folder = TemporaryFolder()
    let isStrict: Bool
    /// True if a line reads the file that the line before it writes.
    var passesFile = false

    init(seed: UInt64) async throws {
      var random = SeededGenerator(seed: seed)
      func one<Element>(of elements: Element...) -> Element { elements.randomElement(using: &random)! }
      self.seed = seed
      setting = FaultyEtcd.Setting(
        operationsMax: one(of: 16, 128), requestBytesMax: one(of: 2000, .max, .max),
        responseBytesMax: one(of: 1500, .max), permitted: one(of: nil, nil, nil, ["/a/", "/b/"]))
      keyCount = one(of: 3, 20, 60)
      faults = one(of: [], [.otherWriter], [.otherWriter], FaultyEtcd.Fault.allCases, [.lostAnswer], [.interrupt])
      isStrict = one(of: true, false)
      let (count, etcd) = (one(of: 1, 2, 3, 6), try await node())
      var lines = LineSource(random: random, folder: folder, isStrict: isStrict, isTypedAtPrompt: false)
      for _ in 0..<count {
        let key = lines.key(etcd.ledger)
        switch Int.random(in: 0..<25, using: &lines.random) {
        case 0:
          let file = try lines.file("stale")
          script += "get \(key) --print-value-only > \(file)\nput /a/0 < \(file)\n"
          passesFile = true
        case 1, 2:
          let stored = etcd.ledger.now.keys[key] ?? .init(value: "v1")
          script += "del \(key)\nput \(key) \(stored.value) --lease \(stored.lease)\n"
        default:
          // Writes that are held back have no history, and a dry run starts no programs.
          var line = try lines.next(etcd.ledger)
          while line.text.hasPrefix("log") || line.pipe + line.directory != "" { line = try lines.next(etcd.ledger) }
          script += line.text + "\n"
        }
      }
      await etcd.close()
    }

    func node() async throws -> FaultyEtcd { try await FaultyEtcd(setting, keyCount: keyCount, seed: seed) }

    /// - Parameter faults: begin once the script has chosen its revision.
    func run(
      on etcd: FaultyEtcd, faults: [FaultyEtcd.Fault] = [], _ change: (inout Settings) -> Void = { _ in }
    ) async -> Run {
      var connection = Connection()
      connection.user = setting.permitted.map { _ in FaultyEtcd.user }
      let armed = Armed(base: etcd)
      let captured = CapturedSession(armed, connection: connection)
      let session = captured.session
      armed.arm.withLock {
        $0 = { etcd.arm(faults, chance: 0.2) { session.script.halt(because: .interrupted(by: SIGTERM)) } }
      }
      session.change { $0.isStrict = isStrict }
      session.change(change)
      session.giveJudgedVariables()
      let status = await captured.run(ScriptReader(name: "script", text: Array(script.utf8)))
      return Run(status: status, output: captured.sink.output, errors: captured.sink.errors)
    }

    func report(_ runs: Run...) -> Comment {
      "seed \(seed), strict: \(isStrict), \(setting), \(faults)\n\(script)\(runs.map { "--- status \($0.status)\n\($0.output.suffix(1500))\($0.errors)" }.joined())"
    }
  }

  private final class Armed: EtcdWrapper {
    let base: any Etcd
    let arm = Mutex<(@Sendable () -> Void)?>(nil)

    init(base: any Etcd) { self.base = base }

    func call<Request: Message, Response: Message>(
      _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
    ) async throws(EtcdError) -> Response {
      let response = try await base.call(rpc, request, at: endpoint)
      if request is RangeRequest || request is TxnRequest { arm.withLock { $0.take() }?() }
      return response
    }
  }

  private func judge(expecting wanted: [String], extraSeeds: [UInt64] = [], _ body: (inout Case) async throws -> String)
    async throws
  {
    let count = UInt64(TestTier.count(everyday: 50, merge: 150))
    let first = TestSeed.make()
    var outcomes: [String: Int] = [:]
    for seed in extraSeeds + (first..<first + count) {
      var trial = try await Case(seed: seed)
      outcomes[try await body(&trial), default: 0] += 1
    }
    print("scripts: " + outcomes.sorted { $0.key < $1.key }.map { "\($0) \($1)" }.joined(separator: ", "))
    for outcome in wanted { #expect(outcomes[outcome] != nil, "\(outcome)") }
  }

  /// The output without what depends on the number of transactions that a command needs: revisions, and the keys that
  /// `undo` shows first.
  private func timeless(_ output: String) -> String {
    let plain = output.replacing(/(@|revisions? )\d+( to \d+)?/, with: "@")
    return output.contains("undid") ? plain.replacing(/[-+~] \/[abc]\/[d\/0-9]+\n/, with: "") : plain
  }

  /// The differences as `diff` prints them, without revisions.
  private func differences(from old: Ledger.State, to new: Ledger.State) -> String {
    Set(old.keys.keys).union(new.keys.keys).sorted().filter { old.keys[$0] != new.keys[$0] }.map { key in
      let (before, after) = (old.keys[key], new.keys[key])
      func head(_ sign: String, _ side: Ledger.Stored?) -> String {
        guard let side else { return "" }
        let lease = before?.lease == after?.lease || side.lease == 0 ? "" : " lease 000000000000000\(side.lease)"
        return "\(sign) \(key)@\(lease)\n"
      }
      let values =
        before?.value == after?.value
        ? "" : (before.map { "-\($0.value)\n" } ?? "") + (after.map { "+\($0.value)\n" } ?? "")
      return head("---", before) + head("+++", after) + values
    }.joined()
  }

  @Test("A dry run writes nothing, and prints what the real run prints and changes")
  func dryRun() async throws {
    try await judge(expecting: ["predicted changes", "predicted a failure"]) { trial in
      let (etcd, twin) = (try await trial.node(), try await trial.node())
      let before = twin.ledger.now
      let dry = await trial.run(on: etcd, faults: trial.faults) {
        ($0.writes, $0.keepsGoing) = (.dryRun(), trial.seed % 2 == 0)
      }
      let real = await trial.run(on: twin) { $0.keepsGoing = trial.seed % 2 == 0 }
      let hasWritten = etcd.ledger.states.contains(where: \.isByShell)
      #expect(!hasWritten, trial.report(dry))
      #expect(!dry.output.contains("stale"), trial.report(dry))
      if trial.passesFile { return "needs a file" }
      if dry.errors.contains("cannot show the history") { return "needs history" }
      // Leases have no revisions, so a dry run sees one end.
      let faults = etcd.events.faults
      if faults.contains(.expiry) || dry.status != 0 && !faults.isSubset(of: [.otherWriter]) { return "disturbed" }
      // Unlike etcd, the faulty node lets a user revoke a lease with keys of others.
      let isUnlike = faults.contains(.otherWriter) || trial.setting.permitted != nil
      if isUnlike, trial.script.contains("lease revoke") { return "disturbed" }
      let expected = timeless(real.output) + differences(from: before, to: twin.ledger.now)
      #expect(dry.status == real.status && timeless(dry.output) == expected, trial.report(dry, real))
      return real.status != 0
        ? "predicted a failure" : twin.ledger.now.keys == before.keys ? "no change" : "predicted changes"
    }
  }

  @Test("An atomic script writes nothing, or at once what it would have written alone at that moment")
  func atomic() async throws {
    try await judge(expecting: ["committed", "conflict", "shared lease"], extraSeeds: [420_083_391]) { trial in
      let (etcd, twin) = (try await trial.node(), try await trial.node())
      let atomic = await trial.run(on: etcd, faults: trial.faults) { $0.writes = .atomic }
      let states = etcd.ledger.states
      let commits = states.indices.filter { states[$0].isByShell }
      let isInDoubt = atomic.errors.contains("either all or none")
      #expect(commits.count <= (atomic.status == 0 || isInDoubt ? 1 : 0), trial.report(atomic))
      #expect(atomic.status == 0 || isInDoubt || atomic.errors.contains("nothing was written"), trial.report(atomic))
      if atomic.errors.contains("cannot show the history") { return "needs history" }
      if atomic.status != 0, commits.isEmpty, !etcd.events.faults.isEmpty {
        return atomic.errors.contains("changed in the cluster") ? "conflict" : "disturbed"
      }
      if !commits.isEmpty, etcd.events.faults.isEmpty, states[commits[0]].keys == states[commits[0] - 1].keys {
        let dry = await trial.run(on: try await trial.node()) { $0.writes = .dryRun(isAtomic: true) }
        #expect(
          !dry.errors.contains("not change any keys") || dry.errors.contains("rewritten unchanged"),
          trial.report(atomic, dry)
        )
      }
      // The twin gets what others wrote before the commit.
      for (old, new) in zip(states, states.dropFirst()).dropFirst().prefix(commits.first.map { $0 - 2 } ?? 0) {
        for lease in old.leases.subtracting(new.leases) { _ = try await twin.base.leaseRevoke(.with { $0.id = lease }) }
        guard old.leases == new.leases else { continue }
        _ = try await twin.base.txn(
          TxnRequest(new.writes.map { key, stored in stored.map { .put(key, $0.value) } ?? .delete(key) }))
      }
      try await twin.noteState(isByShell: false)
      let before = twin.ledger.now
      let real = await trial.run(on: twin)
      guard atomic.status == 0 || !commits.isEmpty else {
        // Unlike etcd, the faulty node lets a user attach a key to a lease with keys of others.
        let hasSharedLease = before.keys.contains { $0.value.lease != 0 && !trial.setting.permits($0.key) }
        if hasSharedLease, atomic.errors.contains("permission denied") { return "shared lease" }
        let hasReason =
          real.status != 0 || trial.script.contains("lease revoke") || atomic.errors.contains("do not fit")
        #expect(hasReason, trial.report(atomic, real))
        return "refused"
      }
      if commits.isEmpty, etcd.events.faults.contains(.expiry) { return "disturbed" }
      let after = commits.first.map { states[$0].keys } ?? before.keys
      #expect(real.status == 0 && after == twin.ledger.now.keys, trial.report(atomic, real))
      #expect(timeless(atomic.output) == timeless(real.output), trial.report(atomic, real))
      return commits.isEmpty ? "no change" : isInDoubt ? "committed without an answer" : "committed"
    }
  }

  @Test("Batches give the same output, errors and keys as single lines")
  func batch() async throws {
    try await judge(expecting: ["done", "failed"]) { trial in
      var random = SeededGenerator(seed: trial.seed)
      let lines = (0..<[5, 30].randomElement(using: &random)!).map { _ in
        let (key, value) = (FaultyEtcd.key(&random), FaultyEtcd.value(&random))
        return switch Int.random(in: 0..<60, using: &random) {
        case 0: "put \(key) \(value) --lease 99"
        case 1: "put \(key) $'\\q'"
        case 2: "get --prefix /a/"
        case 3: "undo"
        case 4: "put \(key) --ignore-value"
        case 5..<15: "del \(key) --prev-kv"
        default: "put \(key) \(value) --prev-kv"
        }
      }
      trial.script = lines.joined(separator: "\n")
      let (etcd, twin) = (try await trial.node(), try await trial.node())
      let batched = await trial.run(on: etcd) { ($0.writes, $0.keepsGoing) = (.batched, trial.seed % 2 == 0) }
      let single = await trial.run(on: twin) { $0.keepsGoing = trial.seed % 2 == 0 }
      #expect(
        batched.status == single.status && timeless(batched.output) == timeless(single.output),
        trial.report(batched, single))
      #expect(timeless(batched.errors) == timeless(single.errors), trial.report(batched, single))
      #expect(etcd.ledger.now.keys == twin.ledger.now.keys, trial.report(batched, single))
      return single.status != 0
        ? "failed" : etcd.ledger.now.revision < twin.ledger.now.revision ? "done" : "not batched"
    }
  }
}
