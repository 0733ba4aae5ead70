/// A regular expression as a nondeterministic automaton, by Thompson's construction.
///
/// For example, `ab*` starts at step 3 of `[.match, .fork(2, 0), .atom(b, next: 1), .atom(a, next: 1)]`.
final class RegexProgram {
  /// What is next to a position, for anchors: the edge of the line, a word character, or another character.
  enum Neighbour { case edge, word, other }

  /// Characters that the pattern doesn't tell apart.
  struct CharacterClass: Equatable {
    var accepted: [Bool] = []  // For each atom, whether it matches these characters.
    var kind = Neighbour.edge
  }

  private enum Step {
    case match
    case atom(Int, next: Int)
    case anchor(RegexTree.Anchor, next: Int)
    case fork(Int, Int)
  }

  /// The distinct atoms, with their numbers. An atom is a part of the pattern that matches one character.
  private(set) var atoms: [RegexTree.Atom: Int]
  private let isReversed: Bool
  private var steps = [Step.match]
  private var start = 0
  /// How many more tree nodes may be compiled. `x{n}` becomes n copies of x, so nested repetitions grow exponentially.
  private var nodesLeft = 200_000
  /// Increases with each character, so that `lastVisited` never has to be cleared.
  private var generation = 0
  /// The value of `generation` when each step was last reached. Unsafe buffers make `advance` several times faster.
  private var lastVisited = UnsafeMutableBufferPointer<Int>(start: nil, count: 0)
  /// The work list of `advance`.
  private var queue = UnsafeMutableBufferPointer<Int>(start: nil, count: 0)

  /// - Parameter forward: if given, the new program matches from right to left, with the atom numbers of `forward`.
  init(_ tree: RegexTree, reversing forward: RegexProgram? = nil) throws {
    isReversed = forward != nil
    atoms = forward?.atoms ?? [:]
    start = try add(tree, next: 0)
    lastVisited = .allocate(capacity: steps.count)
    lastVisited.initialize(repeating: 0)
    queue = .allocate(capacity: steps.count)
  }

  deinit {
    lastVisited.deallocate()
    queue.deallocate()
  }

  /// Compiles a tree into steps that continue at `next`, and returns the index of the first step.
  private func add(_ tree: RegexTree, next: Int) throws -> Int {
    nodesLeft -= 1
    guard nodesLeft > 0 else { throw RegexTree.Unsupported() }
    switch tree {
    case .atom(let atom):
      let number = atoms[atom] ?? atoms.count
      atoms[atom] = number
      return add(.atom(number, next: next))
    case .anchor(let anchor): return add(.anchor(anchor, next: next))
    case .sequence(let parts):
      let lastToFirst = isReversed ? parts : parts.reversed()
      return try lastToFirst.reduce(next) { following, part in try add(part, next: following) }
    case .alternatives(let branches):
      let starts = try branches.map { try add($0, next: next) }
      return starts.dropFirst().reduce(starts[0]) { add(.fork($0, $1)) }
    case .repetition(let body, let least, let most?):
      var first = next
      for copy in (0..<most).reversed() {
        first = try add(body, next: first)
        if copy >= least { first = add(.fork(first, next)) }  // This copy is optional.
      }
      return first
    case .repetition(let body, let least, nil):
      let loop = add(.fork(next, next))  // A placeholder until the body's first step is known.
      let lastCopy = try add(body, next: loop)
      steps[loop] = .fork(lastCopy, next)
      if least == 0 { return loop }
      // Compile `x{3,}` as `x{2}x+`.
      return try add(.repetition(body, least: least - 1, most: least - 1), next: lastCopy)
    }
  }

  private func add(_ step: Step) -> Int {
    steps.append(step)
    return steps.count - 1
  }

  /// Moves the active steps past a character. Returns true instead if a match ends before that character.
  ///
  /// - Parameter accepted: for each atom, whether it matches the character.
  func advance(_ active: inout [Int], from left: Neighbour, over right: Neighbour, accepted: [Bool]) -> Bool {
    generation += 1
    var count = 0
    let enqueue = { [lastVisited, queue, generation] (step: Int) in
      if lastVisited[step] == generation { return }
      lastVisited[step] = generation
      queue[count] = step
      count += 1
    }
    // A match may begin anywhere.
    enqueue(start)
    for step in active { enqueue(step) }
    var processedCount = 0
    var advanced = 0  // The number of steps that are active after the character.
    while processedCount < count {
      switch steps[queue[processedCount]] {
      case .match: return true
      case .atom(let number, let next):
        // Collect the next active steps at the front of the queue, overwriting entries that are already processed.
        queue[advanced] = next
        if right != .edge, accepted[number] { advanced += 1 }  // Keep the entry only if the atom matches.
      case .anchor(let anchor, let next): if Self.holds(anchor, between: left, and: right) { enqueue(next) }
      case .fork(let first, let second):
        enqueue(first)
        enqueue(second)
      }
      processedCount += 1
    }
    active.replaceSubrange(active.indices, with: UnsafeBufferPointer(rebasing: queue[..<advanced]))
    return false
  }

  /// The longest match at each position where a match begins. A reversed program finds them all in one pass from right
  /// to left. Each path records where its match ends, and if two paths reach the same step, only the longer continues.
  func longestMatches(in line: [CharacterClass]) -> [Range<Int>] {
    precondition(isReversed)
    var matches: [Range<Int>] = []
    var advanced: [(step: Int, end: Int)] = []
    var pending: [(step: Int, end: Int)] = []
    for position in (0...line.count).reversed() {
      let left = position > 0 ? line[position - 1] : CharacterClass()
      let right = position < line.count ? line[position].kind : .edge
      generation += 1
      // Push the paths from shortest to longest, so that the longest is processed first.
      pending.append((start, position))
      pending += advanced.reversed()
      advanced.removeAll(keepingCapacity: true)
      while let (step, end) = pending.popLast() {
        if lastVisited[step] == generation { continue }
        lastVisited[step] = generation
        switch steps[step] {
        case .match: matches.append(position..<end)
        case .atom(let number, let next): if position > 0, left.accepted[number] { advanced.append((next, end)) }
        case .anchor(let anchor, let next):
          if Self.holds(anchor, between: left.kind, and: right) { pending.append((next, end)) }
        case .fork(let first, let second):
          pending.append((first, end))
          pending.append((second, end))
        }
      }
    }
    return matches
  }

  private static func holds(_ anchor: RegexTree.Anchor, between left: Neighbour, and right: Neighbour) -> Bool {
    switch anchor {
    case .lineStart: left == .edge
    case .lineEnd: right == .edge
    case .wordStart: left != .word && right == .word
    case .wordEnd: left == .word && right != .word
    case .wordBoundary: (left == .word) != (right == .word)
    case .notWordBoundary: (left == .word) == (right == .word)
    case .notAfterWord: left != .word
    case .notBeforeWord: right != .word
    }
  }
}
