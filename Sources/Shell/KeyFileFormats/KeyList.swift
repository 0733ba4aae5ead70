import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// Collects the keys of a file. It reports a key with two different values, because that is probably a mistake.
struct KeyList {
  private(set) var keys: [KeyValue] = []
  /// Where each key first occurred. Keyed by byte arrays, because `Data` hashes only its first 80 bytes.
  private var seen: [[UInt8]: (index: Int, line: Int?)] = [:]

  /// - Parameter lastWins: true to keep the last value of a repeated key and warn, instead of throwing.
  mutating func add(
    _ key: Data, _ value: Data, line: Int?, lastWins: Bool = false, _ text: inout KeyFileText
  ) throws(ShellError) {
    guard !key.isEmpty else { throw text.flaw("has an empty key", line: line) }
    guard let first = seen[Array(key)] else {
      // Only the key is metered. The value was counted with the file's text, but nesting can make a key far longer.
      try text.meter.add(key: key.count, value: 0)
      seen[Array(key)] = (keys.count, line)
      return keys.append(KeyValue(key, value))
    }
    if keys[first.index].value == value { return }
    let problem = "repeats the key \(Quoting.shown(Array(key))) with a different value"
    guard lastWins else {
      throw text.flaw(
        problem, cause: first.line.map { "the first value is on line \($0)" },
        remedy: "remove one of the two entries",
        line: line)
    }
    try text.warn("\(problem); the last value is used", kind: problem, line: line)
    keys[first.index].value = value
  }
}
