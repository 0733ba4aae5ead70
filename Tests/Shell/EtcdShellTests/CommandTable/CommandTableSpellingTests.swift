import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("One grammar for every command", .timeLimit(.minutes(10)))
struct CommandTableSpellingTests {
  /// The commands for which a revision is where to start from, and not where to look.
  private static let starting = ["diff", "revert", "log", "watch", "await"]

  private static let readers: [String] = Command.names { command in
    command.keyParameter != nil && command.name != "browse"
      && (command.effects.contains(.readsKeys) || command.flags.contains { $0.name == "rev" })
  }

  /// The commands about members need a cluster.
  private static let timed: [String] = Command.names { $0.group != .members && !durationLines(of: $0).isEmpty }

  /// Expects each script to succeed, and its last line to have the same requests and result as that of the first.
  ///
  /// - Parameter isCompared: picks the requests that count.
  private func expectAlike(
    _ command: Command, _ scripts: [[String]], mode: Session.Mode = .script, comparesOutput: Bool = true,
    where isCompared: (String) -> Bool = { _ in true }, sourceLocation: SourceLocation = #_sourceLocation
  ) async throws {
    var first: [String]?
    for script in scripts {
      let stage = try await Stage(for: command, mode: mode)
      for line in script.dropLast() { await stage.run(line) }
      let outcome = await stage.run(script.last!)
      let output = comparesOutput && !script.last!.hasSuffix("&") ? command.steady(outcome.output) : ""
      // Requests that are sent at once arrive in any order.
      let result =
        outcome.requests.filter(isCompared).sorted() + [output]
        + (try await stage.contents()).map { "\($0)=\($1)" }.sorted()
      await stage.session.end()
      let comment: Comment = "\(script.suffix(2)), beside \(scripts[0].last!)\n\(outcome.errors)"
      guard outcome.status == 0 else { return _ = Issue.record(comment, sourceLocation: sourceLocation) }
      #expect(result == first ?? result, comment, sourceLocation: sourceLocation)
      first = first ?? result
    }
  }

  /// Gives /app/port the revisions 3 and 4, and makes all else that the lines name.
  private func setup(for command: Command) -> [String] {
    var lines = ["put /app/port port --ttl 600", "txn put /app/port later --ignore-lease ; put /app/db/port later"]
    if command.group == .auth {
      lines += ["role add app", "user add alice --no-password", "user grant-role alice app"]
      lines += ["/app/port", "/app/ --prefix"].map { "role grant-permission app read \($0)" }
    }
    if command.effects.contains(.readsFiles) { lines += ["snapshot save backup.db", "put /app/port last"] }
    return lines
  }

  @Test("The commands that read keys say so") func declared() {
    let known = ["get", "ls", "tree", "find", "keys", "grep", "du", "export", "cp", "bigkeys"] + Self.starting
    #expect(Set(known).subtracting(Self.readers).sorted() == [])
  }

  @Test("--rev N, KEY@N at a prompt and at N read the same revision", arguments: readers)
  func revisions(name: String) async throws {
    let command = Command.named(name)
    let key = command.keyParameter!.namesMany ? "/app/" : command.group == .v2 ? "/new" : "/app/port"
    var scripts = [[command.line("--rev 3", key: key)], [command.line(key: key + "@3")]]
    if !Self.starting.contains(name), !command.effects.writes { scripts.append(["at 3", command.line(key: key)]) }
    // A spelling may take further requests, such as to ask whether KEY@N is a key.
    try await expectAlike(command, scripts.map { setup(for: command) + $0 }, mode: .prompt) {
      $0.contains("revision: 3")
    }
  }

  @Test(
    "-r DIRECTORY is --prefix DIRECTORY/",
    arguments: Command.names { $0.group != .v2 && ($0.hasSwitch("prefix") || $0.hasSwitch("recursive")) })
  func directories(name: String) async throws {
    let command = Command.named(name)
    let revision = ["diff", "revert", "await"].contains(name) ? " --rev 3" : ""
    let lines = [
      command.line("--prefix" + revision, key: "/app/", target: "/copy/"), command.line("-r" + revision, key: "/app"),
      command.line("-r" + revision, key: "/app/", target: "/copy/"),
    ]
    // `ls` lists one level of a prefix.
    try await expectAlike(command, lines.map { setup(for: command) + [$0] }, comparesOutput: name != "ls") {
      name != "ls" && $0.contains("/app0")
    }
  }

  @Test("A duration is the same with and without its s", arguments: timed)
  func durations(name: String) async throws {
    let command = Command.named(name)
    let before = Array(command.examples.prefix { !command.isRun(by: $0) })
    for line in Self.durationLines(of: command) {
      // A measurement takes as many requests as fit into its time.
      try await expectAlike(command, ["", "s"].map { before + [line.replacing("§", with: $0)] }) { _ in
        !command.measures
      }
    }
  }

  /// A line for each place of a duration, with § for its unit.
  private static func durationLines(of command: Command) -> [String] {
    let examples = command.examples.filter(command.isRun).map { $0.split(separator: " ").map(String.init) }
    let start = command.name.split(separator: " ").count
    let flagged = command.flags.filter { $0.kind == .duration || $0.name == "ttl" }.map { flag in
      var words = examples.first { $0.contains("--\(flag.name)") } ?? examples[0]
      if let index = words.firstIndex(of: "--\(flag.name)") { words.removeSubrange(index...index + 1) }
      return command.adding("--\(flag.name) 30§", to: words.joined(separator: " "))
    }
    return flagged
      + command.parameters.enumerated().filter { $1.kind == .duration || $1.name == "ttl" }.compactMap {
        index, parameter in
        guard var words = examples.first(where: { $0.dropFirst(start + index).first?.first?.isNumber == true }) else {
          return nil
        }
        words[start + index] = parameter.name == "ttl" ? "30§" : "0.1§"
        return words.joined(separator: " ")
      }
  }

  @Test(
    "After cd, a key is relative to the directory",
    arguments: Command.names {
      $0.keyParameter != nil && !["browse", "await", "mk", "mkdir", "rmdir"].contains($0.name)
    })
  func relativeKeys(name: String) async throws {
    let command = Command.named(name)
    let parameter = command.keyParameter!
    let key = parameter.namesMany ? "db/" : "port"
    func expectSame(_ absolute: String, _ relative: String) async throws {
      let scripts = [[absolute], ["cd /app", relative]].map { setup(for: command) + $0 }
      try await expectAlike(command, scripts, comparesOutput: false)
    }
    try await expectSame(command.line(key: "/app/" + key, target: "/app/copy"), command.line(key: key, target: "copy"))
    if parameter.isOptional, parameter.namesMany, !parameter.isRepeated, name != "cd" {
      try await expectSame(command.line(key: "/app/"), command.line(key: ""))
    }
  }

  @Test(
    "Every write of keys takes --dry-run, and then writes nothing",
    arguments: Command.names { !$0.effects.isDisjoint(with: [.writesKeys, .undoes]) })
  func dryRun(name: String) async throws {
    let command = Command.named(name)
    let steps = try await Stage(for: command).runExamples(of: command) { line in
      line.contains("--dry-run") ? line : command.adding("--dry-run", to: line)
    }
    for (index, step) in steps.enumerated() {
      // A later example may need the write of an earlier one.
      #expect(step.outcome.status == 0 || index > 0 && step.outcome.status == 4, "\(step.line)\n\(step.outcome.errors)")
      #expect(
        step.after == step.before && !step.outcome.requests.contains { $0.hasPrefix("LeaseGrant") }, "\(step.line)")
    }
  }
}
