import EtcdAPI

/// A page that is requested before a scan needs it. The request is cancelled when the scan drops it.
final class PrefetchedPage: Sendable {
  let range: KeyRange
  private let task: Task<Result<(response: RangeResponse, time: Duration), EtcdError>, Never>

  init(_ request: RangeRequest, atMost bytes: Int?, on etcd: any Etcd) {
    range = request.range
    task = Task {
      let start = ContinuousClock.now
      return await outcome { () async throws(EtcdError) in (try await etcd.range(request, atMost: bytes), .now - start)
      }
    }
  }

  deinit { task.cancel() }

  func answer() async throws(EtcdError) -> (response: RangeResponse, time: Duration) {
    try await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }.get()
  }
}

/// A read of any size, whose keys are taken as they arrive. It is cancelled when the scan drops it.
final class PageStream: Sendable {
  private let parts: ResponseStream<RangeResponse>

  /// Starts the read; fails if the server refuses. A request without a limit uses `RangeStream`, which needs etcd 3.7.
  init?(_ request: RangeRequest, window: Int, from reader: any RemoteReader) async {
    guard let parts = try? await reader.parts(of: request, isStreamed: request.limit == 0, window: window) else {
      return nil
    }
    self.parts = parts
  }

  deinit { parts.cancel() }

  /// Returns the next part, or nil if the stream has failed or ended. Only the last part has a header.
  func next() async -> RangeResponse? { try? await parts.next() }

  /// All parts as one response. Unlike a call, this may take as long as bytes keep arriving.
  func whole() async -> RangeResponse? {
    var keys: [KeyValue] = []
    while var part = await next() {
      keys += part.kvs
      guard part.hasHeader else { continue }
      part.kvs = keys
      return part
    }
    return nil
  }
}
