import EtcdServer
import ShellOutput
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("--check knows every command", .timeLimit(.minutes(10)))
struct CommandTableCheckTests {
  /// A command's examples, and lines that are near its first one.
  private func lines(of command: Command, flag: String) -> [String] {
    let examples = command.examples.filter(command.isRun)
    guard let line = examples.first?.replacing(" &", with: "") else { return [] }
    if flag == "--strict" { return examples + [";", " $nope", " > out.$nope", " #note"].map { line + $0 } }
    var flags: [String] = command.flags.flatMap { flag -> [String] in
      let values: [String] =
        switch flag.kind {
        case .bool: ["true"]
        case .integer, .duration, .lease: ["5", "what"]
        case .choice(let words): [words[0], "what"]
        default: []
        }
      return values.map { "--\(flag.name)=\($0)" }
    }
    let ends = flag == "--atomic" ? [" &"] : [" &", " |", " >", " < setup.etch out.a", " out.a out.b out.c"]
    // A lone flag after `help` is a topic, which only the run looks up.
    if flag.isEmpty { flags += [command.name == "help" ? "--bogus=1" : "--bogus", "-w table", "-w protobuf"] }
    return examples + (flag.isEmpty ? [command.name] : []) + ends.map { line + $0 }
      + (command.readsFlags ? flags.map { command.adding($0, to: line) } : [])
  }

  /// Runs a line as far as its first request, so that no key decides its outcome.
  private func start(_ line: String, flag: String, on node: EtcdNode) async throws -> Stage.Outcome {
    let canceller = TaskCanceller<Stage.Outcome, Never>()
    // `monitor` would wait forever without a request.
    let stage = try Stage(on: node, hasMonitor: false, whenCalled: canceller.cancel)
    stage.session.change { ($0.isStrict, $0.writes) = (flag == "--strict", flag == "--atomic" ? .atomic : .direct) }
    let outcome = await canceller.start { Task { await stage.run(line) } }.value
    await stage.session.jobs.stopAll()
    return outcome
  }

  @Test(
    "--check refuses a line if the run does for its form, and passes it if the run does",
    arguments: Command.Group.allCases.filter { $0 != .lab }, TestTier.sample(["", "--strict", "--atomic"], every: 3))
  func agrees(group: Command.Group, flag: String) async throws {
    let node = try EtcdNode.boot()
    let files = try Stage(on: node)
    var cases: [(line: String, file: String, run: Stage.Outcome, isRefused: Bool, isAlone: Bool)] = []
    for command in Command.staged where command.group == group && command.name != "exit" {
      let lines = lines(of: command, flag: flag)
      // The example itself may lack a terminal, a job or a file, which is not a matter of form.
      let lack = try await start(command.examples.first(where: command.isRun) ?? "", flag: "", on: node).errors
      for line in TestTier.sample(lines, every: 4, for: command.name + flag) {
        let run = try await start(line, flag: flag, on: node)
        let isRefused =
          run.status != 0 && run.requests.isEmpty && Self.message(in: run.errors) != Self.message(in: lack)
        // Nor is the lack of input, or of clients to monitor.
        let lacksInput = run.errors.contains("EOF") || run.errors.contains("nothing to monitor")
        guard isRefused && !lacksInput || run.status == 0 else { continue }
        let file = try files.folder.write(files.placed(line) + "\n", to: "\(cases.count).etch")
        cases.append((line, file, run, isRefused, command.name == ":set"))
      }
    }
    await node.close()
    var faults: [String] = []
    for together in Dictionary(grouping: cases, by: \.isAlone).values {
      let arguments = ["--check"] + (flag.isEmpty ? [] : [flag]) + together.flatMap { ["-f", $0.file] }
      let reports = try await Program.run(Program.etch, arguments).errorText.lines()
      for one in together {
        let report = reports.first { $0.hasPrefix(one.file + ":") }
        if one.isRefused, report == nil { faults.append("passes `\(one.line)`: \(Self.message(in: one.run.errors))") }
        if !one.isRefused, let report { faults.append("refuses `\(one.line)`: \(report.dropFirst(one.file.count))") }
      }
    }
    if !faults.isEmpty { Issue.record("--check \(flag)\n\(faults.joined(separator: "\n"))") }
    withExtendedLifetime(files) {}
  }

  private static func message(in errors: String) -> String {
    String(errors.lines().first { $0.hasPrefix("script:") }?.drop { $0 != " " } ?? "")
  }
}
