import Essentials
import Keyspace
import ShellFlags
import ShellLanguage
import Synchronization

/// The patterns of `--exclude`, and which of them have matched a key that the command would otherwise have selected.
final class Exclusions: Sendable {
  private let patternsByText: [[KeyPattern]]
  private let texts: [[UInt8]]
  private let unusedIndices: Mutex<[Int]>

  init(_ texts: [[UInt8]], from viewpoint: Viewpoint) {
    self.texts = texts
    unusedIndices = Mutex(Array(texts.indices))
    patternsByText = texts.map { text in
      let isRelative = text.starts(with: "./".utf8) || text.starts(with: "../".utf8)
      // A pattern such as `/pages/[id]` doesn't match its own text, but a key with that name must be kept too.
      let spellings = text.contains(UInt8(ascii: "[")) ? [text, Word(text, origin: .quoted).patternText] : [text]
      return spellings.map {
        isRelative ? KeyPattern(wholeKey: viewpoint.key($0), in: viewpoint.directory) : KeyPattern($0)
      }
    }
  }

  var patterns: [KeyPattern] { Array(patternsByText.joined()) }

  func noteExcluded(_ key: Data) {
    unusedIndices.withLock { indices in
      indices.removeAll { index in patternsByText[index].contains { $0.match(in: key) != nil } }
    }
  }

  fileprivate var unused: [[UInt8]] { unusedIndices.withLock { $0.map { texts[$0] } } }

  /// Keeps an exclusion from being reported twice.
  fileprivate func forget(_ text: [UInt8]) { unusedIndices.withLock { $0.removeAll { texts[$0] == text } } }

  fileprivate static func message(for text: [UInt8]) -> String {
    "--exclude \(Quoting.quoted(text)) matches none of the selected keys"
  }

  /// True if the last name in the pattern, or in a list that was mistaken for one, resembles a segment of the key.
  fileprivate static func nearlyMatches(_ text: [UInt8], _ key: Data) -> Bool {
    let segments = key.split(separator: DirectoryPath.separator).map { String(decoding: $0, as: UTF8.self) }
    return text.filter { !Word.isWildcard($0) }.split(separator: UInt8(ascii: ",")).contains { pattern in
      let name = String(decoding: pattern.split(separator: DirectoryPath.separator).last ?? [], as: UTF8.self)
      // `release-42` is not a misspelling of `release-41`.
      let candidates = segments.filter { segment in segment.filter { !$0.isNumber } != name.filter { !$0.isNumber } }
      return segments.contains(name) || NearMiss.best(for: name, among: candidates) != nil
    }
  }
}

extension Invocation {
  /// The same changes, with a warning if a mistyped exclusion fails to protect one of their keys.
  package func checkingExclusions(of changes: ChangeSet) -> ChangeSet {
    guard let exclusions else { return changes }
    // If the warning would stop the command, no change may pass until every exclusion has matched.
    let holdsBack = session.isAttended || session.settings.isStrict || session.settings.treatsWarningsAsErrors
    return ChangeSet(isRepeatable: changes.isRepeatable) { take in
      var held: [ChangeSet.Step] = []
      var nearMatches: [[UInt8]: Data] = [:]
      try await changes.walk { step in
        let unused = exclusions.unused
        for text in unused where nearMatches[text] == nil {
          nearMatches[text] = step.changes.last { Exclusions.nearlyMatches(text, $0.key) }?.key
        }
        held.append(step)
        if unused.isEmpty || !holdsBack { for step in exchange(&held, with: []) { try await take(step) } }
      }
      for text in exclusions.unused {
        guard let key = nearMatches[text] else { continue }
        exclusions.forget(text)
        try session.warn(
          Warning(
            Exclusions.message(for: text), cause: "it does not protect \(Quoting.quoted(key))",
            remedy: "correct or omit the pattern", refusal: .strictOrTyped))
      }
      noteUnusedExclusions()
      for step in held { try await take(step) }
    }
  }

  /// A watch may yet see a matching key.
  func noteUnusedExclusions() {
    guard let exclusions, command.effects.isDisjoint(with: [.keepsRunning, .waits]) else { return }
    for text in exclusions.unused {
      exclusions.forget(text)
      session.note(Warning(Exclusions.message(for: text)))
    }
  }
}
