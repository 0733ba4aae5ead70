import Foundation
import Testing

/// How thorough a test run is. ETCH_TEST_TIER selects the tier, and Package.swift rejects other names.
public enum TestTier: String, Sendable {
  /// Plain `swift test`, which tries every feature with few cases.
  case everyday
  /// All fixed cases, and the tests against other programs.
  case merge
  /// Also the tests that take many minutes.
  case release

  public static let current = ProcessInfo.processInfo.environment["ETCH_TEST_TIER"].flatMap(Self.init) ?? .everyday

  public static let scale = TestEnvironment.number(in: "ETCH_TEST_SCALE", atLeast: 1) ?? 1

  /// The number of generated cases to run, multiplied by ETCH_TEST_SCALE. By default, a tier runs as many as the one before.
  public static func count(everyday: Int, merge: Int? = nil, release: Int? = nil) -> Int {
    current == .everyday ? everyday * scale : count(merge: merge ?? everyday, release: release)
  }

  /// The same for a test that isn't in the everyday tier.
  public static func count(merge: Int, release: Int? = nil) -> Int {
    if current == .release, let release { return release * scale }
    return merge * scale
  }

  /// A seeded sample of a large matrix, whose size is multiplied by ETCH_TEST_SCALE.
  public static func draw<Case>(_ count: Int, from cases: some Sequence<Case>) -> [Case] {
    var random = SeededGenerator(seed: TestSeed.value)
    return Array(cases.shuffled(using: &random).prefix(count * scale))
  }

  /// Every `stride`th case in the everyday tier, and all cases in other tiers or while output is recorded.
  ///
  /// - Parameter name: chooses the first case, so that the tests of different commands cover all cases between them.
  public static func sample<Case>(_ cases: [Case], every stride: Int, for name: String = "") -> [Case] {
    if current != .everyday || Recording.output.isOn || cases.isEmpty { return cases }
    let first = name.utf8.reduce(0) { $0 + Int($1) } % min(stride, cases.count)
    return Swift.stride(from: first, to: cases.count, by: stride).map { cases[$0] }
  }
}

extension Trait where Self == ConditionTrait {
  public static var mergeTier: Self { .enabled(if: TestTier.current != .everyday, "too slow for the everyday tier") }

  public static var releaseTier: Self { .enabled(if: TestTier.current == .release, "runs only in the release tier") }
}
