import EtcdAPI
import EtcdServer

/// Reads a watch of one process until either ends.
final class WatchReader: @unchecked Sendable {
  private let watch: NodeWatch
  private let runtime: SimulatedRuntime
  private let receive: (WatchResponse) -> Void
  private var hasEnded = false

  /// - Parameter start: the first revision to report; 0 for the next.
  /// - Returns: nil if the node can't open a watch now.
  init?(
    _ keys: Range<Int>, from start: Int64, on process: Machine.Process, receive: @escaping (WatchResponse) -> Void
  ) {
    var request = WatchCreateRequest()
    let range = RangeRequest(keys)
    request.key = range.key
    request.rangeEnd = range.rangeEnd
    request.startRevision = start
    guard let watch = try? process.node?.openWatch(request, id: 0, by: .root) else { return nil }
    self.watch = watch
    self.runtime = process.runtime
    self.receive = receive
  }

  var isEnded: Bool { hasEnded || runtime.isEnded }

  func read() {
    while !isEnded {
      switch watch.poll() {
      case .response(let message): receive(message.response)
      case .behind: watch.replay()
      case .ended: hasEnded = true
      case .nothing:
        return watch.wake { [weak self, runtime] in
          runtime.perform { [weak self] in self?.read() }
        }
      }
    }
  }

  func requestProgress() { watch.requestProgress() }

  func cancel() {
    hasEnded = true
    watch.cancel()
  }
}
