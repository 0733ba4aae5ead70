import Essentials
import Keyspace
import ShellFlags
import ShellLanguage
import Synchronization

/// The patterns of `--exclude`, and which of them have matched a key that the command would otherwise have selected.
final class Exclusions: Sendable {
  private let patternsByText: [[KeyPattern]]  // For each of `texts`, the patterns that it stands for.
  private let texts: [[UInt8]]
  private let unusedIndices: Mutex<[Int]>

  init(_ texts: [[UInt8]], from viewpoint: Viewpoint) {
    self.texts = texts
    unusedIndices = Mutex(Array(texts.indices))
    patternsByText = texts.map { text in
      let isRelative = text.starts(with: "./".utf8) || text.starts(with: "../".utf8)
      // Also match the text literally, because the pattern `/pages/[id]` doesn't match the key `/pages/[id]`.
      let spellings = text.contains(UInt8(ascii: "[")) ? [text, Word(text, origin: .quoted).patternText] : [text]
      return spellings.map {
        isRelative ? KeyPattern(wholeKey: viewpoint.key($0), in: viewpoint.directory) : KeyPattern($0)
      }
    }
  }

  var patterns: [KeyPattern] { Array(patternsByText.joined()) }

  func recordExcluded(_ key: Data) {
    unusedIndices.withLock { indices in
      indices.removeAll { index in patternsByText[index].contains { $0.match(in: key) != nil } }
    }
  }

  fileprivate var unused: [[UInt8]] { unusedIndices.withLock { indices in indices.map { texts[$0] } } }

  fileprivate func markAsReported(_ text: [UInt8]) {
    unusedIndices.withLock { indices in indices.removeAll { texts[$0] == text } }
  }

  fileprivate static func message(for text: [UInt8]) -> String {
    "--exclude \(Quoting.quoted(text)) matches none of the selected keys"
  }

  /// The smallest edit distance between the pattern's last segment and a segment of the key; nil if none is similar.
  /// The pattern is split at commas first, in case the user meant it as a list.
  fileprivate static func distance(from text: [UInt8], to key: Data) -> Int? {
    let segments = key.split(separator: DirectoryPath.separator).map { String(decoding: $0, as: UTF8.self) }
    return text.filter { !Word.isWildcard($0) }.split(separator: UInt8(ascii: ",")).flatMap { pattern in
      let name = String(decoding: pattern.split(separator: DirectoryPath.separator).last ?? [], as: UTF8.self)
      return segments.compactMap { distance(from: name, to: $0) }
    }.min()
  }

  private static func distance(from name: String, to segment: String) -> Int? {
    if name == segment { return 0 }
    let differsOnlyInDigits = name.filter { !$0.isNumber } == segment.filter { !$0.isNumber }
    if differsOnlyInDigits { return nil }  // `v2` is not a misspelling of `v1`.
    guard NearMiss.best(for: name, among: [segment]) != nil else { return nil }
    // A forgotten file extension, as in `config` for `config.json`, counts as one edit.
    if segment.hasPrefix(name + "."), segment.count - name.count <= ".json".count { return 1 }
    return max(1, NearMiss.distance(Array(name.lowercased().utf8), Array(segment.lowercased().utf8)))
  }
}

extension Invocation {
  /// Wraps `changes` so that walking them warns of an exclusion that matches no key but resembles a changed key.
  ///
  /// - Parameter expectsNewNames: true for an import, where similar names are often intended, such as `leader` and
  ///   `leader_election`. Then only a very close match gets a warning, and any other gets a note.
  package func checkingExclusions(of changes: ChangeSet, expectsNewNames: Bool = false) -> ChangeSet {
    guard let exclusions else { return changes }
    // If the warning would stop the command, hold back all changes until every exclusion has matched a key.
    let warningIsFatal = session.isTypedAtPrompt || session.settings.isStrict || session.settings.treatsWarningsAsErrors
    return ChangeSet(isRepeatable: changes.isRepeatable) { emit in
      var held: [ChangeSet.Step] = []
      var nearMatches: [[UInt8]: (key: Data, isMistake: Bool)] = [:]
      try await changes.walk { step in
        let unused = exclusions.unused
        for text in unused {
          for change in step.changes.reversed() where nearMatches[text]?.isMistake != true {
            guard let distance = Exclusions.distance(from: text, to: change.key) else { continue }
            let typoDistanceLimit = change.kind == .create ? 0 : 2  // A new key overwrites nothing, so warn less.
            nearMatches[text] = (key: change.key, isMistake: !expectsNewNames || distance <= typoDistanceLimit)
          }
        }
        held.append(step)
        if warningIsFatal, !unused.isEmpty { return }
        let released = exchange(&held, with: [])
        for step in released { try await emit(step) }
      }
      for text in exclusions.unused {
        guard let (key, isMistake) = nearMatches[text] else { continue }
        exclusions.markAsReported(text)
        let message = Exclusions.message(for: text)
        let cause = "it does not protect \(Quoting.quoted(key))"
        if isMistake {
          let remedy = "correct the pattern; omit it only if no key needs its protection"
          throw ShellError.badArguments(message, cause: cause, remedy: remedy)
        } else {
          try session.notePossibleMistake(Warning(message, cause: cause))
        }
      }
      try noteUnusedExclusions()
      for step in held { try await emit(step) }
    }
  }

  /// Prints a note for each exclusion that matched no key, except for commands that wait, such as `watch`.
  func noteUnusedExclusions() throws(ShellError) {
    guard let exclusions, command.effects.isDisjoint(with: [.keepsRunning, .waits]) else { return }
    for text in exclusions.unused {
      exclusions.markAsReported(text)
      try session.notePossibleMistake(Warning(Exclusions.message(for: text)))
    }
  }
}
