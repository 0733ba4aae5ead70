import Foundation
import Platform
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(10))) struct ChildProgramInteropTests {
  /// Root without these capabilities can start a process as another user, but can't signal it, as after `sudo`.
  private static let withoutKill = "setpriv --bounding-set -kill,-sys_ptrace --inh-caps -all"
  private static let asOtherUser = "setpriv --reuid 4242"

  @Test(
    "A process that etch may not signal is named, and a lock is kept until it exits",
    .enabled("changing the user needs root and setpriv") {
      (try? await Program.run("sh", ["-c", "\(withoutKill) \(asOtherUser) true"]))?.status == 0
    },
    arguments: [
      ("--strict lock L sh job", true), ("-c 'lock L &' -c '!sh job'", true), ("lock L sh job orphan", true),
      ("-c '!sh job'", false), ("-- sh job", false),
    ])
  func unstoppableProcess(arguments: String, holdsLock: Bool) async throws {
    let output = try await runInShell(
      """
      mkfifo gate ready errors; exec 3<>gate 4<>ready
      cat > job <<'EOF'
      work='exec env -i PATH="$PATH" \(Self.asOtherUser) sh -c "echo >&4; read a <&3"'
      if [ "$1" ]; then (sh -c "$work" &); else sh -c "$work" & fi
      read a <&4; echo $ETCH_ENDPOINTS > url; kill $(cat pid); exec sleep 600
      EOF
      (echo $BASHPID > pid; exec \(Self.withoutKill) etch --listen http://127.0.0.1:0 \(arguments) >/dev/null 2>errors) &
      exec 5<errors; grep -m 1 'cannot stop' <&5 | sed 's/PID [0-9]*/PID/'
      \(holdsLock ? "etch --endpoints $(cat url) get --prefix L/ --keys-only | grep -c L/" : "wait 2>/dev/null")
      echo >&3; wait 2>/dev/null
      """)
    let outcome = holdsLock ? "; keeping the lock until it exits\n1\n" : "\n"
    #expect(output.text == "warning: cannot stop sh (PID), because etch has no permission to signal it" + outcome)
  }
}
