import EtcdAPI
import ShellCore

extension Command {
  static let version = Command(
    "version", group: .session, summary: "Prints the version of etch", examples: ["version"],
    place: .offline
  ) { invocation in
    let program = invocation.session.program
    guard program != .etch else {
      return invocation.showLine("etch version: \(Version.etch)\nAPI version: \(EtcdRelease.api)")
    }
    // The first lines are those that scripts parse.
    invocation.showLine("\(program.rawValue) version: \(EtcdRelease.version)\nAPI version: \(EtcdRelease.api)")
    invocation.showLine("etch version: \(Version.etch)")
  }
}
