/// The binary digits of pi after the point. Blowfish uses them as its initial constants because they can't have been
/// chosen with a hidden purpose. They are computed, since a mistake in a table of 1,042 words would be hard to see.
///
///     pi = 4 (4 arctan 1/5 - arctan 1/239)        Machin's formula in fixed-point arithmetic
enum PiFraction {
  /// The first digits, as 32-bit words.
  static func words(_ count: Int) -> [UInt32] {
    // The number is an array of 64-bit "limbs": one for the integer part, one for every two words, and an extra limb
    // that absorbs the rounding errors of some ten thousand divisions.
    let limbCount = 1 + (count + 1) / 2 + 1
    var pi = [UInt64](repeating: 0, count: limbCount)
    addArcTangent(ofOneOver: 5, times: 16, isPositive: true, to: &pi)
    addArcTangent(ofOneOver: 239, times: 4, isPositive: false, to: &pi)
    let words = pi.dropFirst().flatMap { [UInt32(truncatingIfNeeded: $0 >> 32), UInt32(truncatingIfNeeded: $0)] }
    return Array(words.prefix(count))
  }

  /// Adds `factor * arctan(1/x)` to `sum`, or subtracts it, by the series arctan 1/x = 1/x - 1/3x^3 + 1/5x^5 - …
  private static func addArcTangent(ofOneOver x: UInt64, times factor: UInt64, isPositive: Bool, to sum: inout [UInt64])
  {
    let count = sum.count
    withUnsafeTemporaryAllocation(of: UInt64.self, capacity: 2 * count) { buffer in
      buffer.initialize(repeating: 0)
      let power = buffer.baseAddress!  // factor / x^n, for n = 1, 3, 5, …
      let term = power + count
      power[0] = factor
      divide(power, from: 0, count, by: x, into: power)
      sum.withUnsafeMutableBufferPointer { sum in
        var denominator: UInt64 = 1
        var isPositive = isPositive
        // The first nonzero limb of `power`. The leading limbs become zero as it shrinks, and are skipped.
        var first = 0
        while true {
          while first < count && power[first] == 0 { first += 1 }
          if first == count { return }
          divide(power, from: first, count, by: denominator, into: term)
          add(term, from: first, count, to: sum.baseAddress!, isNegative: !isPositive)
          divide(power, from: first, count, by: x * x, into: power)
          denominator += 2
          isPositive.toggle()
        }
      }
    }
  }

  private static func divide(
    _ limbs: UnsafePointer<UInt64>, from first: Int, _ count: Int, by divisor: UInt64,
    into quotient: UnsafeMutablePointer<UInt64>
  ) {
    var remainder: UInt64 = 0
    var index = first
    while index < count {
      // The divisor fits in 32 bits, so divide 32 bits at a time. A 128-bit division would be a slow library call.
      let high = (remainder << 32 | limbs[index] >> 32).quotientAndRemainder(dividingBy: divisor)
      let low = (high.remainder << 32 | limbs[index] & 0xffff_ffff).quotientAndRemainder(dividingBy: divisor)
      quotient[index] = high.quotient << 32 | low.quotient
      remainder = low.remainder
      index += 1
    }
  }

  private static func add(
    _ term: UnsafePointer<UInt64>, from first: Int, _ count: Int, to sum: UnsafeMutablePointer<UInt64>,
    isNegative: Bool
  ) {
    var carry = false
    var index = count - 1
    while index >= 0 && (index >= first || carry) {
      let limb = index >= first ? term[index] : 0
      let carryIn: UInt64 = carry ? 1 : 0
      let (partial, overflow) =
        isNegative ? sum[index].subtractingReportingOverflow(limb) : sum[index].addingReportingOverflow(limb)
      let (result, carryOverflow) =
        isNegative ? partial.subtractingReportingOverflow(carryIn) : partial.addingReportingOverflow(carryIn)
      sum[index] = result
      carry = overflow || carryOverflow
      index -= 1
    }
  }
}
