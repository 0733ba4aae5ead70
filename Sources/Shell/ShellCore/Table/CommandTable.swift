import ShellFlags
import Synchronization

/// All commands, by name and alias. Commands that share their first word, such as those of `lease`, form a family.
package final class CommandTable: Sendable {
  package let commands: [Command]
  /// The program's name, which decides how unknown commands are reported.
  package let program: ProgramName
  /// The names of the commands that help lists; nil for all.
  package let listed: Set<String>?
  private let byName: [String: Command]
  private let families: [String: [Command]]
  /// The commands that have no subcommands, by the bytes of their names. Most lines need only this lookup.
  package let singleWordCommands: [[UInt8]: Command]
  private let etcdctlTable = Mutex<CommandTable?>(nil)

  package convenience init(_ commands: [Command]) { self.init(commands, for: .etch) }

  package init(_ commands: [Command], for program: ProgramName, listing listed: Set<String>? = nil) {
    self.commands = commands
    self.program = program
    self.listed = listed
    var byName: [String: Command] = [:]
    var families: [String: [Command]] = [:]
    byName.reserveCapacity(commands.count * 2)
    for command in commands {
      for name in [command.name] + command.aliases {
        let duplicate = byName.updateValue(command, forKey: name)
        precondition(duplicate == nil, "two commands are called \(name)")
      }
      if let space = command.name.firstIndex(of: " ") {
        families[String(command.name[..<space]), default: []].append(command)
      }
    }
    self.byName = byName
    self.families = families
    singleWordCommands = Dictionary(
      uniqueKeysWithValues: byName.lazy.filter { families[$0.key] == nil }.map { (Array($0.key.utf8), $0.value) })
  }

  /// The same commands as etcdctl names and abbreviates them. The table is built when it is first needed.
  package var forEtcdctl: CommandTable {
    etcdctlTable.withLock { table in
      if table == nil { table = CommandTable(commands, for: .etcdctl) }
      return table!
    }
  }

  /// The flags that every command accepts on etch's command line.
  package var globalFlags: [Flag] {
    program == .etcdutl ? Flag.list(GlobalFlags.format, GlobalFlags.lockTimeout) : GlobalFlags.all
  }

  /// The flags that every command also accepts at the prompt and in scripts.
  package var commonFlags: [Flag] {
    program == .etcdutl ? GlobalFlags.everywhere + [GlobalFlags.lockTimeout.flag] : GlobalFlags.everywhere
  }

  package subscript(name: String) -> Command? { byName[name] }

  /// The commands whose names start with this word and a space.
  package func family(_ word: String) -> [Command] { families[word] ?? [] }

  /// The commands that take a trailing `&`, as a part of a sentence.
  var backgroundCommands: String {
    let names = commands.filter(\.runsInBackground).map(\.name)
    return names.dropLast().joined(separator: ", ") + " and " + (names.last ?? "")
  }

  /// The possible first words of a line, in the order of the table.
  package var firstWords: [String] {
    var seen: Set<String> = []
    return commands.compactMap { command in
      let word = String(command.name.prefix { $0 != " " })
      return seen.insert(word).inserted ? word : nil
    }
  }
}
