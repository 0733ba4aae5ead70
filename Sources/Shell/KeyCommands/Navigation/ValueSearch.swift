import Essentials
import ShellLanguage
import StoredValues

/// Finds the lines that `grep` prints for values, which may be Kubernetes objects.
struct ValueSearch {
  var decodes = true
  /// True if an object's stored lines will do if any of them match: for a script, or for a list of keys.
  var prefersStored = false
  /// One for each thread.
  private var patterns: [LinePattern]
  private let traces: StoredTraces?

  init(_ word: Word, ignoresCase: Bool) throws(ShellError) {
    let pattern = try LinePattern(word, ignoresCase: ignoresCase)
    patterns = [pattern]
    // Backtracking can't be interrupted, so it gets only one core.
    while !pattern.backtracks, patterns.count < ParallelMap.threadCount {
      patterns.append(try LinePattern(word, ignoresCase: ignoresCase))
    }
    traces = StoredTraces(ofAny: pattern.requiredTexts)
  }

  /// The matching lines of each value. After a cancellation, the search must not be used again.
  func lines(in values: [Data]) async throws -> [[Data]] {
    nonisolated(unsafe) let search = self
    return try await ParallelMap.run(values, threadCount: patterns.count) { value, thread in
      search.lines(in: value, matching: search.patterns[thread])
    }
  }

  private func lines(in value: Data, matching pattern: LinePattern) -> [Data] {
    let mayBeObject = decodes && KubernetesObject.mayBe(value)
    if mayBeObject, traces?.appear(in: value) == false { return [] }
    var stored = pattern.lines(in: value)
    // In protobuf, two newlines are just a tag and a length.
    if mayBeObject { stored.removeAll(where: \.isEmpty) }
    guard decodes, stored.isEmpty || !prefersStored, let yaml = KubernetesObject.yaml(of: value) else { return stored }
    let found = pattern.lines(in: Data(yaml))
    // kubectl leaves out the managed fields, and prints secrets in Base64.
    return found.isEmpty && !stored.isEmpty ? [Data("(matches only as it is stored)".utf8)] : found
  }
}
