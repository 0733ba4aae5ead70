import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellHelp
@testable import ShellTestSupport

@Suite("The manual's reference pages", .timeLimit(.minutes(5)))
struct ReferenceTests {
  @Test("commands.md is what the command table says")
  func commands() throws {
    let file = ManualDocument.catalogue.appending(path: "commands.md")
    let text = CommandReference(table: .standard).markdown
    if Recording.output.isOn {
      try text.write(to: file, atomically: true, encoding: .utf8)
    }
    let isCurrent = try String(contentsOf: file, encoding: .utf8) == text
    #expect(isCurrent, "run: .ci/regenerate")
  }

  @Test("Every metric of a server explains itself, and the server has those that serving.md names")
  func metrics() async throws {
    let server = try await RealEtcd.start(.etch, .init(arguments: ["--metrics", "extensive"]))
    let page = try await HTTPClient.request("GET", "/metrics", to: server.clientPort).body
    let explained = Set(page.matches(of: /# HELP (\w+) \S/).map { String($0.1) })
    #expect(explained.count > 50 && explained == Set(page.matches(of: /# TYPE (\w+)/).map { String($0.1) }))
    let named = ManualDocument.named("serving.md").codeSpans.filter { $0.wholeMatch(of: /[a-z]+(_[a-z]+)+/) != nil }
    #expect(!named.isEmpty && Set(named).subtracting(explained) == [])
  }
}
