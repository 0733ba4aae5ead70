import Logging

/// Writes log lines in the format of etcd's logger, so that tools for etcd's logs can read them.
///
///     json     {"level":"info","ts":"2021-11-24T16:07:19.123Z","caller":"Module/File.swift:12","msg":"…","key":…}
///     console  2021-11-24T16:07:19.123Z	info	Module/File.swift:12	…	{"key":…}
///
/// Keys are sorted, because `Logger.Metadata` has no order.
public struct ZapLogHandler: LogHandler {
  public enum Format: String, Sendable {
    case json, console
  }

  public var metadata: Logger.Metadata = [:]
  public var metadataProvider: Logger.MetadataProvider?
  public var logLevel: Logger.Level
  private let format: Format
  private let sink: LogSink

  init(to sink: LogSink, format: Format = .json, logLevel: Logger.Level = .info) {
    self.sink = sink
    self.format = format
    self.logLevel = logLevel
  }

  public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  public func log(event: LogEvent) {
    var all = metadata
    if let provided = metadataProvider?.get() { all.merge(provided) { $1 } }
    if let own = event.metadata { all.merge(own) { $1 } }
    if let error = event.error { all["error"] = "\(error)" }
    sink.write(
      LogLine(
        level: event.level, time: .now, caller: "\(event.file):\(event.line)", message: "\(event.message)",
        metadata: all
      ).bytes(format))
  }
}
