import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("The manual's recipes", .timeLimit(.minutes(10)))
struct ManualRecipeTests {
  @Test("The suggested shell uses the temporary node, even if the user's settings name a real cluster")
  func temporaryNode() async throws {
    let real = try await RealEtcd.start(.etch)
    let home = TemporaryFolder()
    try home.write("export ETCDCTL_ENDPOINTS=\(real.clientURL)\n", to: ".bashrc")
    let command = try #require(ManualDocument.named("recipes.md").codeSpans.first { $0.hasPrefix("etch -- bash") })
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: command.split(separator: " ").dropFirst().map(String.init),
      environment: ["HOME": home.path, "ETCH": Program.etch, "ETCDCTL_ENDPOINTS": real.clientURL])
    let output = try terminal.run(#""$ETCH" put /recipe 1; echo "status $?""#)
    #expect(output.contains("status 0"), "\(output)")
    let keys = try await real.etch("get", "--prefix", "/")
    #expect(keys.status == 0 && keys.text.isEmpty, "\(keys)")
    terminal.type("exit\r")
    #expect(try terminal.waitForExit() == 0)
  }

  @Test("They run on etch") func onEtch() async throws { try await Recipes.run(on: .etch) }
}
