import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// The result of a `put` that was typed at the prompt. It says what has changed.
struct PromptPut {
  let options: PutOptions
  let invocation: Invocation

  func show(_ response: PutResponse, to request: PutRequest) async throws {
    // Print the plain response for a write-only user, who doesn't get the previous value.
    if invocation.hasWrittenBlindly { return try await invocation.show(.put(response)) }
    let old = response.hasPrevKv ? response.prevKv : nil
    if options.printsPrevious {
      try await invocation.show(.put(response))
    } else if invocation.showsDiffs {
      let new = KeyValue(request.key, request.ignoreValue ? old?.value ?? Data() : request.value)
      let report = if let old { lines(forChangeFrom: old, to: new) } else { [line(forCreated: new)] }
      for text in report { invocation.console.writeRaw(text + "\n") }
    } else {
      var response = response
      response.clearPrevKv()
      try await invocation.show(.put(response))
    }
    if let old, old.lease != 0, options.lease == .none, !request.ignoreLease { informOfDetachment(from: old.lease) }
  }

  /// The line for a new key. It echoes a literal value, which a comment or an operator may have cut short. It omits a
  /// secret, and a value from a variable, which may be secret.
  private func line(forCreated kv: KeyValue) -> String {
    let head = "OK, created \(Quoting.name(kv.key, isKey: true))"
    let isLiteral = invocation.words.count > 1 && invocation.words[1].valueParts.isEmpty
    guard isLiteral, !invocation.secretPolicy.hides(kv.value, named: kv.key) else { return head }
    let preview = ValuePreview.text(of: kv.value, named: kv.key, under: invocation.secretPolicy)
    let isCut = kv.value.count > ValuePreview.length && preview.hasSuffix("…")
    return "\(head) = \(preview)" + (isCut ? " (\(kv.value.count) bytes)" : "")
  }

  private func lines(forChangeFrom old: KeyValue, to new: KeyValue) -> [String] {
    let head = "OK, \(old.value == new.value ? "rewrote" : "changed") \(Quoting.name(new.key, isKey: true))"
    return invocation.maskedLines(of: KeyChange(key: new.key, old: old, new: new), after: head)
  }

  private func informOfDetachment(from lease: Int64) {
    if invocation.session.stagedOverlay != nil { return }  // The loop's question names these keys.
    invocation.inform(
      """
      the key will no longer expire, because it was detached from lease \(leaseText(lease)); use --ignore-lease to \
      keep a key's lease
      """)
  }
}
