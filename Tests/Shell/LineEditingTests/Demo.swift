import TestSupport
import Testing

/// LineEditingDemo, the program that these tests type into. It runs with heap checking, because a stray write in libedit
/// otherwise crashes only now and then.
enum Demo {
  static let path = Program.built("LineEditingDemo")

  static let environment = ["DEMO_PROMPT": "demo> "]
    .merging(heapChecking) { $1 }

  static func shellCommand(environment additions: [String: String] = [:]) -> String {
    let variables = environment.merging(additions) { $1 }.map { "\($0.key)='\($0.value)'" }
    return "env -u TMUX \(variables.joined(separator: " ")) '\(path)'"
  }

  private static var heapChecking: [String: String] {
    #if canImport(Darwin)
      return ["MallocScribble": "1", "MallocGuardEdges": "1", "MallocErrorAbort": "1", "MallocLogFile": "/dev/null"]
    #else
      let checks = ["MALLOC_CHECK_": "3", "MALLOC_PERTURB_": "165"]
      // Since glibc 2.34, the checks need this library. Where it is missing, the loader would complain on the screen.
      let preload = ["LD_PRELOAD": "libc_malloc_debug.so.0"]
      let isInstalled = (try? Program.runBlocking("/bin/sh", ["-c", ":"], environment: preload))?.stderr == []
      if isInstalled { return checks.merging(preload) { $1 } }
      print("libc_malloc_debug.so.0 is not installed, so the line editor's tests may miss heap corruption")
      return checks
    #endif
  }
}

/// Starts the demo and waits for its prompt.
func demo(
  columns: Int = 40, rows: Int = 10, history: String? = nil, environment: [String: String] = [:]
) throws -> PseudoTerminal {
  var variables: [String: String?] = Demo.environment.merging(environment) { $1 }
  variables.updateValue(history, forKey: "DEMO_HISTORY")
  let terminal = try PseudoTerminal.run(Demo.path, environment: variables, columns: columns, rows: rows)
  try terminal.wait(for: "demo> ")
  return terminal
}

/// Starts the demo with these lines as its ~/.editrc.
func demo(editrc: String) throws -> PseudoTerminal {
  try withExtendedLifetime(TemporaryFolder()) { try demo(environment: ["EDITRC": $0.write(editrc, to: "editrc")]) }
}

/// Enters a line, and waits until the program has read it and shows the next prompt.
func enter(_ terminal: PseudoTerminal, _ keys: String, reads line: String) throws {
  terminal.type(keys + "\r")
  try terminal.wait(for: "read \"\(line)\"\r\n")
  try terminal.wait(for: "demo> ")
}

/// Ends the demo normally. That frees libedit's buffers, which is when the heap checks examine them.
func quit(_ terminal: PseudoTerminal, sourceLocation: SourceLocation = #_sourceLocation) throws {
  terminal.type("quit\r")
  let status = try terminal.waitForExit()
  #expect(status == 0, "the screen shows\n\(terminal.screen.text)", sourceLocation: sourceLocation)
}
