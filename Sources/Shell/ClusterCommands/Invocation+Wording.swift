import ShellCore
import ShellOutput
import ShellTerminal

extension Invocation {
  /// Tells a person where other clients can reach an embedded node.
  func showClientURLs() {
    let urls = session.node.urls
    guard audience == .person, !urls.isEmpty else { return }
    console.writeLine(console.fitted("other clients can connect at \(urls.joined(separator: ", "))"))
  }

  /// Chooses between a result that scripts depend on and a clearer version for a terminal.
  func sentence(_ stable: String, plainly plain: String) -> String {
    audience == .person && !printsFields ? plain : stable
  }

  /// Tells a person why a command printed nothing.
  func explainEmptyList(_ note: String) {
    if audience == .person, format == .simple { console.writeErrorLine(note) }
  }
}
