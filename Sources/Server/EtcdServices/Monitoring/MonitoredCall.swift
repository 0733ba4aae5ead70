import Essentials
import EtcdAPI
import GRPCWire
import NIOCore

/// Summarises a call for a `CallMonitor`.
final class MonitoredCall: CallInspector {
  private var summary: ClientCall
  private let monitor: CallMonitor
  private let reportsEachResponse: Bool
  /// When the oldest unanswered request arrived.
  private var waitingSince: NIODeadline? = .now()
  private var unansweredCount = 0

  /// - Parameter reportsEachResponse: true for a stream that stays open. Other calls are reported once, at their end.
  init(_ summary: ClientCall, _ monitor: CallMonitor, reportsEachResponse: Bool) {
    self.summary = summary
    self.monitor = monitor
    self.reportsEachResponse = reportsEachResponse
  }

  func received(_ message: ByteBuffer) {
    unansweredCount += 1
    guard unansweredCount == 1 else { return }  // The summary and the timer belong to the oldest unanswered request.
    waitingSince = .now()
    // Ignore decoding errors: the service rejects a malformed request, and `ended` then reports its status.
    try? summary.describe(request: message)
  }

  func sent(_ message: UnsafeRawBufferPointer) {
    if monitor.isActive { summary.describe(response: ResponseNumbers(message)) }
    guard reportsEachResponse else { return }
    publish()
    unansweredCount = max(0, unansweredCount - 1)
    if unansweredCount == 0 { waitingSince = nil }
  }

  func ended(_ status: GRPCStatus) {
    if reportsEachResponse, status.isNormalEndOfStream { return }
    if status.code != .ok { summary.describe(failure: status) }
    publish()
  }

  private func publish() {
    guard monitor.isActive else { return }
    summary.time = .now
    summary.duration = waitingSince.map { Duration(.now() - $0) }
    monitor.publish(summary)
  }
}

extension GRPCStatus {
  /// Clients usually end a stream by cancelling it, or by closing the connection.
  var isNormalEndOfStream: Bool {
    if case .local(.connectionClosed, _) = origin { return true }
    return code == .ok || code == .cancelled
  }
}
