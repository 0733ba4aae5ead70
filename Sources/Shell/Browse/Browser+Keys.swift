import Essentials
import EtcdAPI
import Keyspace
import LineEditing
import ShellTerminal

extension Browser {
  /// Handles a keystroke according to the current mode.
  mutating func press(_ key: Key) {
    if progress == .editing { return }
    if key == .controlC {
      isFinished = true
      return
    }
    message = nil
    isJumpingToEnd = false
    // A key that is pressed before a command's confirmation question appears cancels that command.
    let isAsking = if case .asking = mode { true } else { false }
    if progress == .preparing, !isAsking { progress = .abandoned }
    switch mode {
    case .list: pressInList(key)
    case .value: pressInValue(key)
    case .filtering: pressInFilter(key)
    case .asking:
      mode = .list
      answer(isYes: key.isYes)
    case .copying(let name, let entry): press(key, copying: name, to: entry)
    case .past(let past): press(key, in: past)
    case .leases(let table): press(key, in: table)
    case .help: mode = .list  // Any key closes the keyboard help.
    }
  }

  private mutating func pressInList(_ key: Key) {
    if cursor.move(by: key, count: rows.count, height: bodyHeight) {
      selected = selection  // Pin the cursor to this entry, in case rows are inserted above it.
      isJumpingToEnd = key == .end || key == .scalar("G")
      return
    }
    switch key {
    case .scalar("q"):  // Quit, but let a running write finish first.
      if case .writing = progress { progress = .writing(thenQuits: true) } else { isFinished = true }
    case _ where key.isReturn || key == .right || key == .scalar("\t"):
      guard let name = selection else { return }
      openedKey = name
      if isDirectory(name) { open(name) } else { mode = .value }
    case .escapeKey where !filter.text.isEmpty: setFilter(TextEntry(text: ""))
    case .left, .backspaceKey, .controlH, .escapeKey:
      if let parent { open(parent, selecting: level.prefix) }
    case .scalar("/"): mode = .filtering
    case .scalar("l"): mode = .leases(LeaseTable())
    case .scalar("?"): mode = .help
    case .scalar("r"):
      refresh()
      sort(by: order)
    case .scalar("s"):
      switch order {
      case .name: sort(by: .size)
      case .size: sort(by: .count)
      case .count: sort(by: .name)
      }
      selected = nil
      cursor = ListCursor()
    default: pressOnEntry(key)
    }
  }

  /// Handles the keys that do something with the selected entry.
  private mutating func pressOnEntry(_ key: Key) {
    guard let name = selection else { return }
    switch key {
    case .scalar("x"): isHex.toggle()
    case .scalar("h"):
      if let kv = selectedKey { mode = .past(PastValues(of: kv)) }
    case .scalar("e"):
      if !isDirectory(name) { start(.edit(name)) }
    case .scalar("d"): start(.delete(name, isDirectory: isDirectory(name)))
    case .scalar("c"): mode = .copying(name, to: TextEntry(text: String(validating: name, as: UTF8.self) ?? ""))
    default: break
    }
  }

  private mutating func pressInValue(_ key: Key) {
    switch key {
    case .up, .scalar("k"): scroll -= 1
    case .down, .scalar("j"): scroll += 1
    case .pageUp, .controlB: scroll -= valueHeight
    case .pageDown, .controlF, .scalar(" "): scroll += valueHeight
    case .home, .scalar("g"): scroll = 0
    case .end, .scalar("G"): scroll = document?.count ?? 0
    case .scalar("q"), .escapeKey, .left, .scalar("\t"), .backspaceKey, .controlH: mode = .list
    case .scalar("x"), .scalar("h"), .scalar("e"): pressOnEntry(key)
    case _ where key.isReturn: openedKey = selection  // Reveals a value that is hidden as a secret.
    default: break
    }
  }

  private mutating func pressInFilter(_ key: Key) {
    if key.isReturn || key == .down || key == .up {
      mode = .list
    } else if key.isEscape {
      mode = .list
      setFilter(TextEntry(text: ""))
    } else {
      var entry = filter
      entry.take(key)
      if entry != filter { setFilter(entry) }
    }
  }

  private mutating func press(_ key: Key, copying name: Data, to entry: TextEntry) {
    if key.isEscape {
      mode = .list
    } else if key.isReturn {
      mode = .list
      var destination = Data(entry.text.utf8)
      if destination.isEmpty { return }
      if isDirectory(name), destination.last != DirectoryPath.separator { destination.append(DirectoryPath.separator) }
      if destination != name { start(.copy(name, to: destination, isDirectory: isDirectory(name))) }
    } else {
      var entry = entry
      entry.take(key)
      mode = .copying(name, to: entry)
    }
  }

  private mutating func press(_ key: Key, in past: PastValues) {
    var past = past
    switch key {
    case .scalar("q"), .escapeKey, .left, .scalar("h"), .backspaceKey, .controlH:
      mode = .list
      return
    case .scalar("r"): start(.restore(past.key, revision: past.values[past.cursor.row].modRevision))
    case .scalar("]"): past.scroll += 1
    case .scalar("["): past.scroll = max(0, past.scroll - 1)
    default:
      if past.cursor.move(by: key, count: past.values.count, height: bodyHeight) { past.scroll = 0 }
    }
    mode = .past(past)
  }

  private mutating func press(_ key: Key, in table: LeaseTable) {
    var table = table
    switch key {
    case .scalar("q"), .escapeKey, .left, .scalar("l"), .backspaceKey, .controlH:
      mode = .list
      return
    case .scalar("r"): table = LeaseTable()
    case _ where key.isReturn || key == .right:
      // Select the lease's first key in its directory. The top level (an empty prefix) holds both `key` and `/key`.
      guard let first = table.selected.flatMap({ table.facts[$0]?.keys.first }) else { return }
      let slash = first.lastIndex(of: DirectoryPath.separator) ?? 0
      open(slash > 0 ? Data(first[...slash]) : Data(), selecting: first)
      return
    default: _ = table.cursor.move(by: key, count: table.leases?.count ?? 0, height: bodyHeight)
    }
    mode = .leases(table)
  }
}

extension Key {
  fileprivate static let controlB = Key.scalar("\u{2}")
  fileprivate static let controlC = Key.scalar("\u{3}")
  fileprivate static let controlF = Key.scalar("\u{6}")
  fileprivate static let controlH = Key.scalar("\u{8}")
  fileprivate static let escapeKey = Key.scalar("\u{1b}")
  fileprivate static let backspaceKey = Key.scalar("\u{7f}")

  fileprivate var isYes: Bool { self == .scalar("y") || self == .scalar("Y") }
}
