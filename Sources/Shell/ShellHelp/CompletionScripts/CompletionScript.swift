import ShellCore
import ShellFlags

/// Scripts that complete the program's command line in each shell, generated from the command table.
enum CompletionScript: String, CaseIterable {
  case bash, zsh, fish, powershell

  /// The script's file name in `completions/`, in the form that its shell prescribes.
  var fileName: String {
    switch self {
    case .bash: "etch.bash"
    case .zsh: "_etch"
    case .fish: "etch.fish"
    case .powershell: "etch.ps1"
    }
  }

  func text(_ table: CommandTable, serveFlags: [Flag]) -> String {
    let writer = CompletionScriptWriter(table: table, serveFlags: serveFlags)
    switch self {
    case .bash: return writer.bash
    case .zsh: return writer.zsh
    case .fish: return writer.fish
    case .powershell: return writer.powershell
    }
  }
}

/// Selects the commands and flags to complete. An extension for each shell turns them into a script.
struct CompletionScriptWriter {
  let table: CommandTable
  let serveFlags: [Flag]

  /// The program's name, which is also a part of the names of the script's functions.
  var name: String { table.program.rawValue }

  /// The flags that are accepted only before the command.
  var programFlags: [Flag] {
    guard table.program == .etch else { return [] }
    return GlobalFlags.program.filter { flag in !GlobalFlags.afterCommand.contains { $0.name == flag.name } }
  }
  /// The flags to offer in any position.
  var globalFlags: [Flag] { offered(table.globalFlags) + (table.program == .etch ? GlobalFlags.afterCommand : []) }

  func offered(_ flags: [Flag]) -> [Flag] { flags.filter { !$0.isIgnored } }

  /// The commands that work outside a session. Under the name etcdctl or etcdutl, only that tool's commands.
  var commands: [Command] {
    table.commands.filter { command in
      command.place != .session && (table.listed?.contains(command.name) ?? true)
    }
  }

  /// The distinct first words of the commands. `family` holds the subcommands, such as `lease grant` for `lease`.
  var firstWords: [(word: String, summary: String, family: [Command])] {
    var seen: Set<String> = []
    return commands.compactMap { command in
      let word = String(command.name.prefix { $0 != " " })
      guard seen.insert(word).inserted else { return nil }
      let family = commands.filter { $0.name.hasPrefix(word + " ") }
      let names = family.map(secondWord).joined(separator: ", ")
      return (word, family.isEmpty ? command.summary : names, family)
    }
  }

  static let serve = "serve"

  /// The commands of the etch executable that are not in the command table.
  var programWords: [(word: String, summary: String)] {
    if table.program != .etch { return [] }
    return [(Self.serve, "Runs a node as its own process, with etcd's flags"), ("manual", "Prints the manual page")]
  }

  /// The values of a single-word command's first argument, or nil if they are not a fixed set.
  func choices(_ command: Command) -> [String]? {
    let takesHelpTopic = command.readsFlags && command.parameters.first?.kind == .command
    if takesHelpTopic { return topics }
    guard case .choice(let words)? = command.parameters.first?.kind, !command.name.contains(" ") else { return nil }
    return words
  }

  private var topics: [String] {
    let words = firstWords.map(\.word)
    if table.program != .etch { return words }
    return words + [HelpPage.all] + Command.Group.allCases.map { "@\($0.rawValue)" } + ManualPage.topics.map(\.name)
  }

  /// A shell command that prints the names of the contexts in `~/.etchrc`.
  static let listContexts =
    #"sed -n 's/^[[:blank:]]*context[[:blank:]]\{1,\}\([^[:blank:]]*\).*/\1/p' ~/.etchrc 2>/dev/null"#

  func isContext(_ flag: Flag) -> Bool { flag.name == GlobalFlags.context.flag.name }

  func secondWord(_ command: Command) -> String { String(command.name.drop { $0 != " " }.dropFirst()) }

  /// Every flag that takes a value, once. Its kind may differ between commands; see ``commandValueFlags``.
  var valueFlags: [Flag] {
    var seen: Set<String> = []
    let ignoredFlags = table.globalFlags.filter(\.isIgnored)  // Never offered, but a script must skip their values.
    let allFlags = programFlags + globalFlags + ignoredFlags + commands.flatMap(\.flags) + serveFlags
    return allFlags.filter { $0.needsValue && seen.insert($0.name).inserted }
  }

  /// The command flags that take a different kind of value than the flag of the same spelling in ``valueFlags``.
  var commandValueFlags: [(command: Command, flag: Flag)] {
    let usualFlags = valueFlags
    func hasUnusualKind(_ flag: Flag) -> Bool {
      usualFlags.contains { $0.kind != flag.kind && !Set(spellings($0)).isDisjoint(with: spellings(flag)) }
    }
    return commands.flatMap { command in
      command.flags.filter { $0.needsValue && hasUnusualKind($0) }.map { (command, $0) }
    }
  }

  func spellings(_ flag: Flag) -> [String] { ["--\(flag.name)"] + (flag.shorthand.map { ["-\($0)"] } ?? []) }
}
