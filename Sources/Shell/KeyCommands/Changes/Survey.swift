import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// A summary of a change set for a confirmation prompt.
///
///     + /new/ (900 keys)
///     - /app/ (900 keys)
///     - /apple/billing
struct Survey {
  let summary: ChangeSet.Summary
  /// The surveyed steps, to be written after the confirmation.
  let changes: ChangeSet
  /// The memory that `undo` needs for the previous values, as far as the steps include them.
  let undoSize: Int
  private let tallies: [KeyChange.Kind: KeyTally]
  /// The Kubernetes write to compare with its neighbouring keys: the first that looks harmful, or else the very first.
  private let writeToCheck: KeyValue?

  init(of changes: ChangeSet, _ visit: (ChangeSet.Step) -> Void) async throws {
    var tallies: [KeyChange.Kind: KeyTally] = [:]
    var undoSize = 0
    var firstRegistryWrite, harmful: KeyValue?
    (summary, self.changes) = try await changes.surveyed { step in
      visit(step)
      for change in step.changes {
        undoSize += PreviousValues.size(of: change)
        tallies[change.kind, default: KeyTally()].add(change.key)
        guard harmful == nil, let kv = change.new, Registry.contains(kv.key) else { continue }
        firstRegistryWrite = firstRegistryWrite ?? kv
        if Registry.harm(of: kv.value, at: kv.key) != nil { harmful = kv }
      }
    }
    self.undoSize = undoSize
    self.tallies = tallies
    writeToCheck = harmful ?? firstRegistryWrite
  }

  var lines: [String] {
    KeyChange.Kind.allCases.flatMap { kind -> [String] in
      guard let tally = tallies[kind] else { return [] }
      var lines = tally.entries.map {
        $0.count == 1 ? Quoting.name($0.key) : "\(Quoting.name($0.name)) (\(keyCount($0.count)))"
      }
      if tally.omittedKeyCount > 0 {
        lines.insert("… \(keyCount(tally.omittedKeyCount)) …", at: KeyTally.keptAtEachEnd)
      }
      return lines.map { kind.sign + $0 }
    }
  }

  func question(_ text: String, by invocation: Invocation) async -> Question {
    var question = Question(text, facts: lines)
    if let writeToCheck, let harm = await invocation.harm(of: writeToCheck.value, at: writeToCheck.key) {
      question.text = "\(harm); \(text)"
    }
    if tallies.values.allSatisfy(\.isComplete) { return question }  // `lines` already names every key.
    question.listAll = { [changes] show in
      try await changes.walk { step in
        for change in step.changes { show(change.kind.sign + Quoting.name(change.key)) }
      }
    }
    return question
  }
}
