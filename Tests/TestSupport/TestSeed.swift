@_exported import DiskSimulation
import Foundation

/// The seed of a randomised test. It is fixed, so that every run has the same cases, unless ETCH_TEST_SEED gives another.
public enum TestSeed {
  public static func make(_ test: String = #function) -> UInt64 {
    let given = ProcessInfo.processInfo.environment["ETCH_TEST_SEED"].flatMap { UInt64($0) }
    let seed = given ?? 1
    print("\(test): ETCH_TEST_SEED=\(seed)")
    return seed
  }
}
