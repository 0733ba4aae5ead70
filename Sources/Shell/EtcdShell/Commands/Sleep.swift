import ShellCore

extension Command {
  static let sleep = Command(
    "sleep", group: .session, summary: "Waits for the specified time", parameters: [Parameter("time", .duration)],
    details: "Specify the time in seconds, or with a unit such as 500ms.", examples: ["sleep 0.1"]
  ) { invocation in
    invocation.console.flush()
    try await Task.sleep(for: invocation.duration(at: 0))
  }
}
