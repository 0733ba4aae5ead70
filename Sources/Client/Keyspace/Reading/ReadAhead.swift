import EtcdAPI

/// A page that is requested before a scan needs it. The request is cancelled when the scan drops it.
final class EarlyPage: Sendable {
  let range: KeyRange
  private let task: Task<(response: RangeResponse, time: Duration)?, Never>

  init(_ request: RangeRequest, on etcd: any Etcd) {
    range = request.range
    task = Task {
      let start = ContinuousClock.now
      return (try? await etcd.range(request)).map { ($0, .now - start) }
    }
  }

  deinit { task.cancel() }

  /// Nil after any failure.
  func answer() async -> (response: RangeResponse, time: Duration)? {
    await withTaskCancellationHandler {
      await task.value
    } onCancel: {
      task.cancel()
    }
  }
}

/// The rest of a scan, which the server sends without being asked for each page. It is cancelled when the scan drops it.
final class PageStream: Sendable {
  private let parts: ResponseStream<RangeStreamResponse>

  /// Nil if the server refuses, as etcd before 3.7 does.
  init?(_ request: RangeRequest, from reader: any RemoteReader) async {
    guard let parts = try? await reader.parts(of: request) else { return nil }
    self.parts = parts
  }

  deinit { parts.cancel() }

  /// Nil after any failure, and if the stream ends before its last part.
  func next() async -> (keys: [KeyValue], isLast: Bool)? {
    guard let part = (try? await parts.next())?.rangeResponse else { return nil }
    return (part.kvs, part.hasHeader && !part.more)
  }
}
