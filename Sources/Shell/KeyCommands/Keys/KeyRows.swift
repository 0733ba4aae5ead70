import Essentials
import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal
import StoredValues

/// The rows of `get -w table`: a key with its size, revision, lease and the beginning of its value.
struct KeyRows {
  private static let beginnings = 12...60

  let kvs: [KeyValue]
  let showsValues: Bool

  /// The rows, with as much of the values as fits on the terminal.
  func records(for invocation: Invocation) -> Records {
    let keyWidth = kvs.map { Quoting.pastable($0.key).columnCount }.max() ?? 0
    // The other columns and the borders.
    let ages = invocation.knownAges
    let taken = keyWidth + (kvs.contains { $0.lease != 0 } ? 46 : 35) + (ages == nil ? 0 : 6)
    let free = invocation.audience == .person ? Terminal.size.map { $0.columns - taken } ?? 30 : 30
    let width = min(max(free, Self.beginnings.lowerBound), Self.beginnings.upperBound)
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
        (text, isCut) = ("(\(name.escapingControls))", false)
        return
      }
      // A character has at most four bytes.
      let limit = KeyRows.beginnings.upperBound * 4
      var head = value.prefix(limit).prefix { $0 != UInt8(ascii: "\n") }
      if head.count == limit {
        // The last character may be incomplete.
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
