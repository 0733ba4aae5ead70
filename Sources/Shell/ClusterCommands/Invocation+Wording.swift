import ShellCore
import ShellOutput
import ShellTerminal

extension Invocation {
  /// Chooses between a result that scripts depend on and a clearer version for a terminal.
  func sentence(_ stable: String, plainly plain: String) -> String {
    audience == .person && !printsFields ? plain : stable
  }

  /// Tells a person why a command printed nothing.
  func explainEmptyList(_ note: String) {
    if audience == .person, format == .simple { console.writeErrorLine(note) }
  }
}
