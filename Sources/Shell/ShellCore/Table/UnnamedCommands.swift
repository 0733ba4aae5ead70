import ShellLanguage

// The parser recognises these by their form, so they are not in the table.
extension Command {
  /// `NAME=VALUE`, whose words are the name and the value.
  static let variable = Command(
    "NAME=VALUE", group: .session, summary: "Sets a variable",
    parameters: [Parameter("name", .text), Parameter("value", .text)], place: .session, syntax: .variable
  ) { invocation in
    let words = invocation.words
    try invocation.session.changeVariables { try $0.assign(InsertedValue(words[1]), to: words[0].text) }
  }

  /// A program in `$(…)`. The binder turns it into a `!` line.
  static let program = Command(
    "a program", group: .session, summary: "Runs a program", parameters: [Parameter("word", .text, repeated: true)],
    place: .session, syntax: .program
  ) { _ in preconditionFailure("a program runs as a ! line") }
}
