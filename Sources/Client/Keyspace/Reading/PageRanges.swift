import Essentials
import EtcdAPI

/// Chooses the range to ask for each page of a scan. etcd counts all keys in the range of a call, whatever its limit.
/// So the range should end soon after the page, at a place that is guessed from the keys so far:
///
///     keys read          next end   why
///     /a/130 … /a/149    /a/16      the byte after /a/1 grew by 1 in this page, so allow it to grow by 1 again
///     /a/150 … /a/159    /a/18      that was half a page, so double the step
///     …
///     none               /a/2       the guess was empty, so take the rest of /a/1
///     none               /a/3       earlier keys differed after /a/, so step that byte
///
/// A key is incremented like a number whose digits are the bytes seen at each position: /a/29 is followed by /a/30. As
/// long as the guesses find keys, the ranges of later pages can be chosen before the earlier pages have been read.
///
/// A wrong guess only costs a call. Together, the ranges always cover the whole one.
struct PageRanges {
  /// A guessed end for the range of a page.
  private struct Guess {
    var end: Data
    /// The position of the byte that is stepped.
    var position: Int
    /// The amount by which that byte is increased.
    var step = 1
    /// The keys that were read since the guess.
    var keyCount = 0
  }

  private let whole: KeyRange
  private var start: Data
  private var guess: Guess?
  /// The ranges after ``next`` that ``upcoming(_:)`` has returned, in order. The first need not adjoin ``next``.
  private var prefetched: [(start: Data, guess: Guess)] = []
  /// The newest guess, whose step ``upcoming(_:)`` repeats. It is set only if the range before that guess had keys.
  private var extrapolatedGuess: Guess?
  private var lastKey: [UInt8] = []
  /// The byte positions at which two keys were seen to first differ.
  private var forks: Set<Int> = []
  private var alphabets = Alphabets()
  /// How many bytes to drop from the prefix if no fork is known. It doubles while no keys are found.
  private var backtrackLength = 1
  private(set) var isAtEnd = false

  init(_ whole: KeyRange) {
    self.whole = whole
    start = whole.key
  }

  var next: KeyRange { KeyRange(key: start, end: guess?.end ?? whole.end) }
  /// All that has not been read.
  var rest: KeyRange { KeyRange(key: start, end: whole.end) }

  /// Returns up to `count` ranges for prefetching, starting with ``next``. Each will become ``next`` in turn.
  mutating func upcoming(_ count: Int) -> [KeyRange] {
    // Repeat the step from the end of the last range, while that end stops at the stepped byte and the ranges advance.
    while prefetched.count < count - 1, let extrapolatedGuess, let from = prefetched.last?.guess.end ?? guess?.end,
      from.count == extrapolatedGuess.position + 1, let following = makeGuess(from: from, step: extrapolatedGuess.step),
      from.lexicographicallyPrecedes(following.end)
    {
      prefetched.append((from, following))
    }
    return isAtEnd ? [] : [next] + prefetched.map { KeyRange(key: $0.start, end: $0.guess.end) }
  }

  /// - Parameter reach: the target number of keys in a range, large enough that counting them costs more than a call.
  mutating func move(past response: RangeResponse, reach: Int) {
    guard let first = response.kvs.first.map({ [UInt8]($0.key) }), let last = response.kvs.last.map({ [UInt8]($0.key) })
    else { return advanceToNextRange(reach: reach) }
    let fork = Self.sharedLength(first, last)
    if !lastKey.isEmpty { forks.insert(Self.sharedLength(lastKey, first)) }
    if first != last { forks.insert(fork) }
    alphabets.learn(from: response.kvs, near: fork)
    lastKey = last
    backtrackLength = 1
    guess?.keyCount += response.kvs.count
    guard response.more else { return advanceToNextRange(reach: reach) }
    start = Data(last + [0])
    narrow(afterPageFrom: first, keyCount: response.kvs.count, of: Int(response.count), reach: reach)
  }

  /// Guesses a closer end if the range has far more keys than `reach`. If a page arrives in parts, call this after
  /// the last part, which has the range's `total`.
  mutating func narrow(afterPageFrom first: [UInt8], keyCount: Int, of total: Int, reach: Int) {
    guard first.lexicographicallyPrecedes(lastKey), total - keyCount > 2 * reach else { return }
    extrapolatedGuess = nil
    let fork = Self.sharedLength(first, lastKey)
    // Count the steps by which the differing byte grew within this page, and scale them up to `reach` keys.
    let stepsInPage = alphabets[fork].count { $0 <= lastKey[fork] && (fork == first.count || $0 > first[fork]) }
    let closer = makeGuess(afterLastKeyAt: fork, step: stepsInPage * reach / keyCount)
    if let closer, next.contains(closer.end) { guess = closer }
  }

  /// Moves past the exhausted range, and guesses the next end. A range that was prefetched takes precedence.
  private mutating func advanceToNextRange(reach: Int) {
    guard let passed = guess else { return isAtEnd = true }
    start = passed.end
    extrapolatedGuess = nil
    let endsAtSteppedByte = start.count == passed.position + 1
    if endsAtSteppedByte {
      if passed.keyCount == 0 {
        guess = makeGuess(toEndOf: start.dropLast())  // The range was empty, so take the rest of its prefix.
      } else {
        guess = makeGuess(from: start, step: passed.step * reach / passed.keyCount)
        extrapolatedGuess = guess
      }
    }
    // While the guessed range is empty, step a byte further to the left.
    while let current = guess, !start.lexicographicallyPrecedes(current.end) {
      if let fork = forks.filter({ $0 < min(current.position, lastKey.count) }).max() {
        guess = makeGuess(afterLastKeyAt: fork, step: 1)
      } else {
        guess = makeGuess(toEndOf: Data(lastKey.prefix(max(0, current.position - backtrackLength))))
        backtrackLength *= 2
      }
    }
    // Use the first prefetched range if it starts here. Otherwise end the next range where that range starts.
    guard let firstPrefetched = prefetched.first else { return }
    if firstPrefetched.start == start {
      guess = prefetched.removeFirst().guess
    } else if next.contains(firstPrefetched.start) {
      guess = Guess(end: firstPrefetched.start, position: guess?.position ?? 0, step: guess?.step ?? 1)
    }
  }

  // The `makeGuess` methods return nil if the guessed end is outside the whole range.

  private func makeGuess(from key: Data, step: Int) -> Guess? { makeGuess(from: key.map(Int.init), step: step) }

  private func makeGuess(afterLastKeyAt position: Int, step: Int) -> Guess? {
    makeGuess(from: lastKey[..<position].map(Int.init) + [Int(lastKey[position]) + 1], step: step)
  }

  private func makeGuess(toEndOf prefix: Data) -> Guess? {
    ifWithinWhole(Guess(end: KeyRange.end(ofPrefix: Data(prefix)), position: prefix.count))
  }

  /// Adds `step` to the last byte, as in a number whose digits are the bytes expected at each position. The carry stops
  /// at the first position at which keys differ.
  private func makeGuess(from bytes: [Int], step: Int) -> Guess? {
    let step = min(max(1, step), 1 << 16)
    let firstFork = forks.min() ?? .max
    var bytes = bytes
    var position = bytes.count - 1
    var carry = step
    while carry > 0, position > firstFork {
      let alphabet = alphabets[position]
      let rank = alphabet.count { Int($0) < bytes[position] } + carry
      bytes[position] = Int(alphabet[rank % alphabet.count])
      carry = rank / alphabet.count
      if carry > 0 { position -= 1 }
    }
    bytes[position] += carry
    let end =
      bytes[position] > 0xff
      ? KeyRange.end(ofPrefix: Data(bytes[..<position].map(UInt8.init))) : Data(bytes.map(UInt8.init))
    return ifWithinWhole(Guess(end: end, position: bytes.count - 1, step: step))
  }

  private func ifWithinWhole(_ guess: Guess) -> Guess? {
    guess.end != KeyRange.all.end && whole.contains(guess.end) ? guess : nil
  }

  private static func sharedLength(_ one: [UInt8], _ other: [UInt8]) -> Int {
    zip(one, other).prefix { $0 == $1 }.count
  }
}

/// The bytes to expect at each position of a key.
private struct Alphabets {
  private var seen: [Set<UInt8>] = []

  /// The expected bytes in ascending order; all 256 at a position where none has been seen.
  subscript(position: Int) -> [UInt8] { position < seen.count ? seen[position].sorted() : Array(0...0xff) }

  /// Records the bytes of about 32 keys of the page, up to a little after `fork`, the position at which they differ.
  mutating func learn(from page: [KeyValue], near fork: Int) {
    for index in Array(stride(from: 0, to: page.count, by: 1 + page.count / 32)) + [page.count - 1] {
      for (position, byte) in page[index].key.prefix(min(fork + 4, 256)).enumerated() {
        if position == seen.count { seen.append([]) }
        if !seen[position].contains(byte) { seen[position].formUnion(Self.characterClass(of: byte)) }
      }
    }
  }

  /// A digit stands for all digits. A letter stands for all letters, unless it may be a hexadecimal digit.
  private static func characterClass(of byte: UInt8) -> ClosedRange<UInt8> {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): UInt8(ascii: "0")...UInt8(ascii: "9")
    case UInt8(ascii: "g")...UInt8(ascii: "z"): UInt8(ascii: "a")...UInt8(ascii: "z")
    default: byte...byte
    }
  }
}
