import Essentials
import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import Synchronization

/// The patterns of `--exclude`, and which of them have matched a key that the command would otherwise have selected.
final class Exclusions: Sendable {
  private let patternsByText: [[KeyPattern]]  // For each of `texts`, the patterns that it stands for.
  private let texts: [[UInt8]]
  private let unusedIndices: Mutex<[Int]>

  /// - Parameter optional: the patterns that need not match.
  init(_ required: [[UInt8]], optional: [[UInt8]], from viewpoint: Viewpoint) {
    texts = required + optional
    unusedIndices = Mutex(Array(required.indices))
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
  /// The pattern is split at commas and white space, in case the user meant it as a list.
  fileprivate static func distance(from text: [UInt8], to key: Data) -> Int? {
    let segments = key.split(separator: DirectoryPath.separator).map { String(decoding: $0, as: UTF8.self) }
    return text.filter { !Word.isWildcard($0) }.split(whereSeparator: ", \t\n".utf8.contains).flatMap { pattern in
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

/// Finds the keys that resemble an exclusion which has matched no key so far.
private struct NearMatches {
  let exclusions: Exclusions
  /// True for an import, where similar names are often intended, such as `leader` and `leader_election`. Only a match
  /// within two edits is then a mistake.
  var expectsNewNames = false
  private(set) var byPattern: [[UInt8]: (key: Data, isMistake: Bool)] = [:]

  mutating func add(_ key: Data) {
    for text in exclusions.unused where byPattern[text]?.isMistake != true {
      guard let distance = Exclusions.distance(from: text, to: key) else { continue }
      byPattern[text] = (key: key, isMistake: !expectsNewNames || distance <= 2)
    }
  }

  mutating func add(_ step: ChangeSet.Step) {
    for change in step.changes.reversed() { add(change.key) }
  }
}

extension Invocation {
  /// True if an exclusion that is probably misspelt stops the command. `diff` only shows keys.
  private var refusesNearMatches: Bool { command.effects.contains(.writesKeys) || selectsForWrite }

  /// Wraps `changes` so that walking them fails before the first step if an exclusion matches no key, but resembles a
  /// changed key.
  package func checkingExclusions(of changes: ChangeSet, expectsNewNames: Bool = false) -> ChangeSet {
    guard let exclusions else { return changes }
    let mayFail = refusesNearMatches || session.settings.treatsWarningsAsErrors
    return ChangeSet(isRepeatable: changes.isRepeatable) { emit in
      var matches = NearMatches(exclusions: exclusions, expectsNewNames: expectsNewNames)
      if mayFail, changes.isRepeatable, !exclusions.unused.isEmpty {  // A survey needs little memory for any size.
        let checked = try await changes.surveyed { matches.add($0) }.changes
        try report(matches)
        try await checked.walk(emit)
        return
      }
      var held: [ChangeSet.Step] = []
      var meter = InputMeter("the source", remedy: "for a pattern that may match nothing, use --exclude-optional")
      try await changes.walk { step in
        matches.add(step)
        held.append(step)
        if mayFail, !exclusions.unused.isEmpty { return try meter.add(step) }
        for step in exchange(&held, with: []) { try await emit(step) }
      }
      try report(matches)
      for step in held { try await emit(step) }
    }
  }

  /// If the command selects keys for a write, reads the names in a range, and throws if an exclusion matches none of
  /// them, but resembles one. This must precede the output, which a file would keep.
  ///
  /// - Returns: the revision for which the result holds.
  @discardableResult
  package func checkExclusions(in range: KeyRange, _ customFilter: KeyFilter? = nil, at revision: Int64) async throws
    -> Int64
  {
    guard let exclusions, selectsForWrite, !command.effects.contains(.writesKeys) else { return revision }
    var matches = NearMatches(exclusions: exclusions)
    var scan = FilteredScan(range, customFilter ?? filter, on: listingClient, at: revision, keysOnly: true)
    while !exclusions.unused.isEmpty, let page = try await scan.next() {
      for kv in page { matches.add(kv.key) }
    }
    try report(matches)
    return scan.revision
  }

  private func report(_ matches: NearMatches) throws(ShellError) {
    for text in matches.exclusions.unused {
      guard let (key, isMistake) = matches.byPattern[text] else { continue }
      let message = Exclusions.message(for: text)
      let cause = "it does not protect \(Quoting.quoted(key))"
      if isMistake, refusesNearMatches {
        let remedy = "correct the pattern; if it is right, write --exclude-optional \(Quoting.quoted(text))"
        throw .badArguments(message, cause: cause, remedy: remedy)
      }
      matches.exclusions.markAsReported(text)
      let warning = Warning(message, cause: cause)
      try session.warn(isMistake ? warning : warning.asPossibleMistake)
    }
    try noteUnusedExclusions()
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
