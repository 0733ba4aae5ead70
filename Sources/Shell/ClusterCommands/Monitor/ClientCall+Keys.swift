import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage
import ShellOutput

extension ClientCall.Keys {
  private var range: KeyRange { KeyRange(key: key, end: rangeEnd) }

  /// True if the range includes any key with this prefix. The filter applies only if the range is a single key.
  func overlaps(prefix: Data, _ filter: KeyFilter) -> Bool {
    guard key.starts(with: prefix) || range.contains(prefix) else { return false }
    return !range.isSingleKey || filter.contains(key)
  }

  /// `/app/port`, `/app/*` for a prefix, `/a../c` for a range, and `/a..` for a range without an end.
  var text: String {
    if range == .all { return "*" }
    let start = Quoting.pastable(key)
    if range.isSingleKey { return start }
    if range == KeyRange(prefix: key) { return "\(start)*" }
    return range == KeyRange(from: key) ? "\(start).." : "\(start)..\(Quoting.pastable(rangeEnd))"
  }
}

extension Records {
  init(_ ranges: [ClientCall.Keys]) {
    self.init(
      ["key", "range end"], rows: ranges.map { [.key($0.key), $0.rangeEnd.isEmpty ? .nothing : .key($0.rangeEnd)] })
  }
}
