/// Finds the name that was probably meant by a mistyped one.
package enum NearMiss {
  /// The closest of the names: one that starts with the typed text, or differs in at most a third of its letters.
  package static func best(for typed: String, among names: [String]) -> String? {
    guard (2...40).contains(typed.utf8.count) else { return nil }
    let text = Array(typed.lowercased().utf8)
    var best: (name: String, distance: Int)?
    for name in names {
      let candidate = Array(name.lowercased().utf8)
      let isPrefix = text.count > 1 && candidate.starts(with: text)
      let distance = isPrefix ? 1 : Self.distance(text, candidate)
      let allowed = max(1, min(text.count, candidate.count) / 3)
      if distance <= allowed, distance < (best?.distance ?? Int.max) { best = (name, distance) }
    }
    return best?.name
  }

  /// The edit distance, where a swap of adjacent letters is one edit. Keeps only the last three rows of the matrix.
  package static func distance(_ a: [UInt8], _ b: [UInt8]) -> Int {
    var beforeLast: [Int] = []
    var last = Array(0...b.count)
    for i in a.indices {
      var current = [i + 1]
      current.reserveCapacity(b.count + 1)
      for j in b.indices {
        // The cheapest of a deletion, an insertion and a substitution; or else a swap.
        var cost = min(last[j + 1] + 1, current[j] + 1, last[j] + (a[i] == b[j] ? 0 : 1))
        if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { cost = min(cost, beforeLast[j - 1] + 1) }
        current.append(cost)
      }
      beforeLast = last
      last = current
    }
    return last[b.count]
  }
}
