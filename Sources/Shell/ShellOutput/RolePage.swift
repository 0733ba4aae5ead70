import Essentials
import EtcdAPI
import Keyspace
import ShellLanguage

/// A role as etcdctl shows it: first the keys it may read, then those it may write.
///
///     Role app
///     KV Read:
///     	/config                              one key
///     	[/app/, /app0) (prefix /app/)        a prefix
///     KV Write:
///     	[/a, <open ended>                    everything from a key on
struct RolePage {
  let name: String
  let permissions: [AuthPermission]
  /// Set if the output is for a person.
  var terminal: TerminalStyle?

  private static let root = "root"
  private static let openEnd = Data([0])

  func write(to out: inout ByteWriter) {
    out.line("Role \(name)")
    if name == Self.root, permissions.isEmpty {  // The root role may access all keys.
      out.line("KV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>")
      return
    }
    out.line("KV Read:")
    for permission in permissions where permission.permType != .write { write(permission, to: &out) }
    out.line("KV Write:")
    for permission in permissions where permission.permType != .read { write(permission, to: &out) }
  }

  private func write(_ permission: AuthPermission, to out: inout ByteWriter) {
    let key = permission.key
    let end = permission.rangeEnd
    out.text("\t")
    if end.isEmpty {
      writeKey(key, to: &out)
      return out.newline()
    }
    out.text("[")
    writeKey(key, to: &out)
    out.text(", ")
    if end == Self.openEnd {
      out.text("<open ended>")
    } else {
      writeKey(end, to: &out)
      out.text(")")
    }
    if !key.isEmpty, KeyRange.end(ofPrefix: key) == end {
      out.text(" (prefix ")
      writeKey(key, to: &out)
      out.text(")")
    }
    out.newline()
  }

  private func writeKey(_ bytes: Data, to out: inout ByteWriter) {
    if terminal != nil { out.text(Quoting.name(bytes)) } else { out.raw(bytes) }
  }
}
