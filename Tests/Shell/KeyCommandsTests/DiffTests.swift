import EtcdServer
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellTestSupport

@Suite("diff", .timeLimit(.minutes(2)))
struct DiffTests {
  @Test("diff has the flags of import, but does not claim to delete keys")
  func diffFlags() throws {
    let diff = try #require(CommandTable.standard["diff"])
    let importing = try #require(CommandTable.standard["import"])
    let missing = Set(importing.flags.map(\.name)).subtracting(diff.flags.map(\.name))
    #expect(missing == ["dry-run", "yes"])
    let prune = try #require(diff.flags.first { $0.name == "prune" })
    #expect(prune.summary.contains("nothing is deleted"))
  }

  @Test("A terminal sees the difference of two Kubernetes objects as get shows them")
  func difference() async throws {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true)
    let script = "put a \(quotedPod("web"))\nput a \(quotedPod("website"))\ndiff a@2\ndiff a@1 a@2"
    try await captured.run(script)
    await captured.session.end()
    #expect(
      captured.sink.output.hasSuffix(
        """
        --- a@2
        +++ a@3
         apiVersion: v1
         kind: Pod
         metadata:
        -  name: web
        +  name: website
        +++ a@2
        +apiVersion: v1
        +kind: Pod
        +metadata:
        +  name: web

        """))
  }
}
