import Essentials
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

extension Command {
  package static let changeDirectory = Command(
    "cd", group: .navigation, summary: "Changes the directory that keys are relative to",
    parameters: [Parameter("directory", .directory, optional: true)],
    details: """
      In /app/ the key port means /app/port; a key that begins with a slash is absolute. .. is the directory above.
      Without a directory, returns to the top, where keys are taken as typed. - returns to the last directory.
      """,
    examples: ["put /app/port 8080", "cd /app", "get port", "cd"], place: .session
  ) { invocation in
    let session = invocation.session
    guard let word = invocation.words.first else { return session.changeDirectory(to: []) }
    if word.origin == .bare, word.bytes == invocation.viewpoint.directory([UInt8(ascii: "-")]) {
      return session.changeDirectory(to: session.previousDirectory)
    }
    let directory = DirectoryPath.prefix(of: invocation.directory(at: 0))
    if try await invocation.listedEtcd.isDirectoryEmpty(directory, at: invocation.viewpoint.revision) {
      invocation.console.writeErrorLine("nothing is in \(Quoting.quoted(directory)) yet")
    }
    session.changeDirectory(to: Array(directory), isInDoubt: word.endsInEmptyVariable(asPrefix: false))
  }

  package static let printDirectory = Command(
    "pwd", group: .navigation, summary: "Prints the current directory",
    details: "An empty line is the top, where keys are taken as typed.", examples: ["pwd"], place: .session
  ) { invocation in
    let directory = Data(invocation.viewpoint.directory)
    invocation.report(["key": .key(directory)]) { invocation.console.writeLine(invocation.shownKey(directory)) }
  }
}
