import Essentials
import EtcdAPI
import EtcdClient
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

extension Command {
  package static let checkPerf = Command(
    "check perf", group: .maintenance, summary: "Checks whether the cluster can sustain a write load",
    flags: CheckFlags.all(CheckFlags.performancePrefix),
    details: """
      Writes keys at a fixed rate for one minute, then deletes them. --load selects the rate: 150 (s), 1,000 (m),
      8,000 (l) or 15,000 (xl) writes per second.

      The check passes if no write fails, throughput exceeds 90% of the target rate, no write takes longer than 0.5
      seconds, and the standard deviation of the latency is at most 0.1 seconds. Otherwise, the exit status is 1.

      All writes share one connection. The number of concurrent requests is limited to 50 (s), 200 (m), 500 (l) or
      1,000 (xl).
      """,
    examples: ["check perf --load m"], effects: .administers
  ) { invocation in
    let targetRate = invocation[CheckFlags.load].size.writesPerSecond
    let clients = invocation[CheckFlags.load].size.clients
    let test = try await LoadTest(invocation, under: CheckFlags.performancePrefix)
    let seconds = 60
    try await test.confirm("\(targetRate * seconds) writes within \(seconds) seconds")
    let check = LoadCheck(
      clients: clients, rate: targetRate, duration: .seconds(seconds), prefix: test.prefix, keySize: 256,
      valueSize: 1024)
    let etcd = invocation.etcd
    try await test.run {
      let bar = ProgressBar(on: invocation.console, total: seconds)
      let ticking = Task {
        while !Task.isCancelled {
          try await Task.sleep(for: .seconds(1))
          bar.advance()
        }
      }
      defer {
        ticking.cancel()
        bar.end()
      }
      return try await check.run(on: etcd)
    } then: { figures in
      try test.evaluate(figures, targetRate: targetRate)
    }
  }

  package static let checkDatascale = Command(
    "check datascale", group: .maintenance,
    summary: "Measures server memory usage while writing many keys",
    flags: CheckFlags.all(CheckFlags.datascalePrefix),
    details: """
      Writes key-value pairs of 1 KiB each, and reports how much the memory usage of the server at the first endpoint
      increased. --load selects the number of keys: 10,000 (s), 100,000 (m), 1,000,000 (l) or 3,000,000 (xl). The keys
      are deleted afterwards.
      """,
    examples: ["check datascale --load s"], effects: .administers, place: .remote
  ) { invocation in
    let count = invocation[CheckFlags.load].size.keys
    let clients = invocation[CheckFlags.load].size.clients
    let test = try await LoadTest(invocation, under: CheckFlags.datascalePrefix, quote: "")
    try await test.confirm("\(count) writes")
    let check = LoadCheck(clients: clients, count: count, prefix: test.prefix, keySize: 512, valueSize: 512)
    let before = try await test.residentMemory("before")
    invocation.announce(
      "Start data scale check for work load [\(count) key-value pairs, 1024 bytes per key-value, "
        + "\(clients) concurrent clients].")
    let etcd = invocation.etcd
    try await test.run {
      let bar = ProgressBar(on: invocation.console, total: count)
      defer { bar.end() }
      let figures = try await check.run(on: etcd) { bar.advance() }
      return (figures, try await test.residentMemory("after"))
    } then: { (result: (figures: LoadCheck.Figures, memory: Double)) in
      let (figures, after) = result
      if !figures.errors.isEmpty { throw test.printErrors(figures) }
      let megabytes = decimal((after - before) / 1_048_576, places: 2)
      invocation.report(
        "PASS: Approximate system memory used : \(megabytes) MB.",
        ["passed": .flag(true), "keys": .count(count), "memory": .size(Int64(after - before))])
    }
  }
}

private enum CheckFlags {
  static let load = Flag.choice(
    "load", default: Load.s, "workload size: s (small), m (medium), l (large) or xl (xLarge)"
  ) {
    "unknown load option \($0)"
  }
  static let performancePrefix = Flag.key(
    "prefix", default: "/etcdctl-check-perf/", "prefix for the test keys; no existing key may have this prefix")
  static let datascalePrefix = Flag.key(
    "prefix", default: "/etcdctl-check-datascale/", "prefix for the test keys; no existing key may have this prefix")
  static let compacts = Flag.bool("auto-compact", "compact after the test, which discards the history of all keys")
  static let defragments = Flag.bool("auto-defrag", "defragment each endpoint after the test")

  static func all(_ prefix: TypedFlag<Data>) -> [Flag] {
    Flag.list(load, prefix, compacts, defragments, Confirmation.yes)
  }

  enum Load: String, FlagChoice {
    case s, small, m, medium, l, large, xl, xLarge

    /// etcdctl's workloads: a rate for `check perf`, and a number of keys for `check datascale`.
    var size: (clients: Int, writesPerSecond: Int, keys: Int) {
      switch self {
      case .s, .small: (clients: 50, writesPerSecond: 150, keys: 10_000)
      case .m, .medium: (clients: 200, writesPerSecond: 1000, keys: 100_000)
      case .l, .large: (clients: 500, writesPerSecond: 8000, keys: 1_000_000)
      case .xl, .xLarge: (clients: 1000, writesPerSecond: 15_000, keys: 3_000_000)
      }
    }
  }
}

/// Runs a `check` or `bench` workload on keys under an unused prefix, and deletes those keys afterwards.
struct LoadTest: Sendable {
  let invocation: Invocation
  let prefix: Data
  private var etcd: any Etcd { invocation.etcd }

  /// Throws if any key already has the flag's prefix. `quote` encloses the command in the error message, because
  /// etcdctl quotes it for `check perf` but not for `check datascale`.
  init(_ invocation: Invocation, under flag: TypedFlag<Data>, quote: String = "'") async throws {
    self.invocation = invocation
    prefix = invocation[flag]
    let range = KeyRange(prefix: prefix)
    let existing = try await etcd.range(RangeRequest(range) { $0.limit = 1 })
    if !existing.kvs.isEmpty {
      let shown = String(decoding: prefix, as: UTF8.self)
      // Suggest deleting the keys only under the default prefix, where they must be left over from an earlier run.
      guard prefix == flag.fallback else {
        throw ShellError(
          "prefix \"\(shown)\" has keys",
          remedy: "choose an unused --prefix, because all keys with the prefix are deleted after the test",
          status: ExitStatus.invalidInput)
      }
      throw ShellError(
        "the test prefix \"\(shown)\" already contains keys, probably from an earlier run",
        remedy: "delete those keys first", run: ["del --prefix \(prefix)"], status: ExitStatus.invalidInput
      ).copyingEtcdctl("prefix \"\(shown)\" has keys. Delete with \(quote)etcdctl del --prefix \(shown)\(quote) first")
    }
  }

  /// Asks before a remote cluster is put under load.
  func confirm(_ load: String) async throws {
    let node = invocation.session.node
    if node.isEmbedded { return }
    try await invocation.confirm(
      "This test sends \(load) to \(node.name). It will slow down other clients and grow the database. Continue?")
  }

  /// Runs a check, then deletes the keys with the prefix and does what `--auto-compact` and `--auto-defrag` ask for,
  /// even if the check fails or is interrupted.
  func run<Result: Sendable>(
    _ check: @escaping @Sendable () async throws -> Result, then evaluate: (Result) throws -> Void
  ) async throws {
    let checkResult = Mutex<Result?>(nil)
    var failure: (any Error)?
    do {
      try await invocation.untilInterrupted {
        let result = try await check()
        checkResult.withLock { $0 = result }
      }
    } catch {
      failure = error
    }
    // Clean up in a new task, because the current task may have been cancelled.
    try await Task { try await cleanUp() }.value
    if let failure { throw failure }
    guard let result = checkResult.withLock({ $0 }) else { throw CancellationError() }
    try evaluate(result)
  }

  private func cleanUp() async throws {
    let range = KeyRange(prefix: prefix)
    let deleted: DeleteRangeResponse
    do throws(EtcdError) {
      deleted = try await etcd.deleteRange(DeleteRangeRequest(range))
    } catch {
      return invocation.reportRow("FAIL: Cleanup failed during key deletion: ERROR(\(error.message))")
    }
    // Use `invocation.flags`, which tolerates undeclared flags, because `bench` shares this code and lacks these two.
    if invocation.flags[CheckFlags.compacts] {
      let revision = deleted.header.revision
      invocation.announce("Compacting with revision \(revision)")
      _ = try await etcd.compact(
        .with {
          $0.revision = revision
          $0.physical = true
        })
      invocation.announce("Compacted with revision \(revision)")
    }
    if invocation.flags[CheckFlags.defragments] {
      for endpoint in etcd.endpoints {
        invocation.announce("Defragmenting \"\(endpoint)\"")
        _ = try await etcd.defragment(DefragmentRequest(), at: endpoint)
        invocation.announce("Defragmented \"\(endpoint)\"")
      }
    }
  }

  fileprivate func printErrors(_ figures: LoadCheck.Figures) -> ExitAfterReport {
    invocation.report("FAIL: too many errors", ["passed": .flag(false)])
    for (error, count) in figures.errors.sorted(by: { $0.key < $1.key }) {
      invocation.reportRow("FAIL: ERROR(\(error)) -> \(count)", ["error": .text(error), "count": .count(count)])
    }
    return ExitAfterReport(status: ExitStatus.error)
  }

  fileprivate func evaluate(_ figures: LoadCheck.Figures, targetRate: Int) throws {
    var passes = figures.errors.isEmpty
    if !passes { _ = printErrors(figures) }
    func reportCriterion(_ isGood: Bool, _ good: String, _ bad: String) {
      invocation.reportRow(isGood ? "PASS: \(good)" : bad)
      passes = passes && isGood
    }
    // The rounding, the thresholds and the wording are etcdctl's, which prefixes only some failures with "FAIL".
    let rate = Int(figures.perSecond) + 1
    reportCriterion(
      figures.perSecond / Double(targetRate) > 0.9, "Throughput is \(rate) writes/s",
      "FAIL: Throughput too low: \(rate) writes/s")
    let slowest = decimal(figures.slowest, places: 6)
    reportCriterion(
      figures.slowest <= 0.5, "Slowest request took \(slowest)s", "Slowest request took too long: \(slowest)s")
    let deviation = decimal(figures.deviation, places: 6)
    reportCriterion(figures.deviation <= 0.1, "Stddev is \(deviation)s", "Stddev too high: \(deviation)s")
    invocation.report(
      passes ? "PASS" : "FAIL",
      [
        "passed": .flag(passes), "per_second": .count(rate), "slowest_ms": .decimal(figures.slowest * 1000),
        "deviation_ms": .decimal(figures.deviation * 1000),
      ])
    if !passes { throw ExitAfterReport(status: ExitStatus.error) }
  }

  /// The resident memory of the first endpoint's server, in bytes.
  fileprivate func residentMemory(_ when: String) async throws -> Double {
    let name = "process_resident_memory_bytes"
    let failure = "FAIL: Could not read \(name) \(when) the put operations."
    let metrics: String
    guard let remote = etcd.unwrapped as? RemoteEtcd else { throw ShellError(failure) }
    do throws(EtcdError) {
      metrics = try await remote.metrics(at: remote.endpoints[0])
    } catch {
      throw ShellError(error).rewording { "\(failure) (\($0))" }
    }
    let line = metrics.split(separator: "\n").first { $0.hasPrefix(name + " ") }
    guard let value = line?.split(separator: " ").last.flatMap({ Double($0) }) else { throw ShellError(failure) }
    return value
  }
}
