import Foundation
import TestSupport
import Testing

@testable import StoredValues

struct KubernetesTimeTests {
  @Test("A time is written as Foundation writes it, and is read back")
  func generatedTimes() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let years1600To9999: Range<Int64> = -11_676_096_000..<253_402_300_800
    for _ in 0..<200 {
      let time = KubernetesTime(seconds: .random(in: years1600To9999, using: &random), nanoseconds: 12_034_999)
      let expected = Date(timeIntervalSince1970: Double(time.seconds)).formatted(.iso8601)
      #expect(time.text(withMicroseconds: false) == Array(expected.utf8))
      #expect(time.text(withMicroseconds: true) == Array("\(expected.dropLast()).012034Z".utf8))
      #expect(KubernetesTime(expected)?.seconds == time.seconds)
    }
  }

  @Test("The calendar is always Gregorian, as in Go")
  func earlyTime() { #expect(KubernetesTime("1000-01-01T00:00:00Z")?.seconds == -30_610_224_000) }

  @Test(arguments: ["2025-02-30T00:00:00Z", "2025-01-01T24:00:00Z", "2025-01-01:00T00-00Z", "9999999999999999999Z"])
  func invalidTimes(text: String) { #expect(KubernetesTime(text) == nil) }
}
