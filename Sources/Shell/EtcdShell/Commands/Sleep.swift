import ShellCore

extension Command {
  static let sleep = Command(
    "sleep", group: .session, summary: "Waits", parameters: [Parameter("time", .duration)],
    details: "The time is in seconds, or as in 500ms.", examples: ["sleep 0.1"]
  ) { invocation in
    invocation.console.flush()
    try await Task.sleep(for: invocation.duration(at: 0))
  }
}
