import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(3))) struct TestEnvironmentTests {
  private func output(of script: String, _ changes: TestEnvironment.Changes = [:]) async throws -> String {
    try await Program.run("sh", ["-c", script], environment: changes).text
  }

  @Test("Each program gets an empty home directory")
  func home() async throws {
    for _ in 1...2 {
      #expect(try await output(of: #"test -z "$(ls -A ~)" && touch ~/file && echo empty"#) == "empty\n")
    }
  }

  @Test("The test process has neither the user's home directory nor their other variables")
  func ownProcess() {
    let variables = ProcessInfo.processInfo.environment
    #expect(variables["HOME"]?.contains("/etch-homes-") == true)
    #expect(variables.keys.filter { ["USER", "PWD", "LC_ALL"].contains($0) || $0.hasPrefix("ETCD") } == [])
  }

  @Test("A program gets the fixed variables with the test's changes, and not those of the test process")
  func changes() async throws {
    let script = "echo $TZ ${PAGER-unset} ${VISUAL-unset}"
    #expect(try await output(of: script) == "UTC cat unset\n")
    #expect(try await output(of: script, ["PAGER": nil, "VISUAL": "ed"]) == "UTC unset ed\n")
  }

  @Test("Timeouts are long, unless a test opts out or passes a flag")
  func timeouts() async throws {
    let script = "echo $ETCDCTL_DIAL_TIMEOUT $ETCDCTL_COMMAND_TIMEOUT"
    #expect(try await output(of: script) == "60s 60s\n")
    #expect(try await output(of: script, .defaultTimeouts) == "\n")
    #expect(try await output(of: script + " # --dial-timeout 1s") == "\n")
  }
}
