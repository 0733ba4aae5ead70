import ShellCore

extension Command {
  static let `repeat` = Command(
    "repeat", group: .session, summary: "Runs a command several times",
    parameters: [
      Parameter("count", .integer), Parameter("pause", .duration, optional: true),
      Parameter("command", .command, repeated: true),
    ],
    details: """
      Specify the pause between runs in seconds, or with a unit such as 500ms. Repetition stops at the first error.
      """,
    examples: ["repeat 3 put /app/port 8080", "repeat 2 0.1 get /app/port"], syntax: .wrapper
  ) { invocation in
    let count = invocation.integer(at: 0)
    // The second argument is either the optional pause, or already the command.
    let hasPause = invocation.command.parameterIndex(of: invocation.words[1], from: 1) == 1
    let pause = hasPause ? invocation.duration(at: 1) : .zero
    for run in 0..<max(0, count) {
      if run > 0, pause > .zero { try await Task.sleep(for: pause) }
      try Task.checkCancellation()
      try await invocation.runInner()
    }
  }
}
