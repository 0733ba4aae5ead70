import Foundation
import TestSupport
import Testing

/// Each file in Transcripts is a test: lines after `> ` are commands, and the lines below them are what happened.
@Suite struct TranscriptTests {
  static let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Transcripts")

  @Test(arguments: try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted())
  func `Raft behaves as its transcripts show`(name: String) throws {
    let file = Self.folder.appending(path: name)
    let text = try String(contentsOf: file, encoding: .utf8)
    var transcript = RaftTranscript()
    var actual: [String] = []
    for line in text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init) {
      if line.hasPrefix("> ") {
        actual.append(line)
        actual += try transcript.run(String(line.dropFirst(2)))
      } else if line.isEmpty || line.hasPrefix("#") {
        actual.append(line)
      }
    }
    if Recording.output.isOn {
      try actual.joined(separator: "\n").write(to: file, atomically: true, encoding: .utf8)
    }
    #expect(actual == text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
  }
}
