import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellTerminal

extension Command {
  package static let benchPut = Command(
    "bench put", group: .maintenance, summary: "Measures write throughput and latency", flags: BenchFlags.all,
    details: benchDetails("Each request writes one of 10,000 keys."), examples: ["bench put --total 200"],
    effects: .administers, output: .records, options: BenchOptions.self
  ) { options, invocation in
    let bench = Benchmark(options: options, invocation: invocation)
    try await bench.run("puts") { prefix in
      return { etcd, number async throws(EtcdError) in
        _ = try await etcd.put(
          .with {
            $0.key = prefix.key(number)
            $0.value = options.value
          })
      }
    }
  }

  private static let consistency = Flag.choice(
    "consistency", default: Consistency.linearizable,
    "l for linearizable reads, or s for serializable reads, which may return stale data")

  package static let benchGet = Command(
    "bench get", group: .maintenance, summary: "Measures read throughput and latency",
    flags: BenchFlags.all + [consistency.flag],
    details: benchDetails("Writes 1,000 test keys, then reads one of them in each request."),
    examples: ["bench get --total 200"], effects: .administers, output: .records, options: BenchOptions.self
  ) { options, invocation in
    let bench = Benchmark(options: options, invocation: invocation)
    let etcd = invocation.etcd
    let isSerializable = invocation[consistency] == .serializable
    try await bench.run("gets") { prefix in
      let keyCount = 1000
      let writing = Load(clients: 50, count: keyCount) { etcd, number async throws(EtcdError) in
        _ = try await etcd.put(
          .with {
            $0.key = prefix.key(number)
            $0.value = options.value
          })
      }
      _ = try await writing.run(on: etcd)
      return { etcd, number async throws(EtcdError) in
        _ = try await etcd.range(
          .with {
            $0.key = prefix.key(number % keyCount)
            $0.serializable = isSerializable
          })
      }
    }
  }

  package static let benchTransaction = Command(
    "bench txn", group: .maintenance, summary: "Measures transaction throughput and latency", flags: BenchFlags.all,
    details: benchDetails("Each transaction performs one comparison, one write and two reads."),
    examples: ["bench txn --total 200"], effects: .administers, output: .records, options: BenchOptions.self
  ) { options, invocation in
    let bench = Benchmark(options: options, invocation: invocation)
    try await bench.run("transactions") { prefix in
      return { etcd, number async throws(EtcdError) in
        let firstKey = prefix.key(number)
        let nextKey = prefix.key(number + 1)
        func operations(writing key: Data) -> [RequestOp] {
          [
            .with {
              $0.requestPut = .with {
                $0.key = key
                $0.value = options.value
              }
            },
            .with { $0.requestRange = .with { $0.key = firstKey } },
            .with { $0.requestRange = .with { $0.key = nextKey } },
          ]
        }
        _ = try await etcd.txn(
          .with {
            $0.compare = [WriteCondition.modified(0).compare(firstKey)]  // True if the key doesn't exist yet.
            $0.success = operations(writing: firstKey)
            $0.failure = operations(writing: nextKey)
          })
      }
    }
  }

  package static let benchWatch = Command(
    "bench watch", group: .maintenance, summary: "Measures how quickly watchers receive events",
    flags: BenchFlags.all,
    details: benchDetails(
      "Each client watches and writes its own key. Latency is the time from a write to its watch event."),
    examples: ["bench watch --total 200"], effects: .administers, output: .records, options: BenchOptions.self
  ) { options, invocation in
    let bench = Benchmark(options: options, invocation: invocation)
    try await bench.run("events") { prefix in
      let watches = WatchedKeys()  // A pool with one watch per client. Each request borrows one.
      for number in 0..<options.clients { watches.add(try await WatchedKey(prefix.key(number), on: invocation.etcd)) }
      return { _, _ async throws(EtcdError) in
        let watch = watches.take()
        defer { watches.add(watch) }
        try await watch.change(to: options.value)
      }
    }
  }

  private static func benchDetails(_ workload: String) -> String {
    """
    \(workload)

    Reports requests per second and the latency distribution. All clients share one connection. The test keys are
    deleted afterwards. At the interactive prompt, etch asks for confirmation before it benchmarks a remote cluster.
    """
  }
}

private enum BenchFlags {
  static let total = Flag.integer("total", default: 10_000, "total number of requests")
  static let clients = Flag.integer("clients", default: 10, "number of concurrent clients")
  static let valueSize = Flag.integer("val-size", default: 100, "size of each value in bytes")
  static let prefix = Flag.key(
    "prefix", default: "/etch-bench/", "prefix for the test keys; no existing key may have this prefix")

  static let all = Flag.list(total, clients, valueSize, prefix, Confirmation.yes)
}

/// The keys that a benchmark writes.
struct BenchPrefix: Sendable {
  static let keyCount = 10_000

  let prefix: Data

  /// The key for a request number. Adding `keyCount` gives all keys the same number of digits.
  func key(_ number: Int) -> Data { prefix + Data(String(Self.keyCount + number % Self.keyCount).utf8) }
}

private struct BenchOptions: CommandOptions, Sendable {
  private static let maxValueSize = 1 << 20

  let total: Int
  let clients: Int
  let value: Data

  init(_ arguments: some Arguments) throws {
    total = Int(clamping: try arguments.count(BenchFlags.total))
    clients = Int(clamping: arguments[BenchFlags.clients])
    let valueSize = Int(clamping: arguments[BenchFlags.valueSize])
    guard total > 0, (1...BenchPrefix.keyCount).contains(clients), (0...Self.maxValueSize).contains(valueSize) else {
      throw ShellError.badArguments(
        "--total must be at least 1, --clients must be between 1 and 10000, and --val-size must be at most 1 MiB")
    }
    value = Data(repeating: UInt8(ascii: "x"), count: valueSize)
  }
}

private struct Benchmark: Sendable {
  let options: BenchOptions
  let invocation: Invocation

  /// Runs the benchmark and prints the latencies. `prepare` runs once, and returns the call to measure.
  func run(_ noun: String, _ prepare: @escaping @Sendable (BenchPrefix) async throws -> Load.Call) async throws {
    let test = try await LoadTest(invocation, under: BenchFlags.prefix)
    try await test.confirm("\(options.total) requests")
    let etcd = invocation.etcd
    let console = invocation.console
    try await test.run {
      let call = try await prepare(BenchPrefix(prefix: test.prefix))
      let bar = ProgressBar(on: console, total: options.total)
      defer { bar.end() }
      return try await Load(clients: options.clients, count: options.total, call: call).run(on: etcd) { bar.advance() }
    } then: { figures in
      let latencies = LatencyReport(figures)
      try invocation.show(latencies.records) { console.write(latencies.text(noun, clients: options.clients)) }
      if figures.latencies.isEmpty {
        throw ShellError("all benchmark requests failed")
      }
    }
  }
}
