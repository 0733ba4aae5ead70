import Essentials

/// A three-way merge of lines, as in git. Conflicting changes are kept between conflict markers.
enum LineMerge {
  private static let startMarker = Data("<<<<<<< yours".utf8)
  private static let middleMarker = Data("=======".utf8)
  private static let endMarker = Data(">>>>>>> theirs".utf8)

  /// The line number of the first conflict marker; nil if none is left.
  static func firstMarkerLine(in text: Data) -> Int? {
    lines(of: text).firstIndex { $0 == startMarker || $0 == endMarker }.map { $0 + 1 }
  }

  static func merged(_ yours: Data, _ theirs: Data, from base: Data) -> Data {
    let base = lines(of: base)
    let yours = lines(of: yours)
    let theirs = lines(of: theirs)
    // The extra position at the end closes the last hunk.
    let yourPositions: [Int?] = positions(of: base, in: yours) + [yours.count]
    let theirPositions: [Int?] = positions(of: base, in: theirs) + [theirs.count]
    var result: [Data] = []
    var start = (base: 0, yours: 0, theirs: 0)
    // Each base line that both sides have kept ends a hunk. Merge that hunk, and then append the line itself.
    for index in 0...base.count {
      guard let yourEnd = yourPositions[index], let theirEnd = theirPositions[index] else { continue }
      let yourHunk = Array(yours[start.yours..<yourEnd])
      let theirHunk = Array(theirs[start.theirs..<theirEnd])
      result += mergedHunk(yourHunk, theirHunk, from: Array(base[start.base..<index]))
      if index < base.count { result.append(base[index]) }
      start = (base: index + 1, yours: yourEnd + 1, theirs: theirEnd + 1)
    }
    return Data(result.joined(separator: [UInt8(ascii: "\n")]))
  }

  private static func mergedHunk(_ yours: [Data], _ theirs: [Data], from base: [Data]) -> [Data] {
    if yours == base || yours == theirs { return theirs }
    if theirs == base { return yours }
    // Unlike in git, edits to different but adjacent lines don't conflict.
    if base.count > 1, yours.count == base.count, theirs.count == base.count,
      base.indices.allSatisfy({ yours[$0] == base[$0] || theirs[$0] == base[$0] })
    {
      return base.indices.map { yours[$0] == base[$0] ? theirs[$0] : yours[$0] }
    }
    return Array([[startMarker], yours, [middleMarker], theirs, [endMarker]].joined())
  }

  /// Where each line of the base is in an edited text; nil if it is gone.
  private static func positions(of base: [Data], in edited: [Data]) -> [Int?] {
    var removed = Set<Int>()
    var added = Set<Int>()
    for change in edited.difference(from: base) {
      switch change {
      case .remove(let offset, _, _): removed.insert(offset)
      case .insert(let offset, _, _): added.insert(offset)
      }
    }
    var survivorPositions = edited.indices.filter { !added.contains($0) }[...]
    return base.indices.map { removed.contains($0) ? nil : survivorPositions.popFirst() }
  }

  private static func lines(of text: Data) -> [Data] {
    text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { Data($0) }
  }
}
