import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import KeyCommands
@testable import KeyFileFormats
@testable import ShellTestSupport

@Suite("Nothing is not everything", .timeLimit(.minutes(2)))
struct ImportIncompleteFileTests {
  private let folder = TemporaryFolder()

  private func file(_ name: String, _ text: String) throws -> String {
    try text.write(toFile: folder.file(name), atomically: false, encoding: .utf8)
    return folder.file(name)
  }

  @Test("An export of no keys leaves a file with content as it is")
  func emptyExport() async throws {
    let good = try file("good", "precious")
    #expect(try await Aftermath("export /APP/ \(good)").errors.contains("Error: "))
    #expect(try String(contentsOfFile: good, encoding: .utf8) == "precious")
    #expect(try await Aftermath("export /APP/ \(good) --allow-empty").errors == "")
    #expect(try await Aftermath("export /APP/ \(good)").errors == "warning: no key begins with /APP/\n")
  }

  @Test(
    "Strict mode refuses an incomplete import before it writes, and other scripts are warned",
    arguments: [
      ("a.yaml", "", ""), ("a.csv", "key,value,ttl\n/n,1,60\n", ""), ("a.env", "/n=1\n", "/n /typo"),
      ("a.json", #"{"kvs":[{"key":"L24=","value":"MQ=="}],"more":true,"count":3}"#, ""),
    ])
  func gaps(name: String, text: String, names: String) async throws {
    let line = "import \(try file(name, text)) \(names)"
    let refused = try await Aftermath(":set strict on\n" + line)
    #expect(refused.errors.hasPrefix("Error: ") && refused.keys == Aftermath.untouched)
    let warned = try await Aftermath(line)
    #expect(warned.errors.hasPrefix("warning: ") && !warned.errors.contains("Error: "))
    #expect(try await Aftermath(":set strict on\n\(line) --allow-incomplete") == warned)
  }

  @Test("An export that fails in a pipe cannot be imported", arguments: [ExportFormat.ndjson, .json, .yaml])
  func cutExport(format: ExportFormat) async throws {
    let etcd = try EtcdNode.boot()
    for index in 0..<100 { _ = try await etcd.put(.init("/\(index)", "1")) }
    var pages = ExportedPages(of: Data(), on: etcd, at: 0, as: ExportForm(format: format), expectsKeys: true) { _ in
    } note: { _ in
    }
    var text = ""
    await #expect(throws: (any Error).self) {
      try await pages.stream(marksTruncation: true) { lines, _ in
        text += String(decoding: lines, as: UTF8.self)
        let revision = try await etcd.put(.init("/0", "2")).header.revision
        _ = try await etcd.compact(.with { $0.revision = revision })
      }
    }
    let after = try await Aftermath("import \(try file("cut.\(format)", text))")
    #expect(after.errors.hasPrefix("Error: ") && after.keys == Aftermath.untouched)
  }

  @Test("The names in a map are relative to the directory, and records have whole keys")
  func directory() async throws {
    let (map, records) = (try file("m.yaml", "x: 1\n/y: 2\n"), try file("r", #"{"key":"z","value":"3"}"#))
    let after = try await Aftermath("del --prefix ''\ncd /p\nimport \(map)\nimport \(records)")
    #expect(after.keys == "/p/x=1 /y=2 z=3")
  }

  @Test("A value that is too large is named, first in a warning and then in the error")
  func largeValue() async throws {
    let path = try file("big.env", "/big=" + String(repeating: "x", count: 1_600_000))
    let lines = try await Aftermath("import \(path)").errors.split(separator: "\n")
    #expect(lines.first?.contains("the value of /big in \(path) is 1600000 bytes") == true)
    #expect(lines.contains { $0.hasPrefix("Error: ") && $0.hasSuffix("/big has 1600000 bytes") })
  }

  @Test("A dry run hides the values of secrets", arguments: ["simple", "ndjson"])
  func secrets(format: String) async throws {
    let after = try await Aftermath(
      "put /db/password old\nput /db/password new\nrevert /db/password --dry-run -w \(format)")
    #expect(after.output.contains("***") && !after.output.contains("old") && !after.output.contains("new"))
  }
}
