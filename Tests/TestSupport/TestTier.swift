import Foundation

/// How thorough a test run is. Plain `swift test` is the everyday tier, which tries every feature with few cases.
/// `ETCH_TEST_TIER=merge`, as in CI, runs all cases.
public enum TestTier {
  public static let isMerge = ProcessInfo.processInfo.environment["ETCH_TEST_TIER"] == "merge"

  /// The number of cases to run.
  ///
  /// - Parameter variable: the environment variable that overrides it.
  public static func count(everyday: Int, merge: Int, variable: String? = nil) -> Int {
    if let text = variable.flatMap({ ProcessInfo.processInfo.environment[$0] }), let count = Int(text) { return count }
    return isMerge ? merge : everyday
  }

  /// All cases in the merge tier, and otherwise every `stride`th.
  ///
  /// - Parameter name: chooses the first case, so that the tests of different commands cover all cases between them.
  public static func sample<Case>(_ cases: [Case], every stride: Int, for name: String = "") -> [Case] {
    if isMerge || cases.isEmpty { return cases }
    let first = name.utf8.reduce(0) { $0 + Int($1) } % min(stride, cases.count)
    return Swift.stride(from: first, to: cases.count, by: stride).map { cases[$0] }
  }
}
