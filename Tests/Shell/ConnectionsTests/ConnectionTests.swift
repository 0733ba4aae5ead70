import Foundation
import TestSupport
import Testing

@testable import Connections
@testable import EtcdShell
@testable import ShellCore
@testable import ShellTerminal
@testable import ShellTestSupport

@Suite("Connection flags work as in etcdctl", .timeLimit(.minutes(5)))
struct ConnectionTests {
  @Test("The prompt shows the first endpoint and their number, or the context's name")
  func shortName() throws {
    let console = Console(sink: CapturedSession.Sink())
    var connection = Connection()
    connection.endpoints = ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"]
    #expect(try connection.open(console).shortName == "10.0.0.1:2379 (3)")
    (connection.user, connection.password, connection.context) = ("joe", "secret", "prod")
    let node = try connection.open(console)
    #expect(node.shortName == "joe@prod")
    #expect(node.name == "joe@10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379")
  }
}
