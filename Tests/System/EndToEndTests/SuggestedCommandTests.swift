import Foundation
import TestSupport
import Testing

@Suite("Suggested commands work when copied from an 80-column terminal", .timeLimit(.minutes(5)))
struct SuggestedCommandTests {
  private static let awkwardArguments = [
    "stop&&start", "a;b", "*", "it's `touch injected`", "$HOME", "two words", ">", "|", "", "~", "#", #"a\b"c"#, "é!",
  ]
  private static let awkwardName = "c;>injected `touch injected` it's"

  private let folder = TemporaryFolder()

  @Test("A resume command keeps the TLS flags, the user, the timeout and the program's arguments")
  func resumeInSystemShell() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(.etch, .init(server: certificates.server, arguments: ["--bcrypt-cost", "4"]))
    defer { server.kill() }
    try FileManager.default.copyItem(atPath: certificates.authority.certificate, toPath: folder.file("our CA;.pem"))
    let connection = ["--endpoints", server.clientURL, "--cacert", folder.file("our CA;.pem")]
    try #require(try await etch(connection + ["-c", "user add root:hunter2", "-c", "auth enable"]).status == 0)

    let restart = ["member", "restart", "--wait-timeout", "77s", "--", "sh", try failingProgram()]
    let command = try suggestion(after: connection + ["--user", "root:hunter2"] + restart + Self.awkwardArguments)
    #expect(command.contains("--wait-timeout 1m17s") && !command.contains("hunter2"))
    let output = try await paste("export ETCDCTL_PASSWORD=hunter2\n" + command)
    #expect(try recordedArguments() == Self.awkwardArguments + Self.awkwardArguments, "\(output)")
  }

  @Test("A resume command works at the prompt")
  func resumeAtPrompt() throws {
    let terminal = try start(["--nodes", "3"])
    try terminal.wait(for: "3/3>")
    let arguments = Self.awkwardArguments.map { "'" + $0.replacing("'", with: #"'"'"'"#) + "'" }
    terminal.type("member restart -y -- sh \(try failingProgram()) \(arguments.joined(separator: " "))\r")
    let command = try copySuggestion(from: terminal)
    try terminal.wait(for: "3/3>")
    terminal.type(command + "\r")
    try terminal.wait(for: "run: ")
    #expect(try recordedArguments() == Self.awkwardArguments + Self.awkwardArguments)
  }

  @Test("A member's name stays one argument")
  func memberName() async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    let url = "http://127.0.0.1:\(FreePort.pick())"
    let terminal = try start([
      "--endpoints", server.clientURL, "member", "add", Self.awkwardName, url, "--wait", "--wait-timeout", "1s",
    ])
    try terminal.wait(for: "Error")
    let command = try copySuggestion(from: terminal)
    _ = try terminal.waitForExit()
    let output = try await paste("eval \"$(\(command) | grep ^ETCD_)\"; printf %s \"$ETCD_NAME\"")
    #expect(output.text == Self.awkwardName, "\(output)")
  }

  @Test("A hint reaches the same keys on the same node", arguments: ["--context", "--data-dir"])
  func keyHint(flag: String) async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    try folder.write("context prod --endpoints \(server.clientURL)\n", to: ".etchrc")
    let node = [flag, flag == "--context" ? "prod" : folder.file("my data")]
    let directory = "-" + Self.awkwardArguments.joined(separator: " ")
    try #require(try start(node + ["put", "--", directory + "/k", "found"]).waitForExit() == 0)
    let output = try await paste(suggestion(after: node + ["get", "--", directory]))
    #expect(output.text == "\(directory)/k\nfound\n", "\(output)")
  }

  @Test("The command that status suggests repairs the cluster")
  func finding() throws {
    let terminal = try start(["--nodes", "3"])
    try terminal.wait(for: "3/3>")
    terminal.type("lab kill node-3\r")
    // If node-3 was the leader, the prompt first shows "no leader 2/3>".
    try terminal.waitForScreen { ["etch:node-1 2/3>", "etch:node-2 2/3>"].contains($0.lines[$0.cursorRow]) }
    terminal.type("status\r")
    let command = try copySuggestion(from: terminal)
    try terminal.wait(for: "2/3>")
    terminal.type(command + "\r")
    try terminal.wait(for: "3/3>")
  }

  private func start(_ arguments: [String]) throws -> PseudoTerminal {
    try PseudoTerminal.run(
      Program.etch, arguments: arguments, environment: ["HOME": folder.path, "NO_COLOR": "1"], columns: 80, rows: 60)
  }

  /// Runs a single command to its end, and returns the command that it suggests.
  private func suggestion(after arguments: [String]) throws -> String {
    let terminal = try start(arguments)
    let command = try copySuggestion(from: terminal)
    _ = try terminal.waitForExit()
    return command
  }

  /// Copies up to the first line break, as a terminal does when the user selects a line.
  private func copySuggestion(from terminal: PseudoTerminal) throws -> String {
    try terminal.wait(for: "  run: ")
    return try terminal.wait(for: "\n").trimmingCharacters(in: .newlines)
  }

  private func paste(_ command: String) async throws -> Program.Output {
    let output = try await folder.bash("\(command)")
    #expect(!FileManager.default.fileExists(atPath: folder.file("injected")), "\(command)")
    return output
  }

  /// A restart program that records its arguments and fails.
  private func failingProgram() throws -> String {
    try folder.write("printf '%s\\n' \"$@\" >> '\(folder.file("arguments"))'; exit 1\n", to: "restart")
  }

  private func recordedArguments() throws -> [String] {
    try folder.read("arguments").components(separatedBy: "\n").dropLast()
  }
}
