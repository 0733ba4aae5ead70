import EtcdAPI
import EtcdServer
import TestSupport

@testable import LineEditing
@testable import ShellCore
@testable import ShellPrompt

/// Presses Tab at the end of a line, by default with a few sample keys and members.
enum Tab {
  static let etcd = StubEtcd(
    keys: ["/app/port", "/app/db/host", "/app/db/user", "/app/db", "/apple", "/app/it's", "top", "two words", "\u{1}"],
    members: [Member(0xAB, named: "node-a"), Member(0xCD, named: "")])

  static func complete(_ line: String, on etcd: StubEtcd = etcd) async -> Completion {
    let session = CapturedSession(etcd, mode: .prompt).session
    return await Completer(waitingFor: session).complete(line, cursor: line.utf8.count)
  }

  static func insertions(_ line: String) async -> [String] { await complete(line).candidates.map(\.insertion) }
}

extension Completer {
  /// A completer that waits for the whole answer, however busy the machine is.
  convenience init(waitingFor session: Session) { self.init(session: session, timeout: .seconds(60)) }
}
