import Essentials
import EtcdAPI
import ShellOutput
import ShellTerminal
import StoredValues

/// The earlier values of a key, from the newest back, as far as they have been read.
///
/// Each older value is found by reading the key just before the newer value's mod revision. A watch from the first
/// revision would instead make the server scan the history of all keys.
struct PastValues: Sendable, Equatable {
  let key: Data
  private(set) var values: [KeyValue]
  /// The reason why there are no older values; nil if there may be some.
  private(set) var end: String?
  var cursor = ListCursor()
  var scroll = 0
  /// The difference between the selected value and the one before it; nil until both have been read.
  private(set) var difference: [LineDifference.Line]?
  /// The value's changed fields, as `log` lists them. They precede the diff, which may start with metadata.
  private(set) var summary: [String] = []
  /// The selected row and the progress of reading when `compare` last ran, so that it can skip repeated work.
  private var compared: Compared?

  private struct Compared: Sendable, Equatable {
    var row: Int
    var count: Int
    var isComplete: Bool
  }

  init(of kv: KeyValue) {
    key = kv.key
    values = []
    add(kv)
  }

  /// The revision at which the next older value can be read; nil if there is none.
  var next: Int64? { end == nil ? values.last.map { $0.modRevision - 1 } : nil }

  mutating func add(_ kv: KeyValue?) {
    if let kv { values.append(kv) }
    if kv == nil || kv?.version == 1 { end = "key created; try `log` for more" }
  }

  mutating func endAtCompaction() { end = "older revisions were compacted" }

  /// Updates `difference` and `summary` if the selection has moved or reading has progressed.
  mutating func compare(decodes: Bool) {
    let row = cursor.row
    let current = Compared(row: row, count: values.count, isComplete: end != nil)
    if compared == current { return }
    compared = current
    summary = []
    let hasOlderValue = row + 1 < values.count
    if !hasOlderValue, end == nil {
      difference = nil  // Wait until the older value has been read.
      return
    }
    let value = values[row].value
    if hasOlderValue {
      let (before, after) = LineDifference.comparable(values[row + 1].value, value, decodes: decodes)
      difference = LineDifference.lines(from: before, to: after)
      guard decodes, StructuredValue(value) != nil else { return }
      let change = ValueChange(from: values[row + 1].value, to: value, isNew: false, style: TerminalStyle(color: false))
      let indentedLines = change.lines(after: "")  // Without a heading.
      summary = indentedLines.map { String($0.drop(while: \.isWhitespace)) }.filter { !$0.isEmpty }
    } else {
      difference = LineDifference.lines(from: nil, to: decodes ? Data(readable(value).utf8) : value)
    }
  }
}
