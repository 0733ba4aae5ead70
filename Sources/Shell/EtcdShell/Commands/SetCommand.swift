import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  static let settings = Command(
    ":set", group: .session, summary: "Shows or changes the session's settings",
    parameters: [
      Parameter("setting", .choice(Setting.all.map(\.name)), optional: true), Parameter("value", .text, optional: true),
    ],
    details: Setting.all.map { "\($0.name)  \($0.values.joined(separator: "|"))\n    \($0.summary)" }
      .joined(separator: "\n"),
    examples: [":set", ":set output json", ":set timing on"], effects: .configures, place: .session
  ) { invocation in
    let session = invocation.session
    let words = invocation.words
    func show(_ setting: Setting) {
      let value = setting.read(session.settings)
      invocation.showLine("\(setting.name) \(value)", as: ["setting": .text(setting.name), "value": .text(value)])
    }
    guard let name = words.first else {
      for setting in Setting.all { show(setting) }
      return
    }
    let setting = Setting.all.first { $0.name == name.text }!
    guard words.count > 1 else { return show(setting) }
    guard setting.values.contains(words[1].text) else {
      throw ShellError(
        "bad value \"\(words[1].shown)\" for \(setting.name): expected one of \(setting.values.joined(separator: ", "))",
        at: words[1])
    }
    session.change { setting.write(&$0, words[1].text) }
  }
}
