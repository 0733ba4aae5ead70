import ShellLanguage

/// Shortens the cells of a column so that different cells still look different.
///
///     ip-10-0-12-34.ec2.internal          ip-10-0-12-34…
///     production-control-plane-1          produ…ol-plane-1
///     https://10.0.12.34:2379             10.0.12.34:2379
enum Abbreviation: Sendable, Equatable {
  case text, hostName, address
  /// The preview of a value. Shortened previews are allowed to look the same.
  case preview
  /// A key. Its directory is removed first, because the user has just typed it.
  case key(directory: String)

  /// Cells up to this width, such as numbers, IDs and IPv4 addresses, are never cut.
  var minimumWidth: Int {
    switch self {
    case .text, .key, .preview: 24
    case .hostName: 16
    case .address: 21
    }
  }

  /// Shortens the cells to `width` columns. Returns nil if different cells would then look the same.
  func shorten(_ cells: [String], to width: Int) -> [String]? {
    if self == .preview {
      // A preview that already ends in an ellipsis is cut at its end, so that it doesn't get a second one.
      let cutOnce = cells.map { $0.hasSuffix("…") ? $0.truncated(to: width) : $0 }
      return Self.text.shorten(cutOnce, to: width) ?? cells.map { $0.truncated(to: width) }
    }
    if case .key(let directory) = self {
      return Self.text.shorten(cells.map { Self.key($0, without: directory) }, to: width)
    }
    let distinctCount = Set(cells).count
    let texts = self == .address ? cells.map(Self.withoutSchemes) : cells
    let sharedCount = Self.sharedWordsLength(of: texts.filter { $0.columnCount > width })
    // In order of preference, cut out the middle, the end, the words that all cells start with, or the start.
    var cuts: [(String) -> String] = [
      { $0.prefix(columns: width / 3) + "…" + $0.suffix(columns: width - width / 3 - 1) },
      { $0.truncated(to: width) },
      { "…" + String($0.dropFirst(sharedCount)).truncated(to: width - 1) },
      { "…" + $0.suffix(columns: width - 1) },
    ]
    // For hosts, try dropping the domain before any other cut.
    if self == .hostName || self == .address { cuts.insert({ Self.withoutDomain($0).truncated(to: width) }, at: 0) }
    for cut in cuts {
      let shortened = texts.map { $0.columnCount > width ? cut($0) : $0 }
      if Set(shortened).count == distinctCount { return shortened }
    }
    return nil
  }

  private static func key(_ key: String, without directory: String) -> String {
    let mark = "…/"
    guard directory.count > mark.count, key.hasPrefix(directory) else { return key }
    return key.replacing(directory, with: mark, maxReplacements: 1)
  }

  private static func withoutSchemes(_ urls: String) -> String {
    urls.replacing("https://", with: "").replacing("http://", with: "")
  }

  private static func withoutDomain(_ name: String) -> String {
    let host = name.prefix { $0 != "." }
    let isIPAddress = host.allSatisfy(\.isNumber)
    return isIPAddress || host.endIndex == name.endIndex ? name : host + "…"
  }

  /// The number of characters in the whole words with which all texts begin.
  private static func sharedWordsLength(of texts: [String]) -> Int {
    guard let first = texts.min(), let last = texts.max() else { return 0 }  // A prefix of these two is common to all.
    let shared = zip(first, last).prefix { $0 == $1 }.map { character, _ in character }
    guard let lastSeparator = shared.lastIndex(where: { !$0.isLetter && !$0.isNumber }) else { return shared.count }
    return lastSeparator + 1
  }
}

extension String {
  fileprivate func suffix(columns: Int) -> String { String(String(reversed()).prefix(columns: columns).reversed()) }
}
