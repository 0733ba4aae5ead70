import Essentials
import EtcdAPI
import GoText
import ShellLanguage
import ShellOutput
import ShellTerminal

/// Draws the browser.
///
///     cluster and directory      entry count, revision
///     entries  |  the value of the selected entry
///     question, message or filter
///     keyboard hints
extension Browser {
  private static let minimumSize = (columns: 40, rows: 8)
  /// The minimum screen width at which the value is shown beside the list.
  private static let splitViewMinimumWidth = 72

  private enum Style {
    static let directory = "1"  // Bold.
    static let dim = TerminalStyle.dim
    static let bad = TerminalStyle.bad
    static let good = TerminalStyle.good
    static let selected = "7"  // Inverse.
    static let changed = "1;33"  // Bold yellow.
  }

  // MARK: Dimensions

  var bodyHeight: Int { max(1, size.rows - 3) }  // Without the header, the status line and the footer.
  private var isNarrow: Bool { size.columns < Self.splitViewMinimumWidth }
  private var listWidth: Int { isNarrow ? size.columns : max(38, min(size.columns * 2 / 5, 70)) }
  private var sideWidth: Int { size.columns - listWidth - 2 }  // The divider takes two columns.
  /// The width available for a value's lines.
  var valueWidth: Int { (mode == .value || isNarrow) ? size.columns : sideWidth }
  /// The rows available for a value, below its key and two lines of metadata.
  var valueHeight: Int { max(1, bodyHeight - 2 - titleHeight) }
  private var titleHeight: Int { selection.map { title($0, width: valueWidth).count } ?? 1 }
  /// The maximum number of rows for a long key or message.
  private var longTextHeight: Int { max(1, bodyHeight / 4) }

  // MARK: The screen

  var lines: [ScreenLine] {
    guard size.columns >= Self.minimumSize.columns, size.rows >= Self.minimumSize.rows else {
      return [
        ScreenLine("too small: needs \(Self.minimumSize.columns)x\(Self.minimumSize.rows); q quits")
          .fitted(to: size.columns)
      ]
    }
    let (text, style) = status
    var bottom = text.rows(columns: size.columns, atMost: longTextHeight + 1).map { ScreenLine($0, style) } + [footer]
    if case .asking(_, let facts) = mode {
      let room = size.rows - 2 - bottom.count  // Leave room for the header and a blank line.
      let shown = facts.count > room ? facts.prefix(room - 1) + ["…"] : facts[...]
      bottom = [""] + shown.map { ScreenLine($0.withoutColors.shortened(to: size.columns)) } + bottom
    }
    // The bottom normally has two lines: the status and the footer. Any further lines cover the end of the body.
    return [header] + body.dropLast(bottom.count - 2) + bottom.map { $0.fitted(to: size.columns) }
  }

  private var hasAllEntries: Bool {
    if let ranking { return ranking.isWhole }
    return level.isComplete && (search?.isComplete ?? true)
  }

  private var header: ScreenLine {
    let revision = pastRevision ?? (newestRevision > 0 ? newestRevision : nil)
    var count = "\(rows.count)\(hasAllEntries ? "" : "+") \(rows.count == 1 ? "entry" : "entries")"
    if order != .name { count += ranking == nil ? ", measuring" : " by \(order.rawValue)" }
    let right = ScreenLine(revision.map { "\(count)  rev \($0)" } ?? "reading")
    var left = ScreenLine(place.name, place.style) + (place.isReadOnly ? " (read-only)  " : "  ")
    let width = size.columns - right.columnCount - 1
    let directory = level.prefix.isEmpty ? "all keys" : Quoting.name(level.prefix)
    left.add(directory.shortened(to: max(width - left.columnCount, 12)), Style.directory)
    return left.fitted(to: width) + " " + right
  }

  private var body: [ScreenLine] {
    switch mode {
    case .value: paddedToBody(value(width: size.columns), width: size.columns)
    case .help: paddedToBody(Self.keyboardHelp.map { ScreenLine($0) }, width: size.columns)
    case .past(let past): splitView(versions(past), difference(past))
    case .leases(let table): splitView(leases(table), keys(of: table))
    default: splitView(entries, sidePane)
    }
  }

  private func paddedToBody(_ lines: [ScreenLine], width: Int) -> [ScreenLine] {
    (0..<bodyHeight).map { ($0 < lines.count ? lines[$0] : ScreenLine()).fitted(to: width) }
  }

  private func splitView(_ list: [ScreenLine], _ side: @autoclosure () -> [ScreenLine]) -> [ScreenLine] {
    let left = paddedToBody(list, width: listWidth)
    if isNarrow { return left }
    return zip(left, paddedToBody(side(), width: sideWidth)).map { $0 + ScreenLine("│ ", Style.dim) + $1 }
  }

  // MARK: Entries

  private var entries: [ScreenLine] {
    if rows.isEmpty {
      let progress = filter.text.isEmpty ? "  reading" : "  no match in the first \(level.knownCount) entries"
      return [ScreenLine(hasAllEntries ? "  nothing here" : progress)]
    }
    return cursor.visible(count: rows.count, height: bodyHeight).map(entry(at:))
  }

  private func entry(at row: Int) -> ScreenLine {
    let name = rows[row]
    let isSelected = row == cursor.row
    let facts = measuredFacts(of: name)
    let (sign, style) =
      switch marks[name]?.change {
      case .added: ("+", Style.good)
      case .changed: ("~", Style.changed)
      case .deleted: ("-", Style.bad)
      case nil: (" ", isDirectory(name) ? Style.directory : "")
      }
    let count = isDirectory(name) ? " " + Self.rightAligned(facts.map { Self.abbreviated($0.count) } ?? "", 6) : ""
    let bytes = facts.map { ($0.isEstimate ? "~" : "") + sizeText(Int64($0.size)) } ?? ""
    let figures = count + " " + Self.rightAligned(bytes, 7) + " "
    let width = listWidth - figures.columnCount
    let neighbours = [row - 1, row + 1].filter(rows.indices.contains).map { shownName(rows[$0]) }
    let shown = shownName(name).distinguished(from: neighbours, columns: width - 2)  // After `>` and the sign.
    var line = ScreenLine((isSelected ? ">" : " ") + sign + shown, style).fitted(to: width)
    line.add(figures)
    return isSelected ? line.painted(Style.selected) : line
  }

  /// Replaces the estimated size of a large directory with the size that was measured for sorting.
  private func measuredFacts(of name: Data) -> KeyFacts? {
    guard var facts = facts[name], facts.isEstimate, let usage = ranking?.usage[name] else { return facts[name] }
    facts.size = usage.valueBytes
    facts.isEstimate = facts.count != usage.count  // Keys were added or deleted since the measurement.
    return facts
  }

  private func shownName(_ name: Data) -> String {
    name == level.prefix ? "." : Quoting.name(name.dropFirst(level.prefix.count))
  }

  /// A number in at most six columns: `1204`, `1.2M`.
  private static func abbreviated(_ count: Int) -> String {
    count < 1_000_000 ? "\(count)" : decimal(Double(count) / 1_000_000, places: 1) + "M"
  }

  private static func rightAligned(_ text: String, _ width: Int) -> String {
    String(repeating: " ", count: max(0, width - text.columnCount)) + text
  }

  // MARK: The value

  private var sidePane: [ScreenLine] {
    guard let name = selection else { return [] }
    return isDirectory(name) ? contents(of: name) : value(width: sideWidth)
  }

  private func title(_ key: Data, width: Int) -> [ScreenLine] {
    Quoting.name(key).rows(columns: width, atMost: longTextHeight).map { ScreenLine($0, TerminalStyle.key) }
  }

  /// The side pane for a directory: its key count, its size and its first keys.
  private func contents(of name: Data) -> [ScreenLine] {
    var lines = title(name, width: sideWidth)
    guard let facts = measuredFacts(of: name) else { return lines }
    let about = facts.isEstimate ? "about " : ""
    lines.append(ScreenLine("\(keyCount(facts.count)), \(about)\(sizeText(Int64(facts.size)))", Style.dim))
    lines.append("")
    for kv in facts.sample {
      var line = ScreenLine(Quoting.name(kv.key.dropFirst(name.count)).shortened(to: sideWidth), TerminalStyle.key)
      let firstLine = Quoting.pastable(kv.value.prefix { $0 != UInt8(ascii: "\n") })
      line.add("  " + (facts.secretKeys.contains(kv.key) ? ValuePreview.hidden : firstLine))
      lines.append(line)
    }
    if facts.count > facts.sample.count {
      lines.append(ScreenLine("… \(facts.count - facts.sample.count) more", Style.dim))
    }
    return lines
  }

  private func value(width: Int) -> [ScreenLine] {
    guard let kv = selectedKey else { return selection.map { title($0, width: width) } ?? [] }
    let facts = "\(sizeText(Int64(kv.value.count)))  revision \(kv.modRevision)  version \(kv.version)"
    let timeLeft = leaseOfKey.flatMap { $0.id == kv.lease ? $0.facts.remaining(at: time) : nil }
    let lease = kv.lease == 0 ? "" : "lease \(leaseText(kv.lease))" + (timeLeft.map { ", \($0) s left" } ?? "")
    let heading = title(kv.key, width: width) + [ScreenLine(facts, Style.dim), ScreenLine(lease, Style.dim)]
    guard let document else { return heading }
    let isRevealed = mode == .value && openedKey == kv.key
    if document.mayBeSecret, !isRevealed {
      return heading + [ScreenLine(ValuePreview.hidden, Style.dim), ScreenLine("press Enter to show it", Style.dim)]
    }
    return heading + (scroll..<min(document.count, scroll + valueHeight)).map { document[$0] }
  }

  // MARK: Earlier values

  private func versions(_ past: PastValues) -> [ScreenLine] {
    let count = past.values.count
    var lines = past.cursor.visible(count: count, height: bodyHeight).map { row in
      let kv = past.values[row]
      let isSelected = row == past.cursor.row
      let text = "\(isSelected ? ">" : " ") rev \(kv.modRevision)  version \(kv.version)"
      return ScreenLine(text, isSelected ? Style.selected : "").fitted(to: listWidth - 10)
        + ScreenLine(Self.rightAligned(sizeText(Int64(kv.value.count)), 8), isSelected ? Style.selected : "")
    }
    if lines.count < bodyHeight { lines.append(ScreenLine("  \(past.end ?? "reading")", Style.dim)) }
    return lines
  }

  private func difference(_ past: PastValues) -> [ScreenLine] {
    var lines = [ScreenLine(Quoting.name(past.key).shortened(to: sideWidth), TerminalStyle.key), ""]
    for line in past.summary { lines += ScreenLine(line, TerminalStyle.heading).hardWrapped(to: sideWidth) }
    if !past.summary.isEmpty { lines.append("") }
    for line in past.difference ?? [] {
      func add(_ sign: String, _ text: Data, _ style: String = "") {
        let lineText = sign + Quoting.pastable(text, keepsLines: true).replacing("\t", with: "    ")
        lines += ScreenLine(lineText, style).hardWrapped(to: sideWidth)
      }
      switch line {
      case .removed(let text): add("-", text, Style.bad)
      case .added(let text): add("+", text, Style.good)
      case .kept(let text): add(" ", text)
      case .skipped(let old, let new): add("@@ ", Data("-\(old) +\(new) @@".utf8), Style.dim)
      case .notCompared: add("", Data(LineDifference.notComparedNote.utf8), Style.dim)
      }
    }
    return Array(lines.prefix(2) + lines.dropFirst(2 + past.scroll))  // The two title lines don't scroll.
  }

  // MARK: Leases

  private func leases(_ table: LeaseTable) -> [ScreenLine] {
    guard let leases = table.leases else { return [ScreenLine("  reading")] }
    if leases.isEmpty { return [ScreenLine("  no leases")] }
    return table.cursor.visible(count: leases.count, height: bodyHeight).map { row in
      let facts = table.facts[leases[row]]
      let isSelected = row == table.cursor.row
      let timeLeft = facts.map { $0.timeToLive < 0 ? "expired" : "\($0.remaining(at: time)) s of \($0.granted)" } ?? ""
      return ScreenLine(
        "\(isSelected ? ">" : " ") \(leaseText(leases[row])) " + Self.rightAligned(timeLeft, listWidth - 20),
        isSelected ? Style.selected : "")
    }
  }

  private func keys(of table: LeaseTable) -> [ScreenLine] {
    guard let facts = table.selected.flatMap({ table.facts[$0] }) else { return [] }
    return [ScreenLine("\(keyCount(facts.keys.count)) attached", Style.dim), ""]
      + facts.keys.prefix(bodyHeight).map { ScreenLine(Quoting.name($0).shortened(to: sideWidth), TerminalStyle.key) }
  }

  // MARK: The last two lines

  private var status: (text: String, style: String) {
    switch mode {
    case .filtering: return ("/\(filter.text)_", "")
    case .asking(let question, _): return (question, Style.changed)
    case .copying(let name, let entry): return ("copy \(Quoting.name(name)) to: \(entry.text)_", "")
    default: break
    }
    if let problem { return (problem, Style.bad) }
    if let message { return (message, "") }
    return (filter.text.isEmpty ? "" : "/\(filter.text)  (Esc shows all)", Style.dim)
  }

  /// The keyboard hints. On a narrow screen, hints are dropped from the right, but the last two always stay.
  private var footer: ScreenLine {
    var hints =
      switch mode {
      case .list:
        ["/ filter", "s sort", "h history", "e edit", "d delete", "c copy", "x hex", "l leases", "? help", "q quit"]
      case .value: ["Esc back", "x hex", "h history", "e edit"]
      case .filtering: ["Enter apply", "Esc show all"]
      case .asking: ["y yes", "any other key: no"]
      case .copying: ["Enter copy", "Esc cancel"]
      case .past: ["[ ] scroll the diff", "r restore this value", "Esc back"]
      case .leases: ["Enter go to its first key", "r refresh", "Esc back"]
      case .help: ["any key: back"]
      }
    while hints.count > 2, hints.joined(separator: "  ").count > size.columns { hints.remove(at: hints.count - 3) }
    return ScreenLine(hints.joined(separator: "  "))
  }

  private static let keyboardHelp = """
    Up Down PgUp PgDn Home End   move; also k j g G
    Enter, Right                 open the directory, or show the value full width
    Left, Backspace              go to the parent directory
    /                            filter the entries by name
    s                            sort by size, by number of keys or by name
    h                            show the key's history; r restores a version
    e                            edit the value in your editor
    d                            delete the key or directory
    c                            copy to another name
    x                            toggle the hexadecimal view
    l                            list the leases and their remaining time
    r                            refresh
    q, Ctrl-C                    quit

    + new   ~ changed   - deleted (in the last few seconds)
    Sizes count only the values. ~ before a size marks an estimate.
    """.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
}
