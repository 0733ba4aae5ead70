import Essentials
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let browse = Command(
    "browse", group: .navigation, summary: "Shows the keys on the whole screen, as they change",
    parameters: [Parameter("directory", .directory, optional: true)],
    details: """
      Directories with the number and size of their keys, and the selected value beside them. Press ? for the keys: they
      open, filter, sort, edit, delete, copy and restore, and show earlier values and leases. After q, the prompt suggests a line for
      the selected key: Right takes it.

      Reads only what the screen shows, so that it is as quick with millions of keys. The size of a large directory is
      estimated from its first keys, until s sorts: that reads every value below the directory.
      """,
    examples: ["browse", "browse /app"], effects: [.readsKeys, .keepsRunning]
  ) { invocation in
    let session = invocation.session
    let loop = try ScreenLoop<Browser>(for: invocation, remedy: "`ls` and `tree` print the keys")
    let revision = invocation.viewpoint.revision
    let node = session.node
    let place = Browser.Place(name: node.shortName, style: node.style, isReadOnly: session.settings.isReadOnly)
    let browser = Browser(
      invocation.directory(at: 0), place: place, at: revision == 0 ? nil : revision,
      decodes: session.settings.decodesValues)
    let cluster = BrowsedCluster(invocation)
    try await invocation.untilInterrupted {
      let finalState = try await loop.run(browser) { request, answer in
        await cluster.perform(request, lendTerminal: { try await loop.lendTerminal(to: $0) }, answer)
      }
      guard let selection = finalState.selection else { return }
      if session.conventions.givesAdvice {
        let command = finalState.isDirectory(selection) ? "ls" : "get"
        session.input.suggest("\(command) \(Quoting.argument(selection))")
      } else {
        invocation.report(["key": .key(selection)]) { invocation.console.writeLine(invocation.shownKey(selection)) }
      }
    }
  }
}
