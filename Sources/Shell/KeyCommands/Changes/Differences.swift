import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// Reports changes of keys, for `diff` and for dry runs. A struct would copy the invocation for each change.
final class Differences: Sendable {
  private let invocation: Invocation
  /// Nobody has asked for the values in a dry run. Scripts may compare their fields, so there only the
  /// key's name decides.
  private let hidesSecrets: Bool
  private let decodesValues: Bool

  init(_ invocation: Invocation, isDryRun: Bool = false) {
    self.invocation = invocation
    hidesSecrets = isDryRun || invocation.flags[DryRun.flag]
    // At the prompt, a person also reads the output of `diff … | head`.
    let isPipedToPerson = invocation.typedPipeline != nil && !invocation.isHex
    decodesValues = invocation.decodesValues || isPipedToPerson && invocation.session.settings.decodesValues
  }

  /// Without this, a mistyped prefix would look like one without changes.
  func warnOfEmptyPrefix(_ prefix: Data) {
    let relation = invocation.filter.isEmpty ? "begins with" : "is selected by"
    invocation.console.writeErrorLine("no key \(relation) \(invocation.quoted(prefix)) at either revision")
  }

  func showKey(of change: KeyChange) { showKey(of: change, after: change.kind.sign) }

  func showKey(of change: KeyChange, after sign: String) {
    invocation.reportRow(["change": .text(change.kind.rawValue), "key": .key(change.key)]) {
      invocation.console.writeLine(invocation.shownKey(change.key), after: sign)
    }
  }

  /// Prints a change like `diff -u`.
  func show(_ change: KeyChange, between revisions: (old: Int64, new: Int64)) {
    let old = invocation.shownKey(change.old?.key ?? change.key, at: revisions.old)
    show(change, named: (old, invocation.shownKey(change.new?.key ?? change.key, at: revisions.new)))
  }

  func show(_ change: KeyChange, named names: (old: Data, new: Data)) {
    let isSecret = hidesSecrets && holdsSecret(change)
    let mask = Data(Secrets.mask.utf8)
    func value(_ kv: KeyValue?) -> Records.Field { kv.map { .key(isSecret ? mask : $0.value) } ?? .nothing }
    func lease(_ kv: KeyValue?) -> Records.Field {
      kv.flatMap { $0.lease == 0 ? nil : .text(leaseText($0.lease)) } ?? .nothing
    }
    invocation.reportRow([
      "change": .text(change.kind.rawValue), "key": .key(change.key), "value": value(change.new),
      "lease": lease(change.new),
      "prev value": value(change.old), "prev lease": lease(change.old),
    ]) {
      for (kv, sign, name) in [(change.old, "--- ", names.old), (change.new, "+++ ", names.new)] {
        guard let kv else { continue }
        let lease = change.old?.lease == change.new?.lease || kv.lease == 0 ? "" : " lease \(leaseText(kv.lease))"
        write(sign, name + Array(lease.utf8), TerminalStyle.heading)
      }
      let (old, new) = LineDifference.comparable(
        change.old?.value, change.new?.value, decodes: decodesValues)
      func shown(_ text: Data) -> Data { isSecret ? mask : invocation.written(text) }
      for line in LineDifference.lines(from: old, to: new) {
        switch line {
        case .removed(let text): write("-", shown(text), TerminalStyle.bad)
        case .added(let text): write("+", shown(text), TerminalStyle.good)
        case .kept(let text): write(" ", shown(text))
        case .skipped(let old, let new): write("@@ ", Data("-\(old) +\(new) @@".utf8), TerminalStyle.dim)
        }
      }
    }
  }

  private func holdsSecret(_ change: KeyChange) -> Bool {
    let values = [change.old, change.new].compactMap { $0?.value }
    if invocation.showsExtras { return values.contains { Secrets.isSecret($0, named: change.key) } }
    // Here the values are a result that programs read, so it takes more than a suspicion to replace one.
    let needed: Secrets.Evidence = invocation.printsFields ? .name : .content
    return values.contains { Secrets.evidence(for: $0, named: change.key) >= needed }
  }

  private func write(_ sign: String, _ text: Data, _ style: String? = nil) {
    invocation.writeLine(text, after: sign, style: style)
  }
}

extension Session {
  /// Prints the changes of a script's dry run as `diff` does.
  package func show(_ changes: [KeyChange], between revisions: (old: Int64, new: Int64)) {
    let diff = Invocation(
      CommandTable.Parsed(command: .diff), session: self, viewpoint: Viewpoint(), console: console, etcd: etcd)
    for change in changes { Differences(diff, isDryRun: true).show(change, between: revisions) }
  }
}
