import EtcdAPI
import EtcdServer
import TestSupport
import Testing

@testable import LineEditing
@testable import ShellPrompt
@testable import ShellTestSupport

@Suite("Finding deleted keys", .timeLimit(.minutes(5)))
struct DeletedKeyTests {
  /// A prompt on a store in which another client has deleted /cfg/redis in revision 303.
  private func prompt(laterWrites: Int) async throws -> AnsweredPrompt {
    let prompt = try await AnsweredPrompt(keys: ["/cfg/redis"] + Array(repeating: "/cfg/worker", count: 300))
    _ = try await prompt.etcd.deleteRange(.with { $0.key = .init("/cfg/redis".utf8) })
    for _ in 0..<laterWrites { _ = try await prompt.etcd.put(PutRequest("/other", "1")) }
    return prompt
  }

  @Test("get names the revision and the revert line, and Tab offers the key", arguments: [0, 5, 400])
  func deleted(laterWrites: Int) async throws {
    let prompt = try await prompt(laterWrites: laterWrites)
    #expect(try await prompt.type("get /cfg/redis").hasSuffix("deleted in revision 303\n  run: revert /cfg/redis\n"))
    let completion = await Completer(waitingFor: prompt.captured.session).complete("revert /cfg/r", cursor: 13)
    #expect(completion.candidates.map(\.insertion) == ["/cfg/redis"])
  }

  @Test("A key that never existed, or whose history is compacted, gets the plain error")
  func missing() async throws {
    let prompt = try await prompt(laterWrites: 5)
    #expect(try await !prompt.type("get /cfg/none").contains("deleted"))
    try await prompt.type("compaction 305", answering: "y")
    #expect(try await prompt.type("get /cfg/redis") == "Error: key /cfg/redis not found\n")
  }
}
