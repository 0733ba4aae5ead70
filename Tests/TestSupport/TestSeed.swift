@_exported import DiskSimulation

/// The seed of a randomised test. It is fixed, so that every run has the same cases, unless ETCH_TEST_SEED gives another.
public enum TestSeed {
  public static func make(_ test: String = #function) -> UInt64 {
    let seed: UInt64 = TestEnvironment.number(in: "ETCH_TEST_SEED", atLeast: 0) ?? 1
    print("\(test): ETCH_TEST_SEED=\(seed)")
    return seed
  }
}
