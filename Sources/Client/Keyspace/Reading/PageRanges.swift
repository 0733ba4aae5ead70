import Essentials
import EtcdAPI

/// Chooses the range to ask for each page of a scan. etcd counts all keys in the range of a call, whatever its limit. So the
/// range should end soon after the page, at a place that is guessed from the keys so far:
///
///     keys read          next end   why
///     /a/130 … /a/149    /a/16      the byte after /a/1 grew by 1 in this page, so allow it to grow by 1 again
///     /a/150 … /a/159    /a/18      that was half a page, so double the step
///     …
///     none               /a/2       the guess was empty, so take the rest of /a/1
///     none               /a/3       earlier keys differed after /a/, so step that byte
///
/// A wrong guess only costs a call. Together, the ranges always cover the whole one.
struct PageRanges {
  /// An end before that of the whole range.
  private struct Guess {
    var end: Data
    /// The position of the byte that is stepped. The keys before `end` share all bytes before it.
    var position: Int
    /// The amount by which that byte is increased.
    var step = 1
    /// The keys that were read since the guess.
    var keyCount = 0
  }

  private let whole: KeyRange
  private var start: Data
  private var guess: Guess?
  private var lastKey: [UInt8] = []
  /// The positions at which keys were seen to differ.
  private var forks: Set<Int> = []
  /// How many bytes to drop from the prefix if no fork is known. It doubles while no keys are found.
  private var climb = 1
  private(set) var isAtEnd = false

  init(_ whole: KeyRange) { (self.whole, start) = (whole, whole.key) }

  var next: KeyRange { KeyRange(key: start, end: guess?.end ?? whole.end) }

  /// - Parameter reach: the number of keys that a range should have. Counting them must cost more than a call.
  mutating func move(past response: RangeResponse, reach: Int) {
    guard let first = response.kvs.first.map({ [UInt8]($0.key) }), let last = response.kvs.last.map({ [UInt8]($0.key) })
    else { return passEnd(reach: reach) }
    let fork = Self.sharedLength(first, last)
    if !lastKey.isEmpty { forks.insert(Self.sharedLength(lastKey, first)) }
    if first != last { forks.insert(fork) }
    (lastKey, climb) = (last, 1)
    guess?.keyCount += response.kvs.count
    guard response.more else { return passEnd(reach: reach) }
    start = Data(last + [0])
    guard first.lexicographicallyPrecedes(last), Int(response.count) - response.kvs.count > 2 * reach else { return }
    let span = Int(last[fork]) - (fork < first.count ? Int(first[fork]) : 0)
    let closer = makeGuess(at: fork, from: Int(last[fork]) + 1, step: span * reach / response.kvs.count)
    if let closer, next.contains(closer.end) { guess = closer }
  }

  private mutating func passEnd(reach: Int) {
    guard let passed = guess else { return isAtEnd = true }
    start = passed.end
    if start.count == passed.position + 1, let byte = start.last {
      let step = passed.keyCount == 0 ? 256 : passed.step * reach / passed.keyCount
      guess = makeGuess(at: passed.position, from: Int(byte), step: step)
    }
    while let present = guess, !start.lexicographicallyPrecedes(present.end) {
      if let fork = forks.filter({ $0 < min(present.position, lastKey.count) }).max() {
        guess = makeGuess(at: fork, from: Int(lastKey[fork]) + 1, step: 1)
      } else {
        guess = makeGuess(at: max(0, present.position - climb), from: 0, step: 256)
        climb *= 2
      }
    }
  }

  /// Nil if that is no closer than the end of the whole range.
  private func makeGuess(at position: Int, from byte: Int, step: Int) -> Guess? {
    let (prefix, step) = (Data(lastKey.prefix(position)), max(1, step))
    let end = UInt8(exactly: byte + step).map { prefix + [$0] } ?? KeyRange.end(ofPrefix: prefix)
    return end != KeyRange.all.end && whole.contains(end) ? Guess(end: end, position: position, step: step) : nil
  }

  private static func sharedLength(_ one: [UInt8], _ other: [UInt8]) -> Int {
    zip(one, other).prefix { $0 == $1 }.count
  }
}
