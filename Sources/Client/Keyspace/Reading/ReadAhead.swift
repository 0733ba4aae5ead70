import EtcdAPI

/// A page that is requested before a scan needs it. The request is cancelled when the scan drops it.
final class EarlyPage: Sendable {
  let range: KeyRange
  private let task: Task<(response: RangeResponse, time: Duration)?, Never>

  init(_ request: RangeRequest, atMost bytes: Int?, on etcd: any Etcd) {
    range = request.range
    task = Task {
      let start = ContinuousClock.now
      return (try? await etcd.range(request, atMost: bytes)).map { ($0, .now - start) }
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
  /// - Parameter bytes: the size of the largest part that is accepted.
  init?(_ request: RangeRequest, atMost bytes: Int, from reader: any RemoteReader) async {
    let parts = await ResponseLimit.$bytes.withValue(bytes) { try? await reader.parts(of: request) }
    guard let parts else { return nil }
    self.parts = parts
  }

  deinit { parts.cancel() }

  /// Nil after any failure, and if the stream ends before its last part.
  func next() async -> (keys: [KeyValue], isLast: Bool)? {
    guard let part = (try? await parts.next())?.rangeResponse else { return nil }
    return (part.kvs, part.hasHeader && !part.more)
  }
}
