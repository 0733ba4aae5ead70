import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal
import StoredValues

/// The rows of `get -w table`: a key with its size, revision, lease and the beginning of its value.
struct KeyRows {
  private static let previewWidths = 12...60
  private static let defaultPreviewWidth = 30
  /// The borders, and the size, revision and lease columns when no key has a lease.
  private static let fixedWidth = 35
  /// How much wider a lease ID is than its column heading.
  private static let extraLeaseWidth = 11
  private static let ageWidth = 6

  let kvs: [KeyValue]
  let showsValues: Bool

  /// The rows, with as much of the values as fits on the terminal.
  func records(for invocation: Invocation) -> Records {
    let keyWidth = kvs.map { Quoting.pastable($0.key).columnCount }.max() ?? 0
    let ages = invocation.knownAges
    var usedWidth = keyWidth + Self.fixedWidth
    if kvs.contains(where: { $0.lease != 0 }) { usedWidth += Self.extraLeaseWidth }
    if ages != nil { usedWidth += Self.ageWidth }
    var availableWidth = Self.defaultPreviewWidth
    if invocation.personReadsResults, let size = Terminal.size { availableWidth = size.columns - usedWidth }
    let width = min(max(availableWidth, Self.previewWidths.lowerBound), Self.previewWidths.upperBound)
    return Records(
      ["key", "size", "revision", "lease"] + (ages == nil ? [] : ["age"]) + ["beginning"],
      rows: kvs.map { kv in
        var row: [Records.Field] = [
          .key(kv.key), .size(Int64(kv.value.count)), .count(kv.modRevision),
          kv.lease == 0 ? .nothing : .text(leaseText(kv.lease)),
        ]
        if let ages { row.append(ages.age(of: kv.modRevision).map { .text($0) } ?? .nothing) }
        return row + [showsValues ? .text(Beginning(of: kv.value).cut(to: width)) : .nothing]
      })
  }

  /// The first line of a value.
  private struct Beginning {
    var text: String
    var isCut: Bool

    init(of value: Data) {
      if value.starts(with: "k8s".utf8), let name = KubernetesObject(value)?.kind ?? EncryptedValue(value)?.description
      {
        text = "(\(name.escapingControls))"
        isCut = false
        return
      }
      // A character has at most four bytes.
      let limit = KeyRows.previewWidths.upperBound * 4
      var head = value.prefix(limit).prefix { $0 != UInt8(ascii: "\n") }
      if head.count == limit {
        // Drop the last UTF-8 sequence, which may be incomplete: its continuation bytes, and then its leading byte.
        while let last = head.last, last & 0xc0 == 0x80 { head.removeLast() }
        if let last = head.last, last >= 0xc0 { head.removeLast() }
      }
      text = Quoting.pastable(head)
      isCut = head.count < value.count
    }

    func cut(to columns: Int) -> String {
      let shown = text.prefix(columns: columns - 1)
      return shown.utf8.count < text.utf8.count || isCut ? shown + "…" : shown
    }
  }
}
