import Foundation
import Synchronization
import TestSupport
import Testing

/// A story in a transcript: a title after an empty line and `#`, the lines that are typed after `>` or `$`, and their output.
///
/// With ETCH_TEST_RECORD=output, a story that differs is rewritten. Read the difference before you commit it.
struct Story: Sendable, CustomTestStringConvertible {
  private static let fileLock = Mutex(())

  let file: URL
  let heading: String
  var lines: [String] = []

  var testDescription: String { String(heading.drop { $0 == "#" || $0 == " " }) }
  /// The lines that are typed, with their `>` or `$`.
  var input: [String] { lines.filter { $0.hasPrefix("> ") || $0.hasPrefix("$ ") } }

  static func file(_ name: String) -> URL {
    URL(filePath: #filePath).deletingLastPathComponent().appending(path: name)
  }

  static func all(in name: String) -> [Story] { read(file(name)).stories }

  private static func read(_ file: URL) -> (preface: [String], stories: [Story]) {
    var (preface, stories, previous): ([String], [Story], String) = ([], [], "")
    for line in try! String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n") {
      defer { previous = line }
      if previous.isEmpty, line.hasPrefix("# ") || line.hasPrefix("### ") {
        stories.append(Story(file: file, heading: line))
      } else if !line.isEmpty {
        if stories.isEmpty { preface.append(line) } else { stories[stories.count - 1].lines.append(line) }
      }
    }
    return (preface, stories)
  }

  /// Changes the stories in a file, which other tests may be changing too.
  static func rewrite(_ file: URL, _ change: (inout [Story]) -> Void) throws {
    try fileLock.withLock { _ in
      var (preface, stories) = read(file)
      change(&stories)
      let paragraphs = ([preface] + stories.map { [$0.heading] + $0.lines }).filter { !$0.isEmpty }
      try (paragraphs.map { $0.joined(separator: "\n") + "\n" }.joined(separator: "\n"))
        .write(to: file, atomically: true, encoding: .utf8)
    }
  }

  /// Expects the story's lines, input and output, to be these.
  func expect(_ actual: [String], sourceLocation: SourceLocation = #_sourceLocation) throws {
    if actual == lines { return }
    if Recording.output.isOn {
      return try Self.rewrite(file) { stories in
        let index = stories.firstIndex { $0.heading == heading && $0.lines == lines }
        if index == nil { stories.append(self) }
        stories[index ?? stories.count - 1].lines = actual
      }
    }
    func shown(_ sign: String, _ index: Int, in lines: [String]) -> String {
      "\(lines[...index].last { $0.hasPrefix("> ") } ?? heading)\n\(sign) \(lines[index])"
    }
    let changes = actual.difference(from: lines).map { change in
      switch change {
      case .remove(let index, _, _): shown("expected:", index, in: lines)
      case .insert(let index, _, _): shown("     got:", index, in: actual)
      }
    }
    Issue.record(
      "\(file.lastPathComponent) differs; ETCH_TEST_RECORD=output rewrites it\n\(changes.joined(separator: "\n"))",
      sourceLocation: sourceLocation)
  }

  /// Runs the typed lines one by one, and expects the output that follows each.
  func tell(_ output: (_ line: String) async throws -> [String]) async throws {
    var actual: [String] = []
    for line in input {
      actual += [line] + (try await output(line.dropFirst(2).replacing("⏎", with: "\n").description))
    }
    try expect(actual)
  }
}
