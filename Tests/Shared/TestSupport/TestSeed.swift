@_exported import DiskSimulation

/// The seed of a randomised test. It is fixed, so that every run has the same cases, unless ETCH_TEST_SEED gives another.
public enum TestSeed {
  static let value: UInt64 = TestEnvironment.number(in: "ETCH_TEST_SEED", atLeast: 0) ?? 1

  public static func make(_ test: String = #function) -> UInt64 {
    print("\(test): ETCH_TEST_SEED=\(value)")
    return value
  }
}
