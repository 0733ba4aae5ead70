import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// Reports changes of keys, for `diff` and for dry runs. It is a class to avoid copying the invocation per change.
final class Differences: Sendable {
  private static let mask = Data(Secrets.mask.utf8)

  private let invocation: Invocation
  /// True in a dry run, which prints values that the user hasn't explicitly asked to see.
  private let hidesSecrets: Bool
  private let decodesValues: Bool

  init(_ invocation: Invocation, isDryRun: Bool = false) {
    self.invocation = invocation
    hidesSecrets = (isDryRun || invocation.flags[DryRun.flag]) && !invocation.isOutputStored
    // At the prompt, a person also reads the output of `diff … | head`.
    let isPipedToPerson = invocation.typedPipeline != nil && !invocation.isHex
    decodesValues = invocation.decodesValues || (isPipedToPerson && invocation.session.settings.decodesValues)
  }

  /// Reports that a prefix has no keys, so that a mistyped prefix isn't mistaken for an unchanged one.
  func informOfEmptyPrefix(_ prefix: Data) {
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
    let (old, new) = (change.old?.value, change.new?.value)
    let evidence = invocation.evidenceToHide
    // Read the policy anew for each change, because an import records more keys as secret while it runs.
    let secretPolicy = hidesSecrets ? invocation.secretPolicy : SecretPolicy(showsSecrets: true)
    let hidden = secretPolicy.hiddenSides(from: old, to: new, named: change.key, on: evidence)
    let isSecret = hidden.old || hidden.new
    if isSecret { invocation.didHideValue() }
    invocation.willPrint([hidden.old ? nil : change.old, hidden.new ? nil : change.new].compactMap(\.self))
    func value(_ value: Data?, isHidden: Bool) -> Records.Field {
      value.map { .key(isHidden ? Self.mask : $0) } ?? .nothing
    }
    func lease(_ kv: KeyValue?) -> Records.Field {
      kv.flatMap { $0.lease == 0 ? nil : .text(leaseText($0.lease)) } ?? .nothing
    }
    invocation.reportRow([
      "change": .text(change.kind.rawValue), "key": .key(change.key), "value": value(new, isHidden: hidden.new),
      "lease": lease(change.new), "prev value": value(old, isHidden: hidden.old), "prev lease": lease(change.old),
    ]) {
      for (kv, sign, name) in [(change.old, "--- ", names.old), (change.new, "+++ ", names.new)] {
        guard let kv else { continue }
        let showsLease = change.old?.lease != change.new?.lease && kv.lease != 0
        let lease = showsLease ? " lease \(leaseText(kv.lease))" : ""
        write(sign, name + Array(lease.utf8), TerminalStyle.heading)
      }
      if isSecret, let fields = secretPolicy.changedFields(from: old, to: new, named: change.key, on: evidence) {
        if old != new { write("@@ ", Data("\(fields.heading) @@".utf8), TerminalStyle.dim) }
        return write(fields.lines)  // Shows the changed fields of a document, with only its secrets masked.
      }
      let (oldText, newText) = LineDifference.comparable(old, new, decodes: decodesValues)
      if hidden.old == hidden.new {
        return write(LineDifference.lines(from: oldText, to: newText), isMasked: isSecret)
      }
      // Print the sides separately, because a common line would reveal a part of the hidden side.
      write(LineDifference.lines(from: oldText, to: nil), isMasked: hidden.old)
      write(LineDifference.lines(from: nil, to: newText), isMasked: hidden.new)
    }
  }

  private func write(_ lines: [LineDifference.Line], isMasked: Bool = false) {
    func shown(_ text: Data) -> Data { isMasked ? Self.mask : invocation.written(text) }
    for line in lines {
      switch line {
      case .removed(let text): write("-", shown(text), TerminalStyle.bad)
      case .added(let text): write("+", shown(text), TerminalStyle.good)
      case .kept(let text): write(" ", shown(text))
      case .skipped(let old, let new): write("@@ ", Data("-\(old) +\(new) @@".utf8), TerminalStyle.dim)
      case .notCompared: invocation.note(LineDifference.notComparedNote)
      }
    }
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
    let differences = Differences(diff, isDryRun: true)
    for change in changes { differences.show(change, between: revisions) }
    noteHiddenValues()
  }
}
