import TestSupport
import Testing

@Suite("Advice for a line that was written for Bash keeps its meaning", .timeLimit(.minutes(5)))
struct BashAdviceTests {
  private let folder = TemporaryFolder()

  private func errors(of script: String, as command: String = "etch --nodes 1 -f script") async throws -> String {
    try folder.write(script + "\n", to: "script")
    let output = try await folder.bash(command)
    #expect(output.status != 0, "\(output)")
    return output.errorText
  }

  @Test(
    "The remedy for a conditional command keeps its condition",
    arguments: [
      ("put /a 1 && put /b 1 || put /c 1", "never answers"), ("lock /l -- true || put /failed 1", "never answers"),
      ("get /a | grep -q 1 || { echo no; del /a; }", "else ON_FAILURE"),
      ("get /a > out && del /a || exit 1", "else ON_FAILURE"),
    ])
  func conditional(script: String, expected: String) async throws {
    let errors = try await errors(of: script)
    #expect(errors.contains(expected) && !errors.contains("run:"), "\(errors)")
    if script.contains("||") { #expect(!errors.contains("own line"), "\(errors)") }
  }

  @Test(
    "In a shell script, a local command is not turned into one for keys",
    arguments: [
      "rm -rf /app/config", "rm /app/a /app/b", "mkdir -p /app", "cp -f /a /b", "touch /app/ready", "cat /app/a",
      "rm -rf work && mkdir work", "rm -rf work > /dev/null", "time rm -rf work",
    ])
  func local(line: String) async throws {
    let runs = [
      ("\(line)\netcdctl put /a 1", "etch --nodes 1 -f script"),
      ("\(line)\netcdctl put /a 1", "etch --check -f script"),
      ("\(line)\netcdctl put /a 1", "etch --nodes 1 --keep-going -f script"),
      ("#!/usr/bin/env bash\n\(line)", "cat script | etch --nodes 1"),
      ("etcdctl put /a 1\n\(line)", "cat script | etch --nodes 1"),
    ]
    for (script, command) in TestTier.sample(runs, every: 3, for: line) {
      let errors = try await errors(of: script, as: command)
      #expect(errors.contains("remedy: to run the system's `") && !errors.contains("run:"), "\(command): \(errors)")
    }
  }

  @Test(
    "The remedy for a first draft leads to the command that was meant",
    arguments: [
      ("assert /k == x", "value(/app/port) = "),
      ("wait /ready", "assert 'version(KEY) > 0' --within"), ("rm -rf /app", "put ! before it"),
      ("rm -r /a /b", "one `rm` line for each key"), ("put /a 1\nget /a | put /b 1", "without a value"),
      ("export /a | cat | import -", "`import FILE`"), ("ls | (each k get $k)", "outside parentheses"),
      ("!cd missing && cat f | put /a", "`!(A && B) | put"),
      ("put /a 1\netcdctl get /a | tail -n +2 | put /a", "remove `etcdctl`"),
    ])
  func firstDraft(script: String, expected: String) async throws {
    #expect(try await errors(of: script).contains(expected))
  }
}
