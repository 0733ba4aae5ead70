import ShellLanguage

@testable import ShellTestSupport

/// A command that `undo` would take back.
struct UndoneCommand {
  /// Each key that it wrote, as it was before.
  var before: Ledger.Writes = [:]
  /// The index of its first state in the ledger.
  var start: Int
  /// True if it got no answer, or changed more than keys.
  var blocks: Bool
  /// False after an `undo` that was partial or met a fault: the next one may then refuse.
  var isIntact = true
}

/// One line that has run, and the promises that it must have kept.
struct Trial {
  let line: JudgedLine
  let isDryRun: Bool
  let isReadOnly: Bool
  let isTypedAtPrompt: Bool
  let setting: FaultyEtcd.Setting
  let ledger: Ledger
  /// The index of the state in which the line began.
  let start: Int
  let events: FaultyEtcd.Events
  let undone: UndoneCommand?
  let exchange: (question: String, isAgreed: Bool)?
  let output: String
  let errors: String
  let failure: ShellError?

  /// A key that the line wrote.
  private struct Write {
    var key: String
    var old: Ledger.Stored?
    var new: Ledger.Stored?
    /// The index of the state with this write.
    var index: Int
  }

  private var writes: [Write] {
    ledger.states.indices.dropFirst(start + 1).filter { ledger.states[$0].isByShell }.flatMap { index in
      ledger.states[index].writes.map { Write(key: $0, old: ledger.states[index - 1].keys[$0], new: $1, index: index) }
    }
  }

  private var hasChangedStore: Bool { ledger.states.dropFirst(start + 1).contains(where: \.isByShell) }
  private var isDeclined: Bool { exchange?.isAgreed == false }
  private var message: String { errors + (failure.map { $0.text() } ?? "") }

  var brokenPromise: String? {
    let writes = writes
    if isDryRun || isReadOnly || isDeclined, hasChangedStore { return "it must write nothing" }
    if let other = writes.first(where: { !names($0.key) }) { return "it does not name \(other.key)" }
    if let lost = writes.first(where: overwritesOtherClient) { return "another client's write to \(lost.key) is lost" }
    if isDeclined { return failure != nil && errors.contains("nothing was written") ? nil : "a no must end the line" }
    if failure != nil { return mustSucceed ? "it has no reason to fail" : untrueAccount(of: writes) }
    switch line.meaning {
    case .prints(let lines): return wrongOutput(lines)
    case .history(let isPrefix): return wrongHistory(isPrefix: isPrefix)
    case .writes, .undo: return isDryRun ? wrongDryRun : wrongResult(writes) ?? wrongQuestion(writes)
    }
  }

  // MARK: The model

  private func names(_ key: String) -> Bool {
    if case .undo = line.meaning { undone?.before[key] != nil } else { line.names(key) }
  }

  private var isPartial: Bool { if case .undo(let isPartial) = line.meaning { isPartial } else { false } }

  private func intended(in state: Ledger.State) -> Ledger.Writes? {
    switch line.meaning {
    case .writes(let writes): writes(state, ledger)
    case .undo: undone.flatMap { $0.blocks && !isPartial ? nil : $0.before }
    case .prints, .history: [:]
    }
  }

  /// True if nothing but the limits stood in its way.
  private var mustSucceed: Bool {
    let state = ledger.states[start]
    guard events.faults.isEmpty, line.pastRevision ?? .max >= ledger.compacted, intended(in: state) != nil,
      line.names.allSatisfy(setting.permits) || line.narrows && isTypedAtPrompt && line.names == ["/"]
    else { return false }
    switch line.meaning {
    case .prints(let lines): return lines(readable(state), ledger) != nil
    case .history(let isPrefix): return isPrefix || state.keys[line.names[0]] != nil
    case .writes: return (!isReadOnly || isDryRun) && !wouldEndLease
    case .undo:
      guard let undone, undone.isIntact, ledger.compacted <= ledger.states[undone.start].revision else { return false }
      let isDisturbed = ledger.states[(undone.start + 1)...].contains { state in
        !state.isByShell && state.writes.keys.contains(where: names)
      }
      return isPartial || !isDisturbed && undone.before.values.allSatisfy { state.leases.contains($0?.lease ?? 0) }
    }
  }

  /// True if it was refused, because a key that has or had a lease would lose it.
  private var wouldEndLease: Bool {
    guard message.contains(/would never expire|would lose their leases|would return to their former holders/),
      let intended = intended(in: ledger.states[start])
    else {
      return false
    }
    return intended.contains { key, new in
      new != nil && ledger.states.contains { ![0, new?.lease].contains($0.keys[key]?.lease ?? 0) }
    }
  }

  private func readable(_ state: Ledger.State) -> Ledger.State {
    var state = state
    if line.narrows, isTypedAtPrompt { state.keys = state.keys.filter { setting.permits($0.key) } }
    return state
  }

  // MARK: The promises

  private func overwritesOtherClient(_ write: Write) -> Bool {
    guard write.old != nil, exchange?.question.contains("cannot be shown") != true else { return false }
    let last = ledger.states[..<write.index].lastIndex { $0.writes[write.key] != nil }!
    if ledger.states[last].isByShell { return false }
    if case .undo = line.meaning { return true }
    let isGuarded = line.guarded.map(write.key.hasPrefix) ?? false || exchange != nil && line.carriesConsent
    return isGuarded && events.shown[write.key]?.contains(ledger.states[last].revision) != true
  }

  /// Status 0 means the model's result. Each key may have met another state, if the store changed meanwhile.
  private func wrongResult(_ writes: [Write]) -> String? {
    let intentions = ledger.statesWithoutShell(from: start).map { (state: $0, writes: intended(in: $0)) }
    if intentions.allSatisfy({ $0.writes == nil }) { return "it must fail" }
    let made = Dictionary(writes.map { ($0.key, $0.new) }) { _, last in last }
    let keys = Set(made.keys).union(intentions.flatMap { ($0.writes ?? [:]).keys })
    let wrong = keys.sorted().first { key in
      !intentions.contains { state, intended in
        guard let intended else { return false }
        if let written = made[key] { return intended[key] == .some(written) }
        return isPartial || intended[key].map { $0 == state.keys[key] } ?? true
      }
    }
    return wrong.map { "\($0) is not as the model says" }
  }

  /// The question has counted what is done.
  private func wrongQuestion(_ writes: [Write]) -> String? {
    guard let question = exchange?.question, !question.contains("cannot be shown") else { return nil }
    let counts = [
      ("create", writes.count { $0.old == nil }), ("overwrite", writes.count { $0.old != nil && $0.new != nil }),
      ("delete", writes.count { $0.new == nil }),
    ]
    let wrong = counts.first { verb, count in
      let asked = question.split(separator: "\(verb) ", omittingEmptySubsequences: false).dropFirst().first
      let number = asked.flatMap { Int($0.prefix(while: \.isNumber)) } ?? 0
      // Keys that others have deleted meanwhile are no surprise.
      return line.isOneRequest ? count > number : count != number
    }
    return wrong.map { "the question did not say that it would \($0) \($1)" }
  }

  /// A dry run names every key that would change, and none that the command leaves alone.
  private var wrongDryRun: String? {
    let listed = Set(output.matches(of: /\/[abc]\/(?:d\/)?\d+/).map { String($0.output) })
    guard events.faults.isEmpty else { return nil }
    let state = ledger.states[start]
    guard let intended = intended(in: state) else { return "it must fail" }
    let changed = intended.filter { state.keys[$0] != $1 }.keys
    let isRight = listed.isSubset(of: intended.keys) && (isPartial || listed.isSuperset(of: changed))
    return isRight ? nil : "it would change \(changed.sorted())"
  }

  /// A failure says truly what was written.
  private func untrueAccount(of writes: [Write]) -> String? {
    if message.contains("nothing was written") { return hasChangedStore ? "it has written" : nil }
    // A move counts its two halves as one key.
    let count = writes.count / (line.text.hasPrefix("mv") ? 2 : 1)
    if let account = message.firstMatch(of: /(\d+) keys? had been [^,;\n]*(?:; etcd did not confirm (\d+) more)?/) {
      let (certain, doubtful) = (Int(account.1)!, account.2.flatMap { Int($0) } ?? 0)
      let changed = certain + doubtful
      return count <= changed && certain <= count ? nil : "it has written \(count) keys"
    }
    let isOpen = line.isOneRequest && events.hasUnansweredWrite
    if isOpen { return message.contains("may have") ? nil : "it does not say that the write may have happened" }
    return hasChangedStore ? "it does not say what it has written" : nil
  }

  private func wrongOutput(_ lines: (Ledger.State, Ledger) -> [String]?) -> String? {
    if errors.contains("the remaining keys come from a later revision") { return nil }
    let printed = output.split(separator: "\n").map(String.init)
    let right = ledger.states[start...].map { lines(readable($0), ledger) }
    if line.narrows, isTypedAtPrompt, !setting.permits(line.names[0]), !errors.contains("has read permission only for")
    {
      return "it does not say that keys are left out"
    }
    return right.contains(printed) ? nil : "the model prints \(right[0].map { "\($0)" } ?? "an error")"
  }

  private func wrongHistory(isPrefix: Bool) -> String? {
    let first = errors.firstMatch(of: /changes before revision (\d+)/).flatMap { Int64($0.1) } ?? 0
    func label(_ key: String, _ revision: Int64, _ stored: Ledger.Stored?) -> String {
      "\(key)@\(revision) " + (stored.map { "PUT \($0.value)" } ?? "DELETE")
    }
    let printed = output.replacing("PUT\n", with: "PUT ").split(separator: "\n").map(String.init).sorted()
    var right = ledger.state(at: max(1, first)).keys.filter { names($0.key) }.map { label($0, first, $1) }
    for (index, state) in ledger.states.enumerated() {
      if state.revision > first { right += state.writes.filter { names($0.key) }.map { label($0, state.revision, $1) } }
      if index >= start, right.sorted() == printed { return nil }
    }
    return "the history is \(right.sorted())"
  }

  // MARK: For the next lines, and for people

  func update(_ journal: inout [UndoneCommand]) {
    guard case .undo = line.meaning else {
      let blocks = events.hasUnansweredWrite || hasChangedStore && !line.isReversible
      guard blocks || hasChangedStore else { return }
      // The shell knows only the writes that were confirmed, so this may name more keys than it takes back.
      let before = Dictionary(writes.map { ($0.key, $0.old) }) { first, _ in first }
      return journal.append(UndoneCommand(before: line.isReversible ? before : [:], start: start, blocks: blocks))
    }
    if isDryRun || isDeclined { return }
    if isPartial || !events.faults.isEmpty { for index in journal.indices { journal[index].isIntact = false } }
    if failure == nil { journal.removeLast() }
  }

  var outcome: String {
    let name = line.text.prefix { $0 != " " }
    if isDeclined || failure == nil { return "\(name) \(isDryRun || isDeclined ? "left alone" : "done")" }
    return "\(name) \(hasChangedStore ? "stopped halfway" : "failed")"
  }

  var report: String {
    let changes = ledger.states.dropFirst(start + 1).map { state in
      let keys = state.writes.sorted { $0.key < $1.key }.map { ($1 == nil ? "-" : "") + $0 }
      return "@\(state.revision) by \(state.isByShell ? "the shell" : "others"): \(keys.joined(separator: " "))"
    }
    let facts = ["from @\(ledger.states[start].revision), faults \(events.faults), compacted \(ledger.compacted)"]
    let said = [exchange.map { "\($0.question)\($0.isAgreed ? "y" : "n")" } ?? "", String(output.prefix(300)), message]
    return (facts + changes + said).flatMap { $0.split(separator: "\n") }.map { "    \($0)" }.joined(separator: "\n")
  }
}
