import EtcdAPI
import EtcdState
import SwiftProtobuf
import Synchronization

/// The interface for a shell in the same process. It calls the node as root, and waits for each response.
extension EtcdNode: Etcd {
  /// The name of the only endpoint.
  public static let endpoint = "embedded"
  public var endpoints: [String] { [EtcdNode.endpoint] }

  /// Begins a request, and waits for its completion.
  public func answer<Response: Sendable>(
    _ begin: (@escaping Completion<Response>) -> Void
  ) async throws(EtcdError) -> Response {
    if Task.isCancelled { throw .cancelled }
    return try await withCheckedContinuation { continuation in
      begin { continuation.resume(returning: $0) }
    }.get()
  }

  public func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    let function = EtcdNode.function(for: rpc)
    return try await answer { function.answer(self, request, .root, $0) }
  }

  public func put(_ request: PutRequest) async throws(EtcdError) -> PutResponse {
    let isInMemory = replicator == nil
    if isInMemory, !Task.isCancelled { return try putInMemory(request) }
    return try await answer { put(request, by: .root, then: $0) }
  }

  public func leaseKeepAlive(_ request: LeaseKeepAliveRequest) async throws(EtcdError) -> LeaseKeepAliveResponse {
    try await answer { leaseKeepAlive(request, by: .root, then: $0) }
  }

  public func snapshot(
    _ request: SnapshotRequest, at endpoint: String
  ) async throws(EtcdError) -> ResponseStream<SnapshotResponse> {
    let sender = try await answer { openSnapshot(by: .root, then: $0) }
    return ResponseStream(sender)
  }

  public func watch(_ request: WatchCreateRequest) async throws(EtcdError) -> WatchStream {
    if Task.isCancelled { throw .cancelled }
    let watch = try openWatch(request, id: request.watchID, by: .root)
    return WatchStream(
      responses: ResponseStream(
        next: { () async throws(EtcdError) in try await watch.next() }, cancel: { watch.cancel() }),
      requestProgress: { () async throws(EtcdError) in watch.requestProgress() })
  }
}

extension ResponseStream<SnapshotResponse> {
  public init(_ sender: SnapshotSender) {
    self.init(next: { () throws(EtcdError) in sender.next() }, cancel: { sender.cancel() })
  }
}

extension NodeWatch {
  /// Waits for the next response of the watch; nil after the last.
  public func next() async throws(EtcdError) -> WatchResponse? {
    while true {
      if Task.isCancelled {
        cancel()
        throw .cancelled
      }
      switch poll() {
      case .response(let message): return message.response
      case .ended: return nil
      case .behind: replay()
      case .nothing:
        await withTaskCancellationHandler {
          await withCheckedContinuation { continuation in wake { continuation.resume() } }
        } onCancel: {
          cancel()
        }
      }
    }
  }
}
