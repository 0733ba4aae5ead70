import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

/// Help text, generated from the command table.
package struct HelpPage {
  package let table: CommandTable
  var layout = HelpLayout()
  /// False to omit the flags that every command accepts from a command's page.
  var listsCommonFlags = true
  var serveFlags: @Sendable () -> [Flag] = { [] }

  /// The argument of `help` that asks for the full list.
  package static let all = "all"

  private var hasManual: Bool { table.program == .etch }

  /// Help for a group (`@keys`), a command, a finding of `health`, a flag, an environment variable, a family of
  /// subcommands (`lease`) or an error message. Any other text is searched for.
  package func text(for words: [Word]) throws(ShellError) -> String {
    guard let first = words.first else { return overview() }
    let query = words.map(\.text).joined(separator: " ")
    if [Self.all, "commands"].contains(query.lowercased()) { return overview() }
    if query.hasPrefix("@") { return try groupPage(String(query.dropFirst()).lowercased(), at: first) }
    if let command = table[query] { return page(command) }
    if hasManual, ["serve", "manual"].contains(query) {  // These two commands are not in the table.
      let usage = UsagePage.synopsis.filter { line, _ in line.hasPrefix("etch \(query)") }
      return layout.list(usage) + "\n" + (relatedList(HelpSearch(table: table).answers(for: query)) ?? "")
    }
    // The search would ignore such common words.
    let heading = ["if": "conditions", "for": "loops", "while": "loops", "until": "loops"][query]
    if hasManual, let heading, let section = ManualPage.selected(by: ["language", heading]) {
      return text(of: section)
    }
    let finding = hasManual ? FindingEntry.named(query)?.text(in: layout) : nil
    // A hyphenated code can only mean the finding. A code such as `quota` is also searched for as an ordinary word.
    if let finding, query.contains("-") { return finding }
    let flags = FlagIndex(table: table, layout: layout, serveFlags: serveFlags)
    if let text = flags.explanation(of: query) ?? flags.explanation(ofVariable: query) { return text }
    if query.hasPrefix("ETCH_"), let section = ManualPage.section(mentioning: query) { return text(of: section) }
    if words.count == 1, query.hasPrefix("--") {
      throw ShellError("unknown flag: \(first.shown)", remedy: "use `options` to list the global flags", at: first)
    }
    let family = table.family(first.text)
    if words.count == 1, !family.isEmpty { return definition(of: query) + list(family) }
    if hasManual, let section = KnownError.found(in: query)?.section { return self.text(of: section) }

    let answers = HelpSearch(table: table).answers(for: query)
    // If no answer matches all words after a family's name, report a mistyped subcommand. So `help snapshot backup` is
    // a search, but `help snapshot svae` is a typo.
    if !family.isEmpty, !answers.contains(where: \.matchesAllWords) {
      throw CommandTable.unknownSubcommand(first.text, family, first, [words[1]])
    }
    let relatedFlags = flags.list(matching: SearchText(query))
    if answers.isEmpty, relatedFlags == nil {
      var error = table.unknownCommand(first)
      error.message = "there is no help on \"\(first.shown)\""
      throw error
    }
    var section: ManualPage?
    if hasManual { section = ManualPage.section(titled: query) ?? bestSection(about: SearchText(query), in: answers) }
    var parts = [finding, section.map(text(of:)), relatedFlags, relatedList(answers)].compactMap(\.self)
    if section == nil, let advice = sectionAdvice(among: answers, for: SearchText(query)) { parts.append(advice) }
    return definition(of: query) + parts.joined(separator: "\n")
  }

  /// A heading with one or two words of the query may have them by chance, so it must also be the best answer.
  private func bestSection(about query: SearchText, in answers: [HelpSearch.Answer]) -> ManualPage? {
    answers.prefix(query.stems.count > 2 ? answers.count : 1).lazy.compactMap { $0.section(about: query) }.first
  }

  private func relatedList(_ answers: [HelpSearch.Answer]) -> String? {
    if answers.isEmpty { return nil }
    return "Related commands and manual pages:\n" + layout.list(answers.map { ("help \($0.name)", $0.summary) })
  }

  private func sectionAdvice(among answers: [HelpSearch.Answer], for query: SearchText) -> String? {
    guard let answer = answers.first(where: { $0.hasHeading(about: query) }), let heading = answer.heading else {
      return nil
    }
    let headingWords = heading.lowercased().split { !$0.isLetter && !$0.isNumber }.joined(separator: " ")
    return "To read only one section, add words from its heading:\nhelp \(answer.name) \(headingWords)\n"
  }

  func overview() -> String {
    let groups = Command.Group.allCases.map(titledList).filter { !$0.isEmpty }
    let manual = "Manual\n" + layout.list(ManualPage.topics.map { ($0.name, $0.summary) })
    let footer = layout.paragraph(
      """
      Use `help COMMAND` or `help PAGE` for details, `help @keys` to list one group of commands, and `help WORD` to \
      search (for example, `help backup`).
      """)
    return (groups + [manual, footer]).joined(separator: "\n")
  }

  private func text(of section: ManualPage) -> String {
    section.text(width: layout.width, style: TerminalStyle(color: false))
  }

  private func groupPage(_ name: String, at word: Word) throws(ShellError) -> String {
    guard let group = Command.Group(rawValue: name) else {
      let names = Command.Group.allCases.map { "@" + $0.rawValue }.joined(separator: " ")
      throw .badArguments("unknown command group \(word.shown)", remedy: "use one of \(names)", at: word)
    }
    let pages = group.manualPages.map { "`help \($0)`" }.joined(separator: " and ")
    return titledList(group) + "\n" + layout.paragraph("For a guide, see \(pages).")
  }

  private func titledList(_ group: Command.Group) -> String {
    let commands = table.commands.filter { $0.group == group }
    return commands.isEmpty ? "" : "\(group.title)\n" + list(commands)
  }

  private func list(_ commands: [Command]) -> String { layout.list(commands.map { ($0.name, $0.summary) }) }

  /// The glossary's entry followed by an empty line, or nothing if the term has no entry.
  private func definition(of term: String) -> String {
    guard hasManual, let entry = GlossaryEntry.defining(SearchText(term)) else { return "" }
    return "\(entry.title)\n\(layout.paragraph(entry.definition, after: "  "))\n"
  }

  private func page(_ command: Command) -> String {
    var usage = layout.paragraph(command.usage, after: "usage: ")
    if !command.aliases.isEmpty { usage += "alias: \(command.aliases.joined(separator: ", "))\n" }
    var parts = [layout.paragraph(command.summary, after: "\(command.name) - "), usage]
    if !command.examples.isEmpty {
      parts.append("Examples\n" + command.examples.map { "  \($0.replacing("\n", with: "\n  "))\n" }.joined())
    }
    if !command.details.isEmpty { parts.append(layout.details(command.details)) }
    if !command.flags.isEmpty { parts.append("Flags\n" + layout.list(of: command.flags)) }
    if listsCommonFlags { parts.append(layout.lists(of: [GlobalFlags.commonGroup])) }
    return parts.joined(separator: "\n")
  }
}

extension Command.Group {
  /// The manual pages that introduce the group's commands.
  var manualPages: [String] {
    switch self {
    case .keys: ["shell", "files"]
    case .navigation, .watches: ["shell"]
    case .leases, .locks: ["leases"]
    case .revisions: ["time-travel"]
    case .members: ["clusters"]
    case .health: ["incidents", "findings"]
    case .lab: ["fault-lab"]
    case .auth: ["access"]
    case .maintenance: ["clusters", "recovery"]
    case .session: ["scripts", "contexts"]
    case .v2: ["etcd-tools"]
    }
  }
}
