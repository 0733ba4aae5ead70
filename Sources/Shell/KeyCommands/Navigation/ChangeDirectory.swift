import Essentials
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let changeDirectory = Command(
    "cd", group: .navigation, summary: "Changes the current key directory",
    parameters: [Parameter("directory", .directory, .readsOne, optional: true)],
    details: """
      After `cd /app`, the key `port` means /app/port. A key that begins with a slash is always absolute. Use `cd ..`
      to go to the parent directory and `cd -` to return to the previous one. Without an argument, cd returns to the
      top level, where keys are used exactly as typed.
      """,
    examples: ["put /app/port 8080", "cd /app", "get port", "cd"], place: .session
  ) { invocation in
    let session = invocation.session
    guard let word = invocation.words.first else { return session.changeDirectory(to: []) }
    // The argument has already been resolved against the current directory, so resolve "-" too to recognize `cd -`.
    if word.origin == .bare, word.bytes == invocation.viewpoint.directory([UInt8(ascii: "-")]) {
      return session.changeDirectory(to: session.previousDirectory)
    }
    let directory = DirectoryPath.prefix(of: invocation.directory(at: 0))
    if directory.isEmpty, session.isTypedAtPrompt { return session.changeDirectory(to: []) }
    if try await invocation.listingClient.isDirectoryEmpty(directory, at: invocation.viewpoint.revision) {
      if (try? await invocation.etcd.pair(word.data, at: invocation.viewpoint.revision).kv) != nil {
        invocation.console.writeErrorLine("\(Quoting.name(word.bytes)) is a key, and there are no keys below it")
      } else {
        invocation.console.writeErrorLine("there are no keys in \(Quoting.name(directory)) yet")
      }
    }
    session.changeDirectory(to: Array(directory), isInDoubt: word.endsInEmptyVariable(asPrefix: false))
  }

  package static let printDirectory = Command(
    "pwd", group: .navigation, summary: "Prints the current directory",
    details: "At the top level, where keys are used exactly as typed, a script gets an empty line.", examples: ["pwd"],
    place: .session
  ) { invocation in
    let directory = Data(invocation.viewpoint.directory)
    invocation.report(["key": .key(directory)]) {
      if directory.isEmpty, invocation.personReadsResults { return invocation.console.writeLine("(top level)") }
      invocation.console.writeLine(invocation.shownKey(directory))
    }
  }
}
