import ShellHelp
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  private static func helpRow(for setting: Setting) -> String {
    let nameWidth = Setting.all.map(\.name.count).max() ?? 0
    return "  \(HelpLayout.pad(setting.name, nameWidth))  \(setting.summary) (\(setting.values.joined(separator: "|")))"
  }

  static let settings = Command(
    ":set", group: .session, summary: "Shows or changes the session's settings",
    parameters: [
      Parameter("setting", .choice(Setting.all.map(\.name)), optional: true), Parameter("value", .text, optional: true),
    ],
    details: """
      Without arguments, prints the current value of every setting. The settings are:

      \(Setting.all.map(helpRow).joined(separator: "\n"))
      """,
    examples: [":set", ":set output json", ":set timing on"], effects: .configures, place: .session
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    func fields(of setting: Setting) -> Record {
      ["setting": .text(setting.name), "value": .text(setting.read(session.settings))]
    }
    func print(_ setting: Setting) { invocation.console.writeLine("\(setting.name) \(setting.read(session.settings))") }
    guard let name = words.first else {
      for setting in Setting.all { invocation.reportRow(fields(of: setting)) { print(setting) } }
      return
    }
    let setting = Setting.all.first { $0.name == name.text }!  // The parser has validated the name.
    guard words.count > 1 else { return invocation.report(fields(of: setting)) { print(setting) } }
    let value = words[1]
    guard setting.values.contains(value.text) else {
      throw ShellError(
        "bad value \"\(value.shown)\" for \(setting.name): expected one of \(setting.values.joined(separator: ", "))",
        at: value)
    }
    session.change { setting.write(&$0, value.text) }
  }
}
