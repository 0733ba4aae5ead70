import Keyspace
import ShellCore
import ShellOutput

extension KeyChange.Kind {
  var sign: String {
    switch self {
    case .create: "+ "
    case .overwrite: "~ "
    case .delete: "- "
    }
  }
}

extension ChangeSet.Sample {
  var detachmentNote: String { "these keys are detached from their leases and will no longer expire: \(listed)" }

  /// The "… and N more" item to append to the sampled keys; empty if the sample has all keys.
  var overflowNote: [String] { count > first.count ? ["… and \(count - first.count) more"] : [] }
}

extension ChangeSet.Summary {
  /// Prints the first keys of each kind of change.
  func announceFirstKeys(by invocation: Invocation) {
    for kind in KeyChange.Kind.allCases {
      func announce(_ text: String, _ fields: Record) {
        let line = kind.sign + text
        guard invocation.format == .ndjson else { return invocation.announce(line) }
        invocation.report(["text": .text(line), "change": .text(kind.rawValue)] + fields) {}
      }
      let sample = self[kind]
      for key in sample.first { announce(invocation.label(ofKey: key), ["key": .key(key)]) }
      for text in sample.overflowNote { announce(text, ["more": .count(sample.count - sample.first.count)]) }
    }
  }

  /// `create 3 keys, overwrite 1, delete 86`
  var text: String {
    let parts = KeyChange.Kind.allCases.filter { self[$0].count > 0 }.enumerated().map { index, kind in
      "\(kind.rawValue) \(index == 0 ? keyCount(self[kind].count) : String(self[kind].count))"
    }
    return parts.isEmpty ? "change no keys" : parts.joined(separator: ", ")
  }
}
