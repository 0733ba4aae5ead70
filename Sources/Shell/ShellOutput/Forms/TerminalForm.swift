import Essentials
import EtcdAPI
import ShellLanguage

/// The simple format for a terminal: the same lines in colour, with aligned tables and laid-out values (see
/// ``readable(_:)``). Unprintable text is escaped so that it can be pasted back as a word (`$'\x00\n'`).
struct TerminalForm: KeyLines {
  var style: TerminalStyle
  var release = MinorVersion.etcd35

  func write(_ output: CommandOutput, to out: inout ByteWriter) {
    switch output {
    case .range(let response, let valueOnly, let keysOnly):
      for kv in response.kvs { if keysOnly { key(kv.key, to: &out) } else { pair(kv, valueOnly: valueOnly, to: &out) } }
    case .put(let response): put(response, to: &out)
    case .deleteRange(let response): deleteRange(response, to: &out)
    case .txn(let response): txn(response, to: &out)
    case .watch(let response, let prefix): for event in response.events { write(event, after: prefix, to: &out) }
    case .leaseTimeToLive(let response, let keys):
      guard keys, !response.keys.isEmpty else { return SimpleForm().write(output, to: &out) }
      SimpleForm().write(.leaseTimeToLive(response, keys: false), to: &out)
      for attached in response.keys {
        out.text("  ")
        key(attached, to: &out)
      }
    case .records(let records): write(records, to: &out)
    case .endpointHealth, .endpointStatus, .endpointHashKV, .snapshotStatus, .fileHash:
      if let table = OutputTable(output) { write(table.forTerminal, to: &out) }
    case .moveLeader(let from, let to, _) where from == to: out.line("Member \(memberText(to)) is already the leader")
    case .userList(let response): for user in response.users { out.line(Quoting.name(user.utf8)) }
    case .roleList(let response): for role in response.roles { out.line(Quoting.name(role.utf8)) }
    case .roleGet(let name, let response):
      RolePage(name: name.escapingControls, permissions: response.perm, terminal: style).write(to: &out)
    default:
      var plain = ByteWriter()
      SimpleForm(release: release).write(output, to: &plain)
      out.raw(Data(plain.bytes.escapingControls))
    }
  }

  /// Writes `prefix` (the watch's number and the time) and an event on one line. Values that don't fit follow below.
  ///
  ///     [1] 15:24:07 PUT /app/port@10427 = 9
  ///     [1] 15:24:09 PUT /app/config@10428
  ///     {
  ///       "port": 9
  ///     }
  private func write(_ event: Event, after prefix: String, to out: inout ByteWriter) {
    let isDeletion = event.type == .delete
    let name = style.paint(event.type)
    let key = Quoting.name(event.kv.key, at: event.kv.modRevision)
    let start = style.paint(prefix, TerminalStyle.dim) + name + " " + style.paint(key, TerminalStyle.key)

    let value = isDeletion ? "" : " = \(inlineText(event.kv.value))"
    let before = event.hasPrevKv ? " (was \(inlineText(event.prevKv.value)))" : ""
    let width = "\(prefix)\(event.type.name) \(key)\(value)\(before)".columnCount
    if width <= style.width ?? 80, !value.contains("\n"), !before.contains("\n") {
      return out.line(start + value + before)
    }
    out.line(start)
    if event.hasPrevKv {
      out.line(style.paint("before:", TerminalStyle.dim))
      pair(event.prevKv, valueOnly: true, to: &out)
      if !isDeletion { out.line(style.paint("now:", TerminalStyle.dim)) }
    }
    if !isDeletion { pair(event.kv, valueOnly: true, to: &out) }
  }

  /// A value for the middle of a line: as stored if it is text, otherwise laid out.
  private func inlineText(_ value: Data) -> String {
    let text = Quoting.pastable(value, keepsLines: true)
    if text.isEmpty { return "''" }
    let isEscaped = text.hasPrefix("$'")  // `pastable` quotes binary values as $'…'.
    return style.decodes && isEscaped ? readable(value).escapingControls : text
  }

  private func key(_ key: Data, to out: inout ByteWriter) {
    out.line(style.paint(Quoting.name(key, isKey: true), TerminalStyle.key))
  }

  func status(_ word: String, isGood: Bool) -> String {
    style.paint(word, isGood ? TerminalStyle.good : TerminalStyle.bad)
  }

  func pair(_ kv: KeyValue, valueOnly: Bool = false, to out: inout ByteWriter) {
    if !valueOnly { key(kv.key, to: &out) }
    guard style.decodes else { return out.line(Quoting.pastable(kv.value, keepsLines: true)) }
    guard style.color else { return out.line(readable(kv.value).escapingControls) }
    for line in ColoredValue(kv.value).lines {
      for (text, color) in line { out.text(text, painted: color) }
      out.newline()
    }
  }

  private func write(_ records: Records, to out: inout ByteWriter) {
    for line in FittedTable(records, style: style).lines {
      out.line(line.map { style.paint($0.text, $0.style) }.joined())
    }
  }
}
