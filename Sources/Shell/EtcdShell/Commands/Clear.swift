import LineEditing
import ShellCore

extension Command {
  static let clear = Command(
    "clear", group: .session, summary: "Clears the screen, as Ctrl-L does", examples: ["clear"], place: .session
  ) { invocation in
    guard invocation.personReadsResults, !invocation.printsFields, LineEditor.isPossible() else { return }
    let cursorHomeAndEraseScreen = "\u{1b}[H\u{1b}[2J"
    invocation.console.writeRaw(cursorHomeAndEraseScreen)
  }
}
