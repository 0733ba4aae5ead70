import EtcdAPI
import EtcdServer
import Logging

extension CallMonitor {
  /// A monitor that logs every call, as etcd does with `--log-level debug`; nil at other levels.
  public static func debugLog(_ logger: Logger) -> CallMonitor? {
    guard logger.logLevel <= .debug else { return nil }
    let monitor = CallMonitor()
    monitor.subscribe { call in
      let request = call.keys.map { loggedKeys($0.key, $0.rangeEnd) } + call.arguments
      var metadata: Logger.Metadata = [
        "remote": "\(call.client)", "response type": "\(call.path)",
        "request content": "\(request.joined(separator: " "))", "result": "\(call.result)",
      ]
      metadata["time spent"] = call.duration.map { .stringConvertible($0) }
      logger.debug("request stats", metadata: metadata)
    }
    return monitor
  }
}
