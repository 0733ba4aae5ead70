import Foundation
import TestSupport
import Testing

@testable import ServerProcess

/// Unit files and manifests depend on the released flags, variables and config keys, so they must keep working.
@Suite struct ReleasedTests {
  @Test("Every flag that a release accepted is still accepted")
  func flags() throws {
    let lines = (FlagTable.all + [FlagTable.configFile, FlagTable.version]).flatMap { flag in
      if case .refused = flag.effect { return [String]() }
      return flag.names.map { "etch serve --\($0)" }.flatMap { name in
        switch flag.kind {
        case .bool: [name]
        case .oneOf(let words): words.map { "\(name) \($0)" }
        case .obsolete: ["\(name)=VALUE"]
        default: ["\(name) VALUE"]
        }
      }
    }
    try ReleasedLines.check(
      lines, file: URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Released.txt"))
  }
}
