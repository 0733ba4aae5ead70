import EtcdAPI
import ShellCore
import ShellOutput

extension Command {
  static let version = Command(
    "version", group: .session, summary: "Prints the version of etch", examples: ["version"], place: .offline
  ) { invocation in
    let program = invocation.session.program
    let fields: Record = ["version": .text(Version.etch), "api_version": .text(EtcdRelease.api)]
    guard program != .etch else {
      return invocation.report("etch version: \(Version.etch)\nAPI version: \(EtcdRelease.api)", fields)
    }
    // Print the same lines as etcdctl or etcdutl first, because scripts parse them.
    invocation.report("\(program.rawValue) version: \(EtcdRelease.version)\nAPI version: \(EtcdRelease.api)")
    invocation.report("etch version: \(Version.etch)")
  }
}
