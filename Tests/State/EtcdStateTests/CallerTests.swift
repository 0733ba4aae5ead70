import EtcdAPI
import EtcdState
import TestSupport
import Testing

@Suite struct CallerTests {
  @Test(
    "The caller is preserved in the log entry",
    arguments: [
      Caller.anonymous, .root, .user(name: "alice", authRevision: 7), .user(name: "root", authRevision: 7),
      .user(name: "", authRevision: 7),
    ])
  func header(_ caller: Caller) {
    #expect(Caller(LogCommand.put(PutRequest("a")).request(id: 1, by: caller).header) == caller)
  }

  @Test(
    "Every command has the same header in its log entry",
    arguments: [Caller.anonymous, .root, .user(name: "a", authRevision: 7)])
  func entry(_ caller: Caller) throws {
    for command in [
      LogCommand.put(PutRequest("a", "1")), .txn(TxnRequest([.put("a")])), .leaseRevoke(.with { $0.id = 1 }),
      .deleteRange(DeleteRangeRequest("a")), .leaseGrant(.with { $0.id = 1 }), .authEnable,
    ] {
      let request: [UInt8] = try command.request(id: .max, by: caller).serializedBytes()
      #expect(Array(try command.entry(id: .max, by: caller, mayHaveEtcd34: false).data) == request)
    }
  }

  @Test("In a log entry, the node itself is the root user with the highest auth revision")
  func root() {
    let header = LogCommand.put(PutRequest("a")).request(id: 1, by: .root).header
    #expect(header.username == "root")
    #expect(header.authRevision == .max)
  }
}
