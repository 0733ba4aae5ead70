import ShellCore
import ShellFlags

/// Looks up flags and settings for `help`, by their full name (`help --ssh`) or by a word in it (`help timeout`).
struct FlagIndex {
  let table: CommandTable
  let layout: HelpLayout
  let serveFlags: @Sendable () -> [Flag]

  private var globalFlags: [Flag] { table.program == .etch ? GlobalFlags.groups.flatMap(\.flags) : [] }

  /// Every meaning of a flag, under the commands that accept it. Nil if the text isn't a flag, or is also a setting.
  ///
  /// A hyphenated name such as `data-dir` may omit the leading dashes, as it does in etcd's configuration file.
  func explanation(of name: String) -> String? {
    guard name.contains("-"), !Setting.all.contains(where: { $0.name == name }) else { return nil }
    let typed = name.hasPrefix("-") ? name : "--\(name)"
    func matchesName(_ flag: Flag) -> Bool { typed == "--\(flag.name)" || typed == flag.shorthand.map { "-\($0)" } }
    var uses = globalFlags.filter(matchesName).map { (flag: $0, commands: ["etch"]) }
    for command in table.commands {
      guard let flag = command.flags.first(where: matchesName) else { continue }
      if let index = uses.firstIndex(where: { $0.flag.name == flag.name && $0.flag.summary == flag.summary }) {
        uses[index].commands.append(command.name)
      } else {
        uses.append((flag, [command.name]))
      }
    }
    uses += serveFlags().filter(matchesName).map { ($0, ["etch serve"]) }
    if uses.isEmpty { return nil }
    return uses.map(entry).joined(separator: "\n")
  }

  /// The flag that an environment variable sets: a global flag for `ETCDCTL_…`, and one of the server's for `ETCD_…`.
  /// ``Flag/variable`` always starts with `ETCDCTL_`, so server variables are compared without their prefixes.
  func explanation(ofVariable name: String) -> String? {
    if let flag = GlobalFlags.withVariable.first(where: { $0.variable == name }) { return entry(flag, ["etch"]) }
    guard name.hasPrefix("ETCD_") else { return nil }
    let flag = serveFlags().first { $0.variable.trimmingPrefix("ETCDCTL_") == name.trimmingPrefix("ETCD_") }
    return flag.map { entry($0, ["etch serve"]) }
  }

  private func entry(_ flag: Flag, _ commands: [String]) -> String {
    layout.paragraph(commands.joined(separator: ", ") + ":") + layout.list(of: [flag])
  }

  /// The global flags and the settings whose names have all words of the query; nil if there are none.
  func list(matching query: SearchText) -> String? {
    func matches(_ name: String) -> Bool { query.share(foundIn: SearchText(name)) == 1 }
    let settings = table.program == .etch ? Setting.all : []
    var rows: [HelpLayout.Row] = settings.filter { matches($0.name) }.map { (":set \($0.name)", $0.summary) }
    rows += globalFlags.filter { matches($0.name) }.map { ("--\($0.name)", $0.explanation) }
    return rows.isEmpty ? nil : "Related settings and flags:\n" + layout.list(rows)
  }
}
