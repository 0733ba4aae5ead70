import Foundation
import TestSupport
import Testing

/// Runs the scripts whose output `Released/write` recorded with earlier releases.
@Suite(.timeLimit(.minutes(3))) struct ReleasedScriptTests {
  private static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Released").path

  private static func scripts() throws -> [String] {
    try FileManager.default.subpathsOfDirectory(atPath: folder).filter { $0.contains("/") && $0.hasSuffix(".etch") }
      .sorted()
  }

  @Test(
    "A script has the results, the status and the effect that it had with its release",
    arguments: TestTier.sample(try scripts(), every: 4))
  func script(name: String) async throws {
    let path = "\(Self.folder)/\(name)"
    let recorded = try String(contentsOfFile: path.replacing(/etch$/, with: "txt"), encoding: .utf8)
    let output = try await Program.run("\(Self.folder)/run", [Program.etch, path])
    #expect(output.status == 0 && output.text == recorded, "\(output)")
  }
}
