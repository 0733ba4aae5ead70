import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ServerTestSupport
@testable import ShellCore

@Suite("A member advertises the address of another cluster's server", .timeLimit(.minutes(5)))
struct EveryCommandCredentialTests {
  enum Mode: CaseIterable { case singleCommand, script, prompt }

  private struct Line {
    var text: String
    var command: Command

    /// Whether it has to be interrupted.
    var keepsRunning: Bool {
      command.effects.contains(.keepsRunning) && command.name != "top" || command.name.hasPrefix("check ")
    }
  }

  /// The commands that are known to contact advertised addresses.
  private static let knownVisitors: Set = [
    "status", "health", "cluster-health", "top", "raft", "move-leader", "endpoint status", "endpoint health",
    "endpoint hashkv", "member restart", "member replace", "defrag", "fix nospace",
  ]

  private let folder = TemporaryFolder()
  /// A cluster that the environment and a context name, but not the command line.
  private let bystander = RecordingServer()

  /// Lines for every command that uses a remote cluster: its first example, also with each flag that widens it to all
  /// members.
  private func lines(for cluster: ThreeMembers) -> [Line] {
    let own = cluster.members[0]
    // These examples would name other hosts, wait for input, or spoil the cluster for later commands.
    let replacements = [
      "at": ["at -1", "at now"],
      "auth disable": ["auth disable", "auth enable --yes"], "await": ["await /none --timeout 10ms"],
      "connect": ["connect \(own.url) --user root:secret"], "context": ["context dev --endpoints \(own.url)"],
      "exit": [], "fg": [], "login": ["login root:secret"], "make-mirror": ["make-mirror \(own.url) --prefix /none/"],
      "member add": ["member add node-d \(own.peerURL)"], "member remove": ["member remove node-c"],
      "member replace": ["member replace node-b --dry-run", "member replace node-c --dry-run"],
      "member update": ["member update node-a --peer-urls \(own.peerURL)"],
      // The second has to look for a leader that is out of reach.
      "move-leader": ["move-leader node-c", "move-leader node-a"],
      "user passwd": ["user passwd nobody --interactive=false"],
      "watch": ["watch /app/port"], "clear": [], "monitor": [],
    ]
    let all = CommandTable.standard.commands.filter { $0.place != .offline && $0.place != .lab }
    let chosen = Self.knownVisitors.union(TestTier.sample(all.map(\.name), every: 20))
    let commands = all.filter { chosen.contains($0.name) }
    let lines = commands.flatMap { command in
      // `each` comes after a pipe.
      let ownExample = command.examples.first { $0.hasPrefix(command.name) } ?? command.examples.last!
      let example = ownExample.replacing("--total 200", with: "--total 2")
      let flags = command.flags.map(\.name)
      var texts = replacements[command.name] ?? [example]
      texts += ["cluster", "rolling"].filter(flags.contains).map { "\(example) --\($0)" }
      if flags.contains("yes") {
        texts = texts.map { $0.replacing(command.name, with: "\(command.name) --yes", maxReplacements: 1) }
      }
      return texts.map { Line(text: $0, command: command) }
    }
    let last = ["move-leader", "member remove"]
    return lines.filter { !last.contains($0.command.name) }
      + last.flatMap { name in lines.filter { $0.command.name == name } }
  }

  /// Starts etch in a terminal, and in the test's folder.
  private func start(_ arguments: String, on cluster: ThreeMembers) throws -> PseudoTerminal {
    let line = #"cd && exec "$0" --debug --user root:secret --endpoints \#(cluster.members[0].url) \#(arguments)"#
    let environment = [
      "HOME": folder.path, "VISUAL": "true", "ETCDCTL_ENDPOINTS": bystander.url, "ETCDCTL_CONTEXT": "other",
    ]
    return try PseudoTerminal.run("sh", arguments: ["-c", line, Program.etch], environment: environment, columns: 200)
  }

  /// Runs a line in a process of its own, which ends when the line has ended or is under way.
  private func runAlone(_ line: Line, in mode: Mode, on cluster: ThreeMembers) async throws {
    let arguments: String
    switch mode {
    case .singleCommand: arguments = line.text.replacing(/[()]/) { "\\" + $0.output }
    case .script: arguments = "< " + (try folder.write(line.text + "\n", to: "script"))
    case .prompt: arguments = ""
    }
    let terminal = try start(arguments, on: cluster)
    if mode == .prompt {
      try terminal.wait(for: "> ")
      terminal.type(line.text + "\r")
      try terminal.wait(for: "\n")
    } else if line.command.name == "user passwd" {
      terminal.type("password\r")
    }
    if line.keepsRunning {
      try terminal.waitForScreen { _ in terminal.output.contains(/debug:|Error|stdin:1:|\[\?1049h/) }
      kill(terminal.processID, SIGKILL)
    }
    _ = try terminal.waitForExit(seconds: 60)
  }

  @Test(
    "No command sends it a password or a token, or anything to a cluster that wasn't meant",
    arguments: TestTier.sample(Mode.allCases, every: 3))
  func everyCommand(mode: Mode) async throws {
    try folder.write("context other --endpoints \(bystander.url)\n", to: ".etchrc")
    try await bystander.serve { try await runEveryCommand(in: mode) }
  }

  private func runEveryCommand(in mode: Mode) async throws {
    try await RecordingServer.run { recorder in
      let cluster = try await ThreeMembers { $0[2].advertised = recorder.url }
      try await cluster.enableAuthentication()
      let prompt = mode == .prompt ? try start("", on: cluster) : nil
      if let prompt {
        try prompt.wait(for: "> ")
        // An idle prompt polls all members.
        try await eventually { recorder.calls.count { $0.path != "/metrics" } >= 2 }
      }
      var visitors: Set<String> = []
      for line in lines(for: cluster) where mode != .singleCommand || line.command.place != .session {
        let before = recorder.calls.count
        if let prompt, !line.keepsRunning {
          try prompt.run(line.text + (line.command.name == "user passwd" ? "\rpassword" : ""))
        } else {
          try await runAlone(line, in: mode, on: cluster)
        }
        try #require(recorder.leaks == [], "after \(line.text)")
        try #require(bystander.calls.isEmpty, "after \(line.text)")
        if recorder.calls.count > before { visitors.insert(line.command.name) }
      }
      // Otherwise the commands might all have failed before they came to the address.
      #expect(Self.knownVisitors.subtracting(visitors) == [])
    }
  }
}
