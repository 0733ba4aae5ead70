import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("Global flags", .timeLimit(.minutes(5)))
struct LaunchGlobalFlagTests {
  private func launch(_ words: [String]) throws(ShellError) -> Launch {
    try Launch(arguments: (["etch"] + words).map { Array($0.utf8) }, environment: [:], isInteractive: false)
  }

  private func words(for flag: Flag) -> [String] {
    if case .choice(let words) = flag.kind { return ["--\(flag.name)", words.last!] }
    return ["--\(flag.name)"] + (flag.needsValue ? ["3"] : [])
  }

  /// All that a launch has decided, or its error.
  private func meaning(of words: [String]) -> String {
    do {
      let launch = try launch(words)
      guard case .oneShot(let rest) = launch.mode else { return "no command" }
      let parsed = try launch.table.parse(rest)
      var settings = launch.settings
      settings.format = parsed.flags.given(GlobalFlags.format) ?? settings.format
      settings.isHex = parsed.flags.given(GlobalFlags.hex) ?? settings.isHex
      settings.showsSecrets = parsed.flags.given(GlobalFlags.showSecrets) ?? settings.showsSecrets
      var connection = launch.connection
      connection.commandTimeout = parsed.flags.given(GlobalFlags.commandTimeout) ?? connection.commandTimeout
      return "\(parsed.command.name) \(launch.node) \(launch.embedded) \(settings) \(connection)"
    } catch {
      return "error: \(error.message); \(error.remedy ?? "")"
    }
  }

  @Test("mean the same before and after a command", arguments: GlobalFlags.groups.flatMap(\.flags).map(\.name))
  func position(name: String) throws {
    let flag = try #require(GlobalFlags.groups.flatMap(\.flags).first { $0.name == name })
    for command in [["get", "/a"], ["member", "list"]] {
      let before = meaning(of: words(for: flag) + command)
      let after = meaning(of: command + words(for: flag))
      if (GlobalFlags.all + GlobalFlags.afterCommand).contains(where: { $0.name == name }) {
        #expect(before == after && !after.contains("unknown flag"))
      } else if name == "version" {
        #expect(before.hasPrefix("version") && after.hasPrefix("error"))
      } else {
        #expect(before.hasPrefix("error") && after.contains("pass the command with -c"))
      }
    }
  }

  @Test("leave a command its own flag of the same name")
  func ownFlags() throws {
    var count = 0
    for command in CommandTable.standard.commands {
      for flag in command.flags where GlobalFlags.afterCommand.contains(where: { $0.name == flag.name }) {
        for wrapper in [[], ["assert", "--fails"], ["time"]] {
          let line = wrapper + command.name.split(separator: " ").map(String.init) + words(for: flag)
          guard case .oneShot(let kept) = try launch(line).mode else { continue }
          #expect(kept.map(\.text) == line)
          count += 1
        }
      }
    }
    #expect(count > 10)
    #expect(meaning(of: ["lock", "a", "make", "--keep-going"]).contains("unknown flag"))
    #expect(meaning(of: ["lock", "a", "etcd", "--data-dir", "d"]).contains("unknown flag"))
  }

  @Test("can be replaced by a bare address in every mode", arguments: [[], ["-c", "get a"], ["get", "b:1"]])
  func bareAddress(rest: [String]) throws {
    #expect(try launch(["--strict", "a:2379"] + rest).connection.endpoints == ["a:2379"])
  }

  @Test("point to help if they are unknown", arguments: ["--frobnicate", "-Z"])
  func unknown(flag: String) { #expect(meaning(of: [flag, "-f", "a.etch"]).contains("etch help scripts")) }

  @Test("take precedence over the startup file", arguments: ["xterm", "dumb"])
  func startupFile(terminalType: String) throws {
    let home = TemporaryFolder()
    try home.write("connect unix://nowhere:1\nput mark 1\nalias hello echo hi there\n", to: ".etchrc")
    let terminal = try PseudoTerminal.run(
      Program.etch, arguments: ["--nodes", "1"], environment: ["HOME": home.path, "TERM": terminalType])
    try terminal.wait(for: "`connect` in ~/.etchrc is skipped")
    try terminal.wait(for: "etch:")
    terminal.type("hello\r")
    try terminal.wait(for: "hi there")
    terminal.type("get mark\r")
    try terminal.wait(for: "not found")
  }

  @Test("explain a host after -h, and a file apart from --local")
  func slips() throws {
    #expect(meaning(of: ["-h", "127.0.0.1", "put", "a", "1"]).contains("--endpoints"))
    #expect(
      try launch(["get", "a", "--local", "etcd.yml"]).warnings.first?.problem.remedy?.contains("--local=etcd.yml")
        == true)
    #expect(try launch(["import", "--local", "keys.yml"]).warnings.isEmpty)
  }
}
