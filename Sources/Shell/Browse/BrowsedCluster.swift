import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellTerminal
import Synchronization

/// Carries out the requests of ``Browser``.
actor BrowsedCluster {
  /// The watch stops above this many changes per second: nobody can read them, and they could saturate a slow link.
  private static let maxChangesPerSecond = 1000

  /// Only this many of the largest entries are kept when sorting, to bound memory use.
  private static let maxRankedEntries = 1000
  /// The number of recent directory listings that can still be continued.
  private static let maxListers = 8

  private let invocation: Invocation
  private let etcd: any Etcd
  private let revision: Int64  // 0 for the newest.
  private var listers: [Int: DirectoryLister] = [:]  // By request number, which grows with each new listing.
  private var watch: WatchStream?
  /// The newest request to sort by measured size or count, and the task that measures the entries for it.
  private var ranking: (number: Int, task: Task<Browser.Reply, any Error>?) = (0, nil)
  private let confirmations = AsyncStream<Bool>.makeStream()

  init(_ invocation: Invocation) {
    self.invocation = invocation
    etcd = ReadOnlyEtcd(invocation.session.permittedEtcd)
    revision = invocation.viewpoint.revision
  }

  /// Performs a request, and sends the reply or failure. `lendTerminal` gives the terminal to a command that needs it.
  func perform(
    _ request: Browser.Request, lendTerminal: @Sendable (@Sendable () async throws -> Void) async throws -> Void,
    _ send: @escaping @Sendable (Browser.Answer) -> Void
  ) async {
    do {
      let reply = try await reply(to: request, lendTerminal: lendTerminal, send)
      send(.reply(request, reply))
    } catch {
      if Task.isCancelled { return }
      let isTransient = (error as? EtcdError)?.isUnavailableOrTimeout ?? false
      let failure = (error as? ExitAfterReport)?.summary ?? ShellError(any: error)
      let remedy = failure.remedyWithCommands.map { "remedy: \($0)" }
      let text = [failure.inOwnWords.message, failure.cause, remedy].compactMap(\.self)
      send(.reply(request, .failed(text.joined(separator: "; "), isPermanent: !isTransient)))
    }
  }

  private func reply(
    to request: Browser.Request, lendTerminal: @Sendable (@Sendable () async throws -> Void) async throws -> Void,
    _ send: @escaping @Sendable (Browser.Answer) -> Void
  ) async throws -> Browser.Reply {
    switch request {
    case .list(let prefix, let number): return try await names(below: prefix, number)
    case .facts(let name, let isDirectory):
      let range = isDirectory ? KeyRange(prefix: name) : KeyRange(key: name)
      let response = try await etcd.range(
        .with {
          $0.key = range.key
          $0.rangeEnd = range.end
          $0.revision = revision
          $0.limit = isDirectory ? KeyFacts.sampleCount : 0
        })
      return .facts(
        isDirectory
          ? KeyFacts(ofDirectory: response, under: invocation.secretPolicy)
          : KeyFacts(of: response.kvs.first, at: response.header.revision))
    case .watch(let prefix, let start, let number): return try await follow(prefix, from: start, number, send)
    case .past(let key, let revision):
      do throws(EtcdError) {
        let response = try await etcd.range(RangeRequest(KeyRange(key: key), at: revision))
        return .past(response.kvs.first, isCompacted: false)
      } catch {
        guard error.is(.compacted) else { throw error }
        return .past(nil, isCompacted: true)
      }
    case .leases: return .leases(try await etcd.leaseLeases(LeaseLeasesRequest()).leases.map(\.id))
    case .lease(let id):
      let lease = try await etcd.leaseTimeToLive(
        .with {
          $0.id = id
          $0.keys = true
        })
      return .lease(LeaseFacts(granted: lease.grantedTtl, timeToLive: lease.ttl, keys: lease.keys, time: .zero))
    case .revision: return .revision(try await etcd.currentRevision())
    case .rank(let prefix, let order, let number): return try await rank(below: prefix, by: order, number)
    case .answer(let isYes):
      confirmations.continuation.yield(isYes)
      return .none
    case .run(.edit(let key)):
      let output = CollectedText()
      try await lendTerminal { [self] in try await run(["edit"], [key], output) }
      return .done(output.firstError ?? "changed \(Quoting.name(key))")
    case .run(.delete(let name, let isDirectory)):
      return try await runWithConfirmation(["del"] + (isDirectory ? ["--prefix"] : []), [name], send) {
        "deleted \(Quoting.name(name))"
      }
    case .run(.copy(let source, let target, let isDirectory)):
      return try await runWithConfirmation(["cp"] + (isDirectory ? ["--prefix"] : []), [source, target], send) {
        "copied to \(Quoting.name(target))"
      }
    case .run(.restore(let key, let revision)):
      return try await runWithConfirmation(["revert", "--rev", "\(revision)"], [key], send) {
        "restored the value of revision \(revision)"
      }
    }
  }

  private func rank(below prefix: Data, by order: ListOrder, _ number: Int) async throws -> Browser.Reply {
    guard number > ranking.number else { return .none }  // A newer request has overtaken this one.
    ranking.task?.cancel()
    let task = Task { [etcd, revision] () -> Browser.Reply in
      if order == .name { return .none }  // Sorting by name needs no measurement.
      var entries = [EntryUsage]()
      var count = 0
      func trim() {
        entries = Array(order.sorted(entries) { ($0.name, $0.valueBytes, $0.count) }.prefix(Self.maxRankedEntries))
      }
      var scan = FilteredScan(KeyRange(prefix: prefix), on: etcd, at: revision) {}
      try await scan.measure(below: prefix) { entry in
        entries.append(entry)
        count += 1
        if entries.count == 4 * Self.maxRankedEntries { trim() }  // Trim in batches, because each trim sorts.
      }
      trim()
      return .ranking(entries, isWhole: count <= Self.maxRankedEntries)
    }
    ranking = (number, task)
    return try await withTaskCancellationHandler {
      try await task.value
    } onCancel: {
      task.cancel()
    }
  }

  private func names(below prefix: Data, _ number: Int) async throws -> Browser.Reply {
    var lister =
      listers[number]
      ?? DirectoryLister(below: prefix, on: etcd, at: revision, isLive: revision == 0)
    let names = try await lister.read()
    // Keep only the most recent listings. The older ones are for directories that the browser has left.
    listers = listers.filter { $0.key > number - Self.maxListers }
    listers[number] = lister
    return .names(names, frontier: lister.frontier, revision: lister.revision)
  }

  /// Reports changes until there are too many, or the browser follows another directory.
  private func follow(
    _ prefix: Data, from start: Int64, _ number: Int, _ send: @Sendable (Browser.Answer) -> Void
  ) async throws -> Browser.Reply {
    watch?.cancel()
    let range = KeyRange(prefix: prefix)
    let stream: WatchStream
    do throws(EtcdError) {
      // Disable the shell's outage reports, because the browser shows outages in its own status line.
      stream = try await WatchStream.$observer.withValue(nil) {
        await outcome { [etcd] () async throws(EtcdError) in
          try await etcd.watch(WatchCreateRequest(range, from: start))
        }
      }.get()
    } catch {
      guard error.code == .permissionDenied else { throw error }
      // The user may read only part of this directory, so poll it: the browser refreshes when a watch ends.
      try await Task.sleep(for: .seconds(3))
      return .watchEnded(hasMissedEvents: false)
    }
    watch = stream
    return try await withTaskCancellationHandler {
      var intervalStart = ContinuousClock.now
      var count = 0
      while let response = try await stream.responses.next(), !response.canceled {
        if response.startsNewHistory {
          stream.cancel()
          return .historyWentBack
        }
        if .now - intervalStart > .seconds(1) {
          intervalStart = .now
          count = 0
        }
        count += response.events.count
        if count > Self.maxChangesPerSecond {
          stream.cancel()
          return .watchEnded(hasMissedEvents: true)
        }
        if !response.events.isEmpty { send(.events(response.events, number: number)) }
      }
      return .watchEnded(hasMissedEvents: false)
    } onCancel: {
      stream.cancel()
    }
  }

  /// Runs a command, and shows its confirmation question in the browser. If it doesn't ask, it had nothing to change.
  private func runWithConfirmation(
    _ words: [String], _ keys: [Data], _ send: @escaping @Sendable (Browser.Answer) -> Void,
    successMessage: () -> String
  ) async throws -> Browser.Reply {
    let wasAsked = Atomic(false)
    let asker = Question.Asker { [confirmations] question in
      wasAsked.store(true, ordering: .relaxed)
      send(.question("\(question.text) [y/N]", facts: question.facts))
      return await confirmations.stream.first { _ in true } ?? false
    }
    try await Question.$askInView.withValue(asker) { try await run(words, keys, CollectedText()) }
    return .done(wasAsked.load(ordering: .relaxed) ? successMessage() : "nothing to change")
  }

  /// Runs a command as if it were typed, so that the shell's safety checks, such as read-only mode, apply.
  private func run(_ words: [String], _ keys: [Data], _ output: CollectedText) async throws {
    let session = invocation.session
    let typed = words.map { Word($0) } + [Word("--")] + keys.map { Word([UInt8]($0), origin: .quoted) }
    // Use a viewpoint without a current directory, because the browser's keys are absolute.
    try await session.run(
      session.table.parse(typed), from: Viewpoint(revision: revision),
      on: Console(sink: output, to: .terminal(isColored: false)))
  }
}
