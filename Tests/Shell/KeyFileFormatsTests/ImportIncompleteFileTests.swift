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

  @Test(
    "An export of no keys needs --allow-empty, even over an earlier export of the prefix",
    arguments: ["%good", "> %good", "%new", "", "%new --format folder", "%good --dry-run"], [false, true])
  func emptyExport(target: String, isTyped: Bool) async throws {
    let earlier = #"{"key":"/gone/a","value":"1"}"# + "\n"
    _ = try file("good", earlier)
    let target = target.replacing("%", with: folder.path + "/")
    let refused = try await Aftermath("export /gone/ \(target)", isTyped: isTyped)
    #expect(refused.errors.hasPrefix("Error: no key begins with /gone/") && refused.output == "")
    #expect(
      try folder.read("good") == earlier && FileManager.default.contentsOfDirectory(atPath: folder.path) == ["good"])
    #expect(try await !Aftermath("export /gone/ --allow-empty \(target)", isTyped: isTyped).errors.contains("Error"))
    #expect(try folder.read("good") == (target.hasSuffix("good") ? "" : earlier))
  }

  @Test("An export to a file with the extension of another format needs --format", arguments: ["env", "yaml", "yml"])
  func misleadingExtension(ending: String) async throws {
    let path = try file("a.\(ending)", "edited")
    #expect(try await Aftermath("export /app/ \(path)").errors.contains("Error: "))
    #expect(try folder.read("a.\(ending)") == "edited")
    #expect(try await Aftermath("export /app/ \(path) --format ndjson\nimport \(path)").errors == "")
    #expect(try await Aftermath("export /app/ \(path).properties").errors.hasPrefix("note: "))
  }

  @Test(
    "An incomplete import is refused before it writes, unless --allow-incomplete is given",
    arguments: [
      ("a.yaml", "", ""), ("a.env", "/n=1\n", "/n /typo"), ("a.env", "/n=1\n/m=\0\0", ""),
      ("a.json", #"{"kvs":[{"key":"L24=","value":"MQ=="}],"more":true,"count":3}"#, ""),
    ])
  func gaps(name: String, text: String, names: String) async throws {
    let line = "import \(try file(name, text)) \(names)"
    let refused = try await Aftermath(line)
    #expect(refused.errors.hasPrefix("Error: ") && refused.keys == Aftermath.untouched)
    let warned = try await Aftermath(line + " --allow-incomplete")
    #expect(warned.errors.hasPrefix("warning: ") && !warned.errors.contains("Error: "))
    #expect(warned.keys.contains("/n=1") == !text.isEmpty)
  }

  @Test("An export that fails in a pipe cannot be imported", arguments: [ExportFormat.ndjson, .json, .yaml])
  func cutExport(format: ExportFormat) async throws {
    let etcd = try EtcdNode.boot()
    for index in 0..<2000 { _ = try await etcd.put(.init("/a/\(index)", "1")) }
    _ = try await etcd.put(.init("/outside", "1"))
    let form = ExportForm(format: format, renaming: Renaming(strip: "/a".data, into: Data()))
    var pages = ExportedPages(of: Data(), on: etcd, at: 0, as: form, expectsKeys: true) { _ in
    } note: { _ in
    }
    var text = ""
    await #expect(throws: (any Error).self) {
      try await pages.stream(marksTruncation: true) { text += String(decoding: $0, as: UTF8.self) }
    }
    try #require(!text.isEmpty)
    let after = try await Aftermath("import \(try file("cut.\(format)", text))")
    #expect(after.errors.hasPrefix("Error: ") && after.keys == Aftermath.untouched)
  }

  @Test("The names in a map are relative to the directory, and records have whole keys")
  func directory() async throws {
    let (map, records) = (try file("m.yaml", "x: 1\n/y: 2\n"), try file("r", #"{"key":"z","value":"3"}"#))
    let after = try await Aftermath("del --prefix ''\ncd /p\nimport \(map)\nimport \(records)")
    #expect(after.keys == "/p/x=1 /y=2 z=3" && !after.errors.contains("warning"))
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
