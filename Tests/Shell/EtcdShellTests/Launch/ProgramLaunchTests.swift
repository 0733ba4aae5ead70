import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellTestSupport

@Suite("etch -- PROGRAM", .timeLimit(.minutes(10)))
struct ProgramLaunchTests {
  @Test(
    "bash prints what each story says",
    arguments: TestTier.sample(
      Story.all(in: "Launch/LaunchStories.txt") + Story.all(in: "Launch/IsolationStories.txt"), every: 3))
  func story(story: Story) async throws {
    let output = try await runInShell(story.input.map { $0.dropFirst(2) + "\n" }.joined())
    try story.expect(story.input + output.text.lines().filter { !$0.isEmpty })
  }

  #if os(Linux)
    @Test("Orphans are reaped and stopped whatever their environment and session, but etch's earlier children are not")
    func orphans() async throws {
      let output = try await runInShell(
        """
        mkfifo ready gate
        cat > program <<'END'
        orphan() {
          ("$@" /bin/sh -c 'echo $$ > ready; exec "$0" 60' "$(command -v sleep)" >/dev/null 2>&1 &); cat ready
        }
        first=$(orphan env); kill $first; while kill -0 $first; do sleep 0.01; done
        orphan env -i; orphan $(command -v setsid); exit 7
        END
        sh -c '(read a <> gate; echo spared) & exec etch -- sh program > orphans 2>/dev/null'; echo $?
        for id in $(cat orphans); do grep -qs ') [^Z]' /proc/$id/stat && kill $id || echo stopped; done
        echo > gate
        """)
      #expect(output.text == "7\nstopped\nstopped\nspared\n")
    }
  #endif

  @Test("Concurrent runs have their own node and status, and leave nothing behind, even after a signal")
  func manyRuns() async throws {
    let count = TestTier.count(everyday: 8, merge: 16)
    let folder = TemporaryFolder()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for number in 0..<count {
        if number >= 8 { try await group.next() }
        group.addTask { try await run(number, in: folder.path) }
      }
      try await group.waitForAll()
    }
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == [])
  }

  /// A `sleep` that survives keeps the output pipe open, so that the run times out.
  private func run(_ number: Int, in folder: String) async throws {
    let read = #""$ETCH" get /run --print-value-only"#
    var seed = ["-c", "put /run \(number)"]
    var program = "\(read); sleep 600 & "
    var expectedOutput = "\(number)\n"
    let expectedStatus: Int32
    switch number % 7 {
    case 0, 1, 2:
      // At a terminal, etch takes SIGINT for a Ctrl-C that has already reached the program.
      let hasTerminal = FileHandle(forReadingAtPath: "/dev/tty") != nil
      let signal = [SIGTERM, hasTerminal ? SIGTERM : SIGINT, SIGHUP][number % 7]
      program += "kill -\(signal) $ETCH_PID; wait"
      expectedStatus = 128 + signal
    case 3:
      seed += ["-c", "!sleep 600 & kill $ETCH_PID; wait"]
      expectedOutput = ""
      expectedStatus = 128 + SIGTERM
    case 4:
      // The node must still serve while the program cleans up.
      program += "trap '\(read); exit 9' TERM; kill $ETCH_PID; wait"
      expectedOutput += "\(number)\n"
      expectedStatus = 9
    default:
      expectedStatus = Int32(number % 5)
      program += "exit \(expectedStatus)"
    }
    let nodes = number.isMultiple(of: 2) ? ["--nodes", "3"] : []
    let variables = ["ETCH": Program.etch, "HOME": folder, "TMPDIR": folder]
    let launcher = ["-c", #"cd; export ETCH_PID=$$; exec "$ETCH" "$@""#, "sh"]
    let output = try await Program.run(
      "sh", launcher + nodes + seed + ["--", "sh", "-c", program],
      environment: variables)
    #expect(output.status == expectedStatus && output.text == expectedOutput, "run \(number): \(output)")
  }
}
