import Foundation

extension Program {
  /// The path of the shell built with the tests, or of the build named by ETCH_PROGRAM.
  public static let etch = ProcessInfo.processInfo.environment["ETCH_PROGRAM"] ?? built("etch")

  /// True if the tests were given a program, which is then the optimised one. Some cases take too long without it.
  public static let isOptimised = ProcessInfo.processInfo.environment["ETCH_PROGRAM"] != nil

  /// The path of one of this package's programs, built with the tests.
  public static func built(_ name: String) -> String {
    let bundle = Bundle.allBundles.first { $0.bundlePath.hasSuffix(".xctest") }
    let folders: [String?] = [
      bundle?.bundleURL.deletingLastPathComponent().path, Bundle.main.bundlePath,
      CommandLine.arguments.first { $0.hasSuffix(".xctest") }.map {
        URL(fileURLWithPath: $0).deletingLastPathComponent().path
      },
    ]
    let paths = folders.compactMap { $0 }.map { "\($0)/\(name)" }
    return paths.first { FileManager.default.isExecutableFile(atPath: $0) } ?? paths[0]
  }
}
