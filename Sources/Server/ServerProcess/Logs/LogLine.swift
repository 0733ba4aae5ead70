import GoText
import Logging

/// The contents of one line of the log.
struct LogLine {
  var level: Logger.Level
  var time: WallTime
  /// `Module/File.swift:12`
  var caller: String
  var message: String
  var metadata: Logger.Metadata

  /// The line in a format, with its line end.
  func bytes(_ format: ZapLogHandler.Format) -> [UInt8] {
    var line = JSONLine()
    switch format {
    case .json:
      line.beginObject()
      line.member("level", level.zapName)
      line.member("ts", time.text)
      line.member("caller", caller)
      line.member("msg", message)
      for (key, value) in metadata.sorted(by: { $0.key < $1.key }) { line.member(key, value) }
      line.endObject()
    case .console:
      line.plain("\(time.text)\t\(level.zapName)\t\(caller)\t")
      line.plain(message)
      if !metadata.isEmpty {
        line.plain("\t")
        line.value(.dictionary(metadata))
      }
    }
    line.plain("\n")
    return line.bytes
  }
}

extension Logger.Level {
  /// The name of the level in zap, etcd's logging library.
  var zapName: String {
    switch self {
    case .trace, .debug: "debug"
    case .info, .notice: "info"
    case .warning: "warn"
    case .error: "error"
    case .critical: "fatal"
    }
  }

  /// Reads the value of `--log-level`.
  init?(zapName: String) {
    switch zapName.lowercased() {
    case "debug": self = .debug
    case "info", "": self = .info
    case "warn": self = .warning
    case "error": self = .error
    case "dpanic", "panic", "fatal": self = .critical
    default: return nil
    }
  }
}

/// Writes valid JSON on one line.
struct JSONLine {
  private(set) var bytes: [UInt8] = []
  /// Whether a comma is due before the next member or element.
  private var needsComma = false

  mutating func beginObject() { open("{") }
  mutating func endObject() { close("}") }

  private mutating func open(_ bracket: Unicode.Scalar) {
    bytes.append(UInt8(ascii: bracket))
    needsComma = false
  }

  private mutating func close(_ bracket: Unicode.Scalar) {
    bytes.append(UInt8(ascii: bracket))
    needsComma = true
  }

  private mutating func key(_ key: String) {
    separate()
    string(key)
    bytes.append(UInt8(ascii: ":"))
  }

  private mutating func separate() {
    if needsComma { bytes.append(UInt8(ascii: ",")) }
    needsComma = true
  }

  mutating func member(_ name: String, _ text: String) {
    key(name)
    string(text)
  }

  mutating func member(_ name: String, _ value: Logger.MetadataValue) {
    key(name)
    self.value(value)
  }

  /// Appends text without quotes or escapes.
  mutating func plain(_ text: String) { bytes.append(contentsOf: text.utf8) }

  mutating func value(_ value: Logger.MetadataValue) {
    switch value {
    case .string(let text): string(text)
    case .stringConvertible(let item): scalar(item)
    case .array(let items):
      open("[")
      for item in items {
        separate()
        self.value(item)
      }
      close("]")
    case .dictionary(let members):
      open("{")
      for (name, item) in members.sorted(by: { $0.key < $1.key }) { member(name, item) }
      close("}")
    }
  }

  /// Writes numbers and booleans as in JSON, durations as Go prints them, and everything else as a string.
  private mutating func scalar(_ item: any CustomStringConvertible) {
    switch item {
    case let flag as Bool: plain(flag ? "true" : "false")
    case let number as any BinaryInteger: plain("\(number)")
    case let number as any BinaryFloatingPoint:
      let number = Double(number)
      // JSON has no infinity.
      if number.isFinite { plain("\(number)") } else { string("\(number)") }
    case let duration as Duration: string(GoValue.text(duration))
    default: string(item.description)
    }
  }

  private mutating func string(_ text: String) { plain(GoValue.readableJSON(text)) }
}
