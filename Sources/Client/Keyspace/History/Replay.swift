import Essentials
import EtcdAPI

/// The past events of a watch. A silence doesn't mean that they are over: a large response may be on its way. These do:
///
/// - an event of the last revision, or of a later one
/// - the answer to a progress request, from etcd 3.4.31 and 3.5.13 on; before, it could overtake the events
/// - from older releases, a response with fewer revisions than etcd sends at once
package struct Replay: Sendable {
  package enum End: Equatable {
    case complete
    /// The server went quiet, and has no way to say that it is done.
    case unconfirmed
    case compacted(Int64)
  }

  /// etcd's `watchBatchMaxRevs`.
  private static let batchSize = 1000
  /// A member gives a watch the ID that was asked for. etcd's gRPC proxy doesn't, and it answers no progress request.
  private static let watchID: Int64 = 7
  /// etcd sends past events at this interval.
  private static let tick = Duration.milliseconds(100)

  let range: KeyRange
  let etcd: any Etcd
  /// A revision that is known to have an event; 0 if none is.
  let known: Int64
  let last: Int64

  package init(range: KeyRange, etcd: any Etcd, known: Int64, last: Int64) {
    (self.range, self.etcd, self.known, self.last) = (range, etcd, known, last)
  }

  package func run(from first: Int64, _ show: (KeyHistory.Entry) async throws -> Void) async throws -> End {
    // A store begins empty at revision 1.
    if last <= 1 { return .complete }
    let server = known == last ? Server() : try await Server(of: etcd)
    let stream = try await etcd.watch(
      .with { ($0.key, $0.rangeEnd, $0.startRevision, $0.watchID) = (range.key, range.end, first, Self.watchID) })
    var waiting: Task<Void, any Error>?
    defer {
      waiting?.cancel()
      stream.cancel()
    }
    return try await withTaskCancellationHandler {
      var (seen, isProxied) = (first - 1, false)
      while let response = try await stream.responses.next() {
        waiting?.cancel()
        if response.canceled {
          guard response.compactRevision > 0 else { throw EtcdError(.cancelled, response.cancelReason) }
          return .compacted(response.compactRevision)
        }
        for event in response.events where event.kv.modRevision <= last {
          try await show(KeyHistory.Entry(type: event.type, kv: event.kv, revision: event.kv.modRevision))
        }
        seen = response.events.last?.kv.modRevision ?? seen
        if response.created { isProxied = response.watchID != Self.watchID }
        if seen >= last { return .complete }
        let confirms = server.reportsProgress && !isProxied
        if !response.created, seen >= known, response.header.revision >= last {
          if response.events.isEmpty { return confirms ? .complete : .unconfirmed }
          let isShort = Set(response.events.map(\.kv.modRevision)).count < Self.batchSize
          if isShort, server.sendsFullBatches, !confirms { return .complete }
        }
        waiting = Task { [seen, isProxied] in
          do {
            try await wait(on: stream, mayEnd: seen >= known, confirms: confirms, isProxied: isProxied)
          } catch  where !Task.isCancelled {
            stream.cancel()
            throw error
          }
        }
      }
      try Task.checkCancellation()
      waiting?.cancel()
      if case .failure(let error as EtcdError)? = await waiting?.result { throw error }
      return .unconfirmed
    } onCancel: {
      stream.cancel()
    }
  }

  /// Runs between two responses. Asks for the end, and throws if the cluster has gone, for which a watch would wait.
  private func wait(on stream: WatchStream, mayEnd: Bool, confirms: Bool, isProxied: Bool) async throws {
    for ticks in 1... {
      // etcd drops the request of a watch that is still behind.
      if mayEnd, confirms { try await stream.requestProgress() }
      try await Task.sleep(for: Self.tick)
      if mayEnd, !confirms, ticks % 4 == 0 {
        // etcd opens no watch while it reads history. The progress answer then queues behind what it has read.
        try await etcd.watch(.with { $0.key = range.key }).cancel()
        try await Task.sleep(for: Self.tick)
        if !isProxied { try await stream.requestProgress() } else if ticks >= 16 { return stream.cancel() }
      }
      if ticks % 50 == 0 {
        _ = try await CommandTimeout.$current.withValue(.seconds(30)) { try await etcd.currentRevision() }
      }
    }
  }

  /// The signs of an end that the server gives.
  private struct Server {
    var reportsProgress = false
    var sendsFullBatches = false

    init() {}

    init(of etcd: any Etcd) async throws(EtcdError) {
      let version: String
      do throws(EtcdError) {
        version = try await etcd.call(RPCs.status, StatusRequest()).version
      } catch {
        guard error.code == .permissionDenied else { throw error }
        // Only recent releases keep their status from users.
        reportsProgress = true
        return
      }
      let numbers = version.split { !$0.isNumber }.prefix(3).compactMap { Int($0) }
      reportsProgress = !numbers.lexicographicallyPrecedes(numbers.starts(with: [3, 4]) ? [3, 4, 31] : [3, 5, 13])
      // etch's own members end a batch by its size.
      sendsFullBatches = version != EtcdRelease.version
    }
  }
}
