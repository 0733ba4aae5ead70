import GoText
import TestSupport
import Testing

@testable import ShellHelp

/// Follows the tutorials that start real servers. A page's `bash` and `shell-session` blocks run in one Bash process.
enum Tutorial {
  /// Defines `step COMMAND LINE…`, which expects the lines in any order; `…` matches any text. Only a command that
  /// shows an error may fail. Client commands are retried for PATIENCE seconds.
  private static let prelude = #"""
    set -e
    trap 'kill -9 $(cat ./*.pid 2>/dev/null) 2>/dev/null || true' EXIT
    attempt() {
      local line pattern
      eval "$1" > step.out 2>&1 || [[ $* == *Error:* ]] || return 1
      for pattern in "${@:2}"; do
        pattern=${pattern//'['/'[[]'}
        while IFS= read -r line; do [[ $line == ${pattern//…/*} ]] && continue 2; done < step.out
        return 1
      done
    }
    step() {
      local deadline=$((SECONDS + PATIENCE))
      until attempt "$@"; do
        if [[ $1 != etch* ]] || ((SECONDS >= deadline)); then
          printf '%s\n' "$@" 'but the output was:' "$(cat step.out)"
          exit 1
        fi
        sleep 0.2
      done
    }
    """#

  static func follow(_ page: String, patience: Int = 120) async throws {
    let directory = TemporaryFolder()
    var script = ""
    for case .code(let language, let lines) in ManualDocument.named(page).blocks {
      if language == "bash" { script += "\n" + lines.joined(separator: "\n") }
      guard language == "shell-session" else { continue }
      for line in lines {
        if line.hasPrefix("$ ") {
          script += "\nstep " + shellQuoted(line.dropFirst(2).utf8)
        } else {
          script += " " + shellQuoted(line.utf8)
        }
      }
    }
    try #require(script.contains("\nstep "))
    try directory.write(
      "PATIENCE=\(patience)\n\(Self.prelude)\(withFreePorts(script))\n", to: "tutorial.sh")
    let output = try await directory.bash("exec bash tutorial.sh", timeout: .seconds(900))
    #expect(output.status == 0, "in \(directory.path): \(output)")
  }

  private static func withFreePorts(_ script: String) -> String {
    var ports: [Substring: UInt16] = [:]
    return script.replacing(/2\d3(?:79|80)/) { match in
      let port = ports[match.output] ?? FreePort.pick()
      ports[match.output] = port
      return String(port)
    }
  }
}
