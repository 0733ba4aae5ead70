import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellFlags
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTestSupport

/// Puts ``OddText`` into every flag, variable and argument of the shell.
@Suite(.timeLimit(.minutes(10))) struct CommandTableOddTextTests {
  @Test("No odd character in a global flag or variable crashes the launch")
  func launch() {
    var odd = OddText(seed: TestSeed.make())
    func parse(_ words: [[UInt8]], _ environment: [String: String] = [:]) {
      for program in ["etch", "etcdctl"] {
        let arguments = [Array(program.utf8)] + words + ["get", "a"].map { Array($0.utf8) }
        _ = try? Launch(arguments: arguments, environment: environment, isInteractive: false)
        _ = Launch.intendedCommand(in: arguments)
      }
    }
    for flag in GlobalFlags.program + GlobalFlags.all {
      let spelling = Array("--\(flag.name)=".utf8)
      for _ in 0..<TestTier.count(everyday: 3, merge: 15) {
        let value = String(decoding: odd.sample(), as: UTF8.self)
        parse([spelling + odd.sample()])
        parse([odd.bytes(from: spelling), odd.sample()])
        parse([odd.sample()])
        parse([], [flag.variable: value, odd.string(from: flag.variable): value])
        parse([], [flag.variable: value, "ETCDCTL_API": "2"])
      }
    }
  }

  /// The command's examples, each followed by variants in which one word is odd or one odd flag is added.
  private static func script(for command: Command, _ odd: inout OddText) -> String {
    var lines: [String] = []
    for example in command.examples {
      // No line may name a real server.
      let example = example.replacing(/[\w.\-]+:\d*23[78]\d/, with: "127.0.0.1:0")
      if command.isRun(by: example), let words = try? Tokenizer.statements(in: example).first?.words.map(\.bytes) {
        let arguments = Array(words.dropFirst(command.name.split(separator: " ").count))
        var variants = command.flags.map { [Array("--\($0.name)=".utf8) + odd.sample()] + arguments }
        for index in arguments.indices {
          for word in [odd.bytes(from: arguments[index]), odd.sample()] {
            variants.append(arguments[..<index] + [word] + arguments[(index + 1)...])
          }
        }
        lines += variants.map { ([command.name] + $0.map { Quoting.quoted($0) }).joined(separator: " ") }
      }
      lines.append(example)
    }
    return lines.joined(separator: "\n") + "\n"
  }

  @Test(
    "No odd character in an argument or flag crashes a command",
    arguments: TestTier.sample(CommandTable.standard.commands.map(\.name), every: 8))
  func command(name: String) async throws {
    let command = Command.named(name)
    var odd = OddText(seed: TestSeed.make())
    // Commands that would wait or reach another host only have their lines checked.
    let mayRun = Command.staged.contains { $0 === command } && !command.effects.contains(.keepsRunning)
    let mode = mayRun ? "--keep-going --nodes \(command.place == .lab ? 3 : 1)" : "--check"
    for _ in 0..<TestTier.count(everyday: 1) {
      let folder = TemporaryFolder()
      let script = Self.script(for: command, &odd)
      try folder.write(script, to: "script")
      let output = try await folder.bash(
        "timeout --foreground -s KILL 3 etch \(mode) -f script >/dev/null",
        environment: ["VISUAL": "true", "SWIFT_BACKTRACE": "enable=no"])
      #expect(output.status <= 128 || output.status == 128 + SIGKILL, "\(script)\n\(output.errorText.suffix(600))")
    }
  }
}
