import Essentials
import ShellLanguage
import ShellOutput
import StoredValues

/// Finds the lines that `grep` prints for values. A value may be searched in two forms: as it is stored, and as `get`
/// shows it, which is YAML for a Kubernetes object and indented ("laid out") text for JSON.
struct ValueSearch {
  struct Result {
    var lines: [FoundLine] = []
    /// True if the value is encrypted, and so could not be searched.
    var isUnsearchable = false
    /// True if only an object's YAML was searched and didn't match, although its stored form does.
    var matchesOnlyAsStored = false
  }

  /// When JSON on one line is searched as `get` lays it out.
  enum LayoutUse {
    case never
    /// Only for a pattern that asks for the layout, and that doesn't match the stored text.
    case onRequest
    /// Also to show just the matching lines of a long value.
    case alsoForDisplay
  }

  /// Which matching lines of a Kubernetes object to report if `selection` is nil.
  enum ObjectLines {
    /// The lines of its YAML.
    case shown
    /// The stored lines, unless they are binary.
    case storedIfText
    /// Whichever are found first, because only the key is printed.
    case any
  }

  var decodes = true  // False to search only the stored form.
  var layoutUse = LayoutUse.never
  /// True if the pattern contains a space that only the layout has, as a pattern copied from the output of `get` does.
  var asksForLayout = false
  var objectLines = ObjectLines.shown
  /// The rules of flags such as -v, -o and -A; nil for a plain search. If set, an object is searched only as YAML.
  var selection: LineSelection?
  /// The largest number of lines to select in one value.
  var maxCount = Int.max
  /// A copy of the pattern for each thread.
  private var patterns: [LinePattern]
  /// A quick test that rules out Kubernetes objects without decoding them.
  private let objectPrefilter: StoredTraces?
  /// A quick test for JSON: its laid-out form can match only if the stored value contains one of these fragments.
  private let jsonFragments: [[UInt8]]

  init(_ makePattern: () throws -> LinePattern) rethrows {
    let pattern = try makePattern()
    patterns = [pattern]
    // Backtracking can't be interrupted, so it gets only one core.
    while !pattern.backtracks, patterns.count < ParallelMap.threadCount { patterns.append(try makePattern()) }
    objectPrefilter = StoredTraces(ofAny: pattern.requiredTexts)
    // The layout adds spaces only around punctuation, so the longest piece between punctuation is stored unchanged.
    jsonFragments = pattern.requiredTexts.map { text in
      Array(text.split { " :,{}[]".utf8.contains($0) }.max { $0.count < $1.count } ?? [])
    }
  }

  /// Searches the values in parallel. After a cancellation, the search must not be used again.
  func results(for values: [Data]) async throws -> [Result] {
    nonisolated(unsafe) let search = self  // Safe, because each thread uses only its own pattern.
    return try await ParallelMap.run(values, threadCount: patterns.count) { value, thread in
      search.result(for: value, matching: search.patterns[thread])
    }
  }

  var isInverted: Bool { selection?.isInverted == true }

  private func result(for value: Data, matching pattern: LinePattern) -> Result {
    if maxCount == 0 { return Result() }
    let mayBeObject = decodes && KubernetesObject.hasObjectPrefix(value)
    if mayBeObject, !isInverted, let objectPrefilter, !objectPrefilter.appear(in: value) { return Result() }
    var storedMatches = pattern.lines(in: value)
    // Give up on an encrypted value, unless the pattern matches it as stored and -v is not given. That lets the user
    // search its plain-text header, which names the encryption key.
    if storedMatches.isEmpty || isInverted, EncryptedValue(value) != nil { return Result(isUnsearchable: true) }
    // Ignore empty lines in an object that isn't JSON: in protobuf, two newline bytes are a field's tag and length.
    if mayBeObject, value.first != UInt8(ascii: "{") { storedMatches.removeAll(where: \.isEmpty) }
    guard decodes, !isAnswered(by: storedMatches) else { return select(in: value, with: storedMatches, of: pattern) }

    if let yaml = KubernetesObject.yaml(of: value).map({ Data($0) }) {
      let yamlMatches = pattern.lines(in: yaml)
      if selection == nil { return select(in: yaml, with: merged(storedMatches, yamlMatches, of: yaml), of: pattern) }
      var selected = select(in: yaml, with: yamlMatches, of: pattern)
      selected.matchesOnlyAsStored = yamlMatches.isEmpty && !storedMatches.isEmpty
      return selected
    }
    let fromLayout =
      storedMatches.isEmpty ? resultFromLayout(of: value, by: pattern) : resultForDisplay(of: value, matching: pattern)
    return fromLayout ?? select(in: value, with: storedMatches, of: pattern)
  }

  /// The result for JSON that doesn't match as it is stored; nil unless the pattern asks for the layout and matches it.
  private func resultFromLayout(of value: Data, by pattern: LinePattern) -> Result? {
    guard asksForLayout, layoutUse != .never, let (json, matches) = layout(of: value, matching: pattern) else {
      return nil
    }
    // The stored value is a single line, which counts as matching, so -v selects nothing.
    return isInverted ? Result() : select(in: json, with: matches, of: pattern)
  }

  /// The matching laid-out lines of long JSON that also matches as it is stored; nil to print the stored line.
  private func resultForDisplay(of value: Data, matching pattern: LinePattern) -> Result? {
    // Keep the stored line for -v and -o, because the layout would change their results.
    let printsMatchingLines = !isInverted && selection?.isOnlyMatching != true
    guard layoutUse == .alsoForDisplay, printsMatchingLines, value.count > PrettyJSON.singleLineLimit,
      let (json, matches) = layout(of: value, matching: pattern)
    else { return nil }
    let dependsOnAddedSpace = matches.contains { pattern.lines(in: $0.withoutLayout).isEmpty }
    if dependsOnAddedSpace, !asksForLayout { return nil }  // Avoids showing matches that only the layout creates.
    return select(in: json, with: matches, of: pattern)
  }

  private func select(in text: Data, with matches: [Data], of pattern: LinePattern) -> Result {
    guard let selection, isInverted || !matches.isEmpty else {
      return Result(lines: matches.prefix(maxCount).map { FoundLine(text: $0) })
    }
    return Result(lines: selection.lines(in: text, matching: pattern, maxCount: maxCount))
  }

  /// True if the matches in the stored form are enough, so that the value need not be decoded.
  private func isAnswered(by storedMatches: [Data]) -> Bool {
    guard selection == nil, !storedMatches.isEmpty else { return false }
    return objectLines == .any || (objectLines == .storedIfText && storedMatches.allSatisfy(\.isText))
  }

  /// Lays out single-line JSON and searches it. Nil for any other value, or if no line matches.
  private func layout(of value: Data, matching pattern: LinePattern) -> (json: Data, matches: [Data])? {
    let mayMatch = value.withUnsafeBytes { bytes in jsonFragments.contains { bytes.contains(text: $0) } }
    guard mayMatch, let json = PrettyJSON.layOut(value, longerThan: 0).map({ Data($0.utf8) }) else { return nil }
    let matches = pattern.lines(in: json)
    return matches.isEmpty ? nil : (json, matches)
  }

  /// Combines an object's stored and YAML matches. The YAML omits managed fields, and has secrets in Base64.
  private func merged(_ storedMatches: [Data], _ yamlMatches: [Data], of yaml: Data) -> [Data] {
    if storedMatches.isEmpty { return yamlMatches }
    if objectLines == .shown {
      return yamlMatches.isEmpty ? [Data("(matches only as it is stored)".utf8)] : yamlMatches
    }
    let isSecret = yaml.withUnsafeBytes { $0.contains(text: Array("\nkind: Secret\n".utf8)) }
    if yamlMatches.isEmpty || isSecret {
      let known = Set(storedMatches.map { Array($0.trimmed) })
      return storedMatches + yamlMatches.filter { !known.contains(Array($0.trimmed)) }
    }
    // A file inside a ConfigMap appears indented in the YAML. Replace such lines with their stored originals.
    var unpairedOriginals = storedMatches.filter(\.isText)[...]
    let lines = yamlMatches.reversed().map { line in
      guard let original = unpairedOriginals.last, original.trimmed.elementsEqual(line.trimmed) else { return line }
      return unpairedOriginals.removeLast()
    }
    // Originals are left over if the YAML has the file as one quoted line. Return the more useful stored lines then.
    return unpairedOriginals.isEmpty ? lines.reversed() : storedMatches
  }
}

extension Data {
  /// A line of laid-out JSON without its indentation, and without the space after a field's name.
  fileprivate var withoutLayout: Data {
    let line = String(decoding: drop { $0 == UInt8(ascii: " ") }, as: UTF8.self)
    return Data(line.replacing(#"": "#, with: #"":"#, maxReplacements: 1).utf8)
  }

  /// True for UTF-8 text whose only control characters are tab and CR, unlike the tags and lengths of protobuf or CBOR.
  fileprivate var isText: Bool {
    withUnsafeBytes { bytes in
      !bytes.contains { $0 < 0x20 && $0 != UInt8(ascii: "\t") && $0 != UInt8(ascii: "\r") }
        && String(validating: bytes, as: UTF8.self) != nil
    }
  }
}
