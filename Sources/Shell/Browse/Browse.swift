import Essentials
import ShellCore
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  package static let browse = Command(
    "browse", group: .navigation, summary: "Browses keys in a live, full-screen view",
    parameters: [Parameter("directory", .directory, .readsOne, optional: true)],
    details: """
      Lists directories with their key counts and sizes, and shows the selected value beside the list. You can filter,
      sort, edit, delete, copy and restore keys, and view their history and leases. Press ? for the keyboard shortcuts
      and q to quit. After you quit, etch suggests a command for the selected key; press the Right arrow to accept it.

      Only the entries on the screen are read, so browsing stays fast with millions of keys. The size of a large
      directory is estimated from its first keys. Sorting (press s) reads every value in the directory and shows exact
      sizes.
      """,
    examples: ["browse", "browse /app"], effects: [.readsKeys, .keepsRunning]
  ) { invocation in
    let session = invocation.session
    let loop = try ScreenLoop<Browser>(for: invocation, remedy: "use `ls` or `tree` to list the keys")
    let revision = invocation.viewpoint.revision
    let node = session.node
    let place = Browser.Place(name: node.shortName, style: node.style, isReadOnly: session.settings.isReadOnly)
    var browser = Browser(
      invocation.directory(at: 0), place: place, at: revision == 0 ? nil : revision,
      decodes: session.settings.decodesValues)
    browser.secretPolicy = { invocation.secretPolicy }
    let cluster = BrowsedCluster(invocation)
    try await invocation.untilInterrupted { [browser] in
      let finalState = try await loop.run(browser) { request, answer in
        await cluster.perform(request, lendTerminal: { try await loop.lendTerminal(to: $0) }, answer)
      }
      guard let selection = finalState.selection else { return }
      if session.mode == .prompt {  // Suggest a command for the selection. In other modes, print its name.
        let command = finalState.isDirectory(selection) ? "ls" : "get"
        let name = Quoting.name(selection, isKey: !finalState.isDirectory(selection))
        let endOfFlags = selection.first == UInt8(ascii: "-") ? "-- " : ""
        session.input.suggest("\(command) \(endOfFlags)\(name)")
      } else {
        invocation.report(["key": .key(selection)]) { invocation.console.writeLine(invocation.shownKey(selection)) }
      }
    }
  }
}
