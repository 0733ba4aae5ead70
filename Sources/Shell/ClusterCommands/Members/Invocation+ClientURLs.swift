import ShellCore
import ShellTerminal

extension Invocation {
  /// Tells a person where other clients can reach an embedded node.
  func showClientURLs() {
    let urls = session.node.urls
    guard personReadsResults, !urls.isEmpty else { return }
    console.writeLine(console.fitted("other clients can connect at \(urls.joined(separator: ", "))"))
  }
}
