import TestSupport
import Testing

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
