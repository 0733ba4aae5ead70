import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// Help in the layout of etcdctl and etcdutl, for when the program runs under their names. The texts come from the
/// command table.
///
///     NAME:
///     	get - Reads a key, or a range of keys
///
///     USAGE:
///     	etcdctl get [options] <key> [range_end] [flags]
///
///     OPTIONS:
///           --limit=0		read at most this many keys
package struct EtcdctlHelp {
  package let table: CommandTable
  package let program: ProgramName

  package init(table: CommandTable, program: ProgramName) {
    self.table = table
    self.program = program
  }

  /// Help for all commands, a family or one command. Ignores extra words; nil if the first word is unknown.
  package func text(for words: [Word]) -> String? {
    guard let first = words.first?.text else { return overview() }
    let name = words.prefix(2).map(\.text).joined(separator: " ")
    if let command = table[name] ?? table[first] { return page(command) }
    let family = table.family(first)
    return family.isEmpty ? nil : page(first, family)
  }

  private func overview() -> String {
    let about =
      program == .etcdutl
      ? "etch's tool for etcd snapshots and data directories" : "etch's command-line client for etcd"
    let commands = table.commands.filter { table.listed?.contains($0.name) ?? true }
    return """
      NAME:
      \t\(program.rawValue) - \(about)

      USAGE:
      \t\(program.rawValue) [flags]

      VERSION:
      \t\(EtcdRelease.version)

      API VERSION:
      \t\(EtcdRelease.api)


      COMMANDS:
      \(Self.columns(commands.sorted { $0.name < $1.name }.map { ("\t\($0.name)", $0.summary) }))
      OPTIONS:
      \(options(globals))

      """
  }

  private func page(_ family: String, _ commands: [Command]) -> String {
    let rows = commands.map { (label: "\t\($0.name.dropFirst(family.count + 1))", text: $0.summary) }
    return """
      NAME:
      \t\(family) - The commands that begin with \(family)

      USAGE:
      \t\(program.rawValue) \(family) <subcommand> [flags]

      API VERSION:
      \t\(EtcdRelease.api)


      COMMANDS:
      \(Self.columns(rows.sorted { $0.label < $1.label }))
      OPTIONS:
      \(options([GlobalFlags.help.flag]))
      GLOBAL OPTIONS:
      \(options(globals))

      """
  }

  private func page(_ command: Command) -> String {
    let words = command.parameters.map(\.usage)
    let usage = ([program.rawValue, command.name] + (command.flags.isEmpty ? [] : ["[options]"]) + words + ["[flags]"])
      .joined(separator: " ")
    let details = command.details.isEmpty ? "" : "\nDESCRIPTION:\n\t\(command.details.replacing("\n", with: "\n\t"))\n"
    var ownFlags = command.flags
    // Some flags that belong to a command in etch, such as --timeout, are global in etcdutl. List them only once.
    if program == .etcdutl { ownFlags.removeAll { flag in globals.contains { $0.name == flag.name } } }
    return """
      NAME:
      \t\(command.name) - \(command.summary)

      USAGE:
      \t\(usage)
      \(details)
      OPTIONS:
      \(options(ownFlags + [GlobalFlags.help.flag]))
      GLOBAL OPTIONS:
      \(options(globals))

      """
  }

  private var globals: [Flag] { table.globalFlags.filter { $0.name != GlobalFlags.help.flag.name } }

  private func options(_ flags: [Flag]) -> String {
    Self.columns(
      flags.sorted { $0.name < $1.name }.map { flag in
        let short = flag.shorthand.map { "-\($0), " } ?? "    "
        let value =
          switch flag.kind {
          case .bool: "[=\(flag.fallback.isEmpty ? "false" : flag.fallback)]"
          case .integer: "=\(flag.fallback.isEmpty ? "0" : flag.fallback)"
          case .duration: "=\(flag.fallback.isEmpty ? "0s" : flag.fallback)"
          default: "=\"\(flag.fallback)\""
          }
        return ("  \(short)--\(flag.name)\(value)", flag.summary)
      })
  }

  /// Writes two columns. The second starts at the first tab stop after the widest label.
  private static func columns(_ rows: [HelpLayout.Row]) -> String {
    func width(_ text: String) -> Int { text.hasPrefix("\t") ? text.count - 1 : text.count }  // Without the indent.
    let tabWidth = 8
    let stop = (rows.map { width($0.label) }.max() ?? 0) / tabWidth + 1
    return rows.map { left, right in
      left + String(repeating: "\t", count: stop - width(left) / tabWidth) + right + "\n"
    }.joined()
  }
}
