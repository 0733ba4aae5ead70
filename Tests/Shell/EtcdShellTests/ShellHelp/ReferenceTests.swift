import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellHelp

@Suite("The manual's reference pages", .timeLimit(.minutes(5)))
struct ReferenceTests {
  @Test("commands.md is what the command table says")
  func commands() throws {
    let file = ManualDocument.catalogue.appending(path: "commands.md")
    let text = CommandReference(table: .standard).markdown
    if ProcessInfo.processInfo.environment["ETCH_WRITE_REFERENCE"] != nil {
      try text.write(to: file, atomically: true, encoding: .utf8)
    }
    let isCurrent = try String(contentsOf: file, encoding: .utf8) == text
    #expect(isCurrent, "run: ETCH_WRITE_REFERENCE=1 swift test --filter ReferenceTests")
  }

  private var listedMetrics: [(name: String, help: String)] {
    ManualDocument.named("metrics.md").blocks.flatMap { block -> [(name: String, help: String)] in
      guard case .table(let rows) = block else { return [] }
      return rows.dropFirst().map { ($0[0].replacing("`", with: ""), $0[1].replacing("`", with: "")) }
    }
  }

  @Test("metrics.md has every metric that a server shows, with its text")
  func servedMetrics() async throws {
    let server = try await RealEtcd.start(.etch, .init(arguments: ["--metrics", "extensive"]))
    let page = try await HTTPClient.request("GET", "/metrics", to: server.clientPort).body
    let served = page.split(separator: "\n").filter { $0.hasPrefix("# HELP ") }.map(String.init)
    #expect(served.count > 50)
    #expect(Set(served).subtracting(listedMetrics.map { "# HELP \($0.name) \($0.help)" }).sorted() == [])
  }

  /// A server shows the metrics of peers and of failures only once there are some.
  @Test("metrics.md has no metric that the server lacks")
  func definedMetrics() throws {
    let folder = ManualDocument.root.appending(path: "Sources/Server")
    var literals: Set<Substring> = []
    for case let file as URL in FileManager.default.enumerator(at: folder, includingPropertiesForKeys: nil)!
    where file.pathExtension == "swift" {
      let text = try String(contentsOf: file, encoding: .utf8)
      if text.contains("import Metrics") { literals.formUnion(text.split(separator: "\"")) }
    }
    for (name, help) in listedMetrics {
      let isDefined = literals.contains(name[...]) || literals.contains(name.trimmingPrefix("etcd_network_"))
      let hasText = literals.contains(help[...])
      #expect(isDefined && hasText, "\(name)")
    }
  }
}
