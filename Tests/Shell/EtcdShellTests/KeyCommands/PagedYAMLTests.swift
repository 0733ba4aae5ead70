import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import ShellCore

@Suite(.timeLimit(.minutes(5))) struct PagedYAMLTests {
  @Test("A range of several pages is printed whole and in order")
  func severalPages() async throws {
    let keys = (10_000..<13_000).map { "/k/\($0)" }
    let value = String(repeating: "v", count: 1000)
    let stage = try Stage(on: try await EtcdNode.boot(with: keys.map { KeyValue($0.data, value.data) }))
    let output = await stage.run("get --prefix /k/ -w yaml").output
    let isWhole = output == keys.map { "---\n\($0): \(value)\n" }.joined()
    #expect(isWhole)
    await stage.session.end()
  }
}
