import Foundation
import Testing

/// The interface of a release, one item per line. Later versions may add lines, but not remove any.
public enum ReleasedLines {
  /// Fails for each line of the file that is not among `current`.
  ///
  /// With ETCH_TEST_RECORD=release, as before a release, it adds the new ones to the file.
  public static func check(_ current: [String], file: URL, sourceLocation: SourceLocation = #_sourceLocation) throws {
    let released = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map(String.init)
    let missing = Set(released).subtracting(current)
    #expect(missing.sorted() == [], "released, and no longer there", sourceLocation: sourceLocation)
    if Recording.release.isOn {
      let lines = Set(released).union(current).sorted()
      try (lines.joined(separator: "\n") + "\n").write(to: file, atomically: true, encoding: .utf8)
    }
  }
}
