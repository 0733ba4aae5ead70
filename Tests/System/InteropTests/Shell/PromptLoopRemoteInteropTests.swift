import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct PromptLoopRemoteInteropTests {
  @Test(
    "A user who may read only a directory is told so, and finds it, and times work there",
    arguments: [RealEtcd.newest, .etch])
  func restricted(release: RealEtcd.Release) async throws {
    let (etcd, home) = (try await RealEtcd.start(release, .init(arguments: ["--bcrypt-cost", "4"])), TemporaryFolder())
    func root(_ script: String) async throws {
      let output = try await Program.run(
        Program.etch, ["--endpoints", etcd.clientURL, "--user", "root:secret"], input: Array(script.utf8))
      try #require(output.status == 0, "\(output)")
    }
    try await root(
      """
      put /app/port 1
      put /other/secret 1
      user add root:secret
      role add root
      user grant-role root root
      user add joe:secret
      role add app
      role grant-permission app --prefix readwrite /app/
      user grant-role joe app
      auth enable
      """)
    let terminal = try PseudoTerminal.plainPrompt(["--endpoints", etcd.clientURL, "--user", "joe:secret"], home: home)
    try terminal.wait(for: "user joe can read and write only the prefix /app/")
    for (line, answer) in [
      ("ls", "\n/app/\r\n"), ("tree", "port"), ("find port", "/app/port"), ("du", "/app/"),
      ("get /other/secret", "cause:  user joe has no read permission for /other/secret"),
    ] {
      terminal.type(line + "\r")
      try terminal.wait(for: answer)
    }
    terminal.type("get /a")
    try terminal.pressTab(until: "pp/")
    terminal.type("\u{3}browse\r")
    try terminal.waitForScreen { $0.lines.contains { $0.hasPrefix("> /app/") } }
    terminal.type("q")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("joe@") }
    // The prompt notes the newest revision by itself, so a time soon stands for another client's write.
    try await root("put /app/port 2")
    try await eventually {
      terminal.type("get /app/port --rev 1s\r")
      return (try? terminal.wait(for: "using revision 4", seconds: 0.5)) != nil
    }
    #expect(!terminal.output.contains("/other/\r"))
  }
}
