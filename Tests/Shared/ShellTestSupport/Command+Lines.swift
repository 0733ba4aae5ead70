import Foundation

@testable import EtcdShell
@testable import ShellCore

// Lines for a command, made from what the table knows of it.
extension Command {
  /// The commands whose examples end by themselves within seconds, and reach no other host and no terminal.
  static let staged = CommandTable.standard.commands.filter {
    !["connect", "make-mirror", "every", "fg", "elect", "check perf", "check datascale", "!"].contains($0.name)
  }

  static func names(where isIncluded: (Command) -> Bool = { _ in true }) -> [String] {
    staged.filter(isIncluded).map(\.name)
  }

  static func named(_ name: String) -> Command { CommandTable.standard[name]! }

  /// True if the line runs this command. The other examples prepare for it, or show its effect.
  func isRun(by line: String) -> Bool { line == name || line.hasPrefix(name + " ") || line.hasPrefix(name + "\n") }

  /// A line of this command with more words after its name.
  func adding(_ words: String, to line: String) -> String { "\(name) \(words)\(line.dropFirst(name.count))" }

  func hasSwitch(_ name: String) -> Bool { flags.contains { $0.name == name && $0.kind == .bool } }

  var keyParameter: Parameter? { parameters.first(where: \.namesKeys) }

  /// The required words and the first key, even if that is optional.
  func words(key: String, target: String = "/copy") -> [(text: String, isKey: Bool)] {
    let first = parameters.firstIndex(where: \.namesKeys) ?? -1
    return parameters.enumerated().filter { $0 <= first || !$1.isOptional || $1.kind == .value }.map {
      index, parameter in
      if parameter.namesKeys { return (index == first ? key : target, true) }
      let word = ["role": "app", "user": "alice", "permission": "read", "right": "read", "file": "backup.db"][
        parameter.name]
      return (word ?? "port", false)
    }
  }

  /// A line that ends by itself, or goes to the background.
  func line(_ flags: String = "", key: String, target: String = "/copy") -> String {
    let end =
      name == "lock"
      ? ["true"]
      : name == "await" ? ["--timeout 10s"] : effects.contains(.keepsRunning) && runsInBackground ? ["&"] : []
    return ([name, flags] + words(key: key, target: target).map(\.text) + end).filter { !$0.isEmpty }.joined(
      separator: " ")
  }

  /// True if the output has times, sizes or rates.
  var measures: Bool { [.health, .lab, .maintenance].contains(group) || ["time", "version"].contains(name) }

  /// The command's output on one line, without what differs from run to run.
  func steady(_ output: String) -> String {
    var patterns = [(" +", " "), ("-{4,}", "---"), ("─+", "─")]
    if place == .lab { patterns.append(("leader|follower|(pre-)?candidate", "ROLE")) }
    if measures {
      patterns.append((#"\b[0-9a-f]{6,16}\b|[0-9]([0-9.,]*[0-9])?(e-?[0-9]+)?( ?([nµm]?s|[kKMG]?i?B)\b)?"#, "N"))
      // The bars of a histogram.
      patterns.append(("⏎ ?N =* ?N(?=⏎|$)", ""))
    }
    return patterns.reduce(output.lines().joined(separator: "⏎")) {
      $0.replacingOccurrences(of: $1.0, with: $1.1, options: .regularExpression)
    }
  }
}

extension Parameter {
  var namesKeys: Bool { [.key, .pastKey, .directory].contains(kind) }
  /// True if the word always stands for many keys.
  var namesMany: Bool { kind == .directory || name == "prefix" || isRepeated }
}

extension Command {
  /// Commands that end the session, leave this node, need another one, a prompt or a terminal, read a missing file, take a minute,
  /// or wait for Ctrl-C.
  static let testedElsewhere = [
    "exit", "browse", "connect", "every", "undo", "login", "source", "history", "fg", "elect", "make-mirror",
    "check perf",
    "check datascale",
    "user passwd",
  ]
}
