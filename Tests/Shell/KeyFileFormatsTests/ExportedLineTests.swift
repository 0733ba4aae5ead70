import Documents
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import KeyFileFormats
@testable import ShellCore
@testable import ShellInput
@testable import ShellLanguage
@testable import ShellOutput

@Suite(.timeLimit(.minutes(2)))
struct ExportedLineTests {
  @Test("A line that is taken for an exported one has the same key for the reader of all records")
  func exportedLines() throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let lines = [
      #"{"key":"L2E=x","value":"MQ=="}"#, #"{"key":"/a","value_base64":"/wA="}"#,
      #"{"key":"/a","value":"1","create_revision":2,"mod_revision":70,"version":3}"#,
      #"{"key":"/a/longer/key","value":"eight by eight by eight","create_revision":2,"mod_revision":2,"version":1}"#,
      #"{"key":"é\"","value":"\u003c\\","create_revision":2,"mod_revision":7,"version":3,"lease":"00000000000012ab"}"#,
    ].map { Array($0.utf8) }
    for line in lines { #expect(line.withUnsafeBytes({ ExportedLine($0, needsRevisions: false)?.pair }) != nil) }
    let signs = Array(#""\{},:0u- "#.utf8) + [0x09, 0xc3, 0xff]
    for _ in 0..<3000 {
      var line = lines.randomElement(using: &random)!
      let start = Int.random(in: 0..<line.count, using: &random)
      let end = min(line.count, start + .random(in: 0...2, using: &random))
      line.replaceSubrange(start..<end, with: signs.shuffled(using: &random).prefix(.random(in: 0...1, using: &random)))
      guard let quick = line.withUnsafeBytes({ ExportedLine($0, needsRevisions: false)?.pair }) else { continue }
      var text = KeyFileText(ScriptReader(name: "a test", text: []), named: "a test", remedyForGaps: nil) {
        Issue.record("warns: \($0)")
      }
      var records = KeyRecords()
      #expect(try records.keys(in: Document(json: line), &text) == [quick], "\(String(decoding: line, as: UTF8.self))")
    }
  }

  @Test("An error after many exported lines names its own line")
  func lineOfError() async throws {
    let line = #"{"key":"/a","value":"1","create_revision":2,"mod_revision":7,"version":3}"# + "\n"
    let text = Array((String(repeating: line, count: 40) + #"{"key":"/b"}"# + "\n").utf8)
    var file = KeyFile(
      KeyFileText(ScriptReader(name: "f", text: text), named: "f", remedyForGaps: nil) { _ in }, as: nil,
      layout: MapLayout(), in: Data())
    let error = await #expect(throws: ShellError.self) { try await file.next() }
    #expect(error?.message == "line 41 of f has no value")
  }
}
