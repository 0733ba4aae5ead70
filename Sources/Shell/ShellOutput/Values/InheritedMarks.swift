import ShellLanguage

/// For each key, the strongest marks among the keys that its values came from, directly or not. They are passed on as
/// marks and links are added, because following the links backwards for every move takes quadratic time.
struct InheritedMarks: Sendable {
  typealias Key = SecretMarks.Key
  typealias Targets = [Key: Set<Key>]

  private struct Mark {
    var origin: Key
    var evidence: SecretEvidence
  }

  /// The two strongest marks with different origins, strongest first. One isn't enough, because it may be the key's own
  /// mark that came back after a swap.
  private var strongest: [Key: [Mark]] = [:]

  func evidence(at key: Key) -> SecretEvidence { strongest[key]?.first { $0.origin != key }?.evidence ?? .none }

  /// - Parameter evidence: that of the source's own mark.
  mutating func link(_ key: Key, to source: Key, markedOn evidence: SecretEvidence, along targets: Targets) {
    for mark in [Mark(origin: source, evidence: evidence)] + (strongest[source] ?? []) {
      pass(mark, to: [key], along: targets)
    }
  }

  mutating func mark(_ key: Key, on evidence: SecretEvidence, along targets: Targets) {
    pass(Mark(origin: key, evidence: evidence), to: Array(targets[key] ?? []), along: targets)
  }

  private mutating func pass(_ mark: Mark, to keys: [Key], along targets: Targets) {
    var pending = keys
    while let key = pending.popLast() {
      var marks = strongest[key] ?? []
      let rival = marks.firstIndex { $0.origin == mark.origin } ?? 1
      guard mark.evidence > (rival < marks.count ? marks[rival].evidence : .none) else { continue }
      if rival < marks.count { marks.remove(at: rival) }
      strongest[key] = (marks + [mark]).sorted { $0.evidence > $1.evidence }
      pending += targets[key] ?? []
    }
  }
}
