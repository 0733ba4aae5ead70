import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import LineEditing
@testable import ShellCore
@testable import ShellPrompt

@Suite("Previews, pipes and help while exploring", .timeLimit(.minutes(2)))
struct ExplorationTests {
  private static let yaml = "# \(String(repeating: "billing ", count: 12))\nname: a\nlevel: "

  @Test("-o json gives jq the objects, unless it asks for the response")
  func objectsForJQ() async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt)
    let jq = try stage.folder.write("#!/bin/sh\ncat\n", to: "jq")
    try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: jq)
    let event = #"{"apiVersion":"v1","count":7,"kind":"Event","metadata":{"uid":"1"}}"#
    await stage.run("put /r/a '\(event)'\nput /r/b '\(event)'")
    for flags in ["", "--limit 5"] {
      for filter in [".metadata", ".kvs", ".count", ".", ".count | tee all.kind"] {
        await stage.run("get --prefix /r/ \(flags) -o json | \(jq) \(filter) > out.txt")
        let text = try stage.folder.read("out.txt")
        #expect(filter == ".metadata" ? text == "\(event)\n\(event)\n" : text.hasPrefix(#"{"header""#), "\(text)")
      }
    }
    await stage.session.end()
  }

  @Test("A listing cuts a value once, at its end")
  func listing() throws {
    let terminal = try PromptTests.start()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /config/app.yaml $'\(Self.yaml.replacing("\n", with: "\\n"))info'")
    let shown = try terminal.run("ls -l /config")
    #expect(shown.contains(/# billing billing[ a-z]*…\s/) && !shown.contains("bytes") && !shown.contains("everything"))
  }

  @Test("A listing keeps the end of a value that was not cut before")
  func listingOfImages() throws {
    let terminal = try PromptTests.start()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /images/api-canary images.eu-west.example.com/shop/backend/services/api:1.26.0")
    #expect(try terminal.run("ls -l /images").contains(/…\S*api:1.26.0/))
  }

  @Test("Tab tells the versions of a long value apart, but shows no secret", arguments: ["level", "password"])
  func revisions(field: String) async throws {
    let node = try EtcdNode.boot()
    for value in ["info", "hunter2"] {
      _ = try await node.put(PutRequest("k", Self.yaml.replacing("level", with: field) + value))
    }
    let completer = Completer(waitingFor: CapturedSession(node, mode: .prompt).session)
    let text = try #require(await completer.complete("revert k ", cursor: 9).candidates.first?.description)
    #expect(field == "level" ? text == "level info → hunter2" : !text.contains("hunter2"), "\(text)")
  }

  @Test func nameWithBracketsGetsOneHint() async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt)
    let errors = await stage.run("put '/s[0]' 1\nget /s[0]").errors
    #expect(errors.contains(#"type /s\[0]"#) && !errors.contains("quote"))
    await stage.session.end()
  }

  @Test(arguments: [
    ("vi mode", "bind -v"), ("exit codes", "128"), ("embedded cluster", "--nodes"), ("persist", "--data-dir"),
  ])
  func helpPrintsTheAnswer(question: String, answer: String) async throws {
    #expect(try await Program.run(Program.etch, ["help", question]).text.contains(answer))
  }
}
