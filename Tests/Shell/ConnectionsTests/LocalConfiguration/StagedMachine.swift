import Foundation
import TestSupport

/// A temporary directory that etch takes for the root of a machine.
struct StagedMachine {
  let root = TemporaryFolder("etch-root")

  var environment: TestEnvironment.Changes { ["ETCH_LOCAL_ROOT": root.path, "HOME": root.path, "NO_COLOR": "1"] }

  /// - Returns: the real path of the file.
  @discardableResult
  func write(_ text: String, to path: String, mode: Int = 0o600) throws -> String {
    let file = URL(filePath: root.path + path)
    try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data(text.utf8).write(to: file)
    try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: file.path)
    return file.path
  }

  /// Installs the test CA, and a key pair as `NAME.crt` and `NAME.key`.
  func install(ca: String, _ pair: TestCertificates.Pair, as name: String) throws {
    let sources = [
      ca: TestCertificates.shared.authority.certificate, "\(name).crt": pair.certificate, "\(name).key": pair.key,
    ]
    for (path, source) in sources { try write(String(contentsOfFile: source, encoding: .utf8), to: path) }
  }

  func etch(_ arguments: [String], variables: TestEnvironment.Changes = [:]) async throws -> Program.Output {
    try await TestSupport.etch(arguments, environment: environment.adding(variables))
  }

  func prompt(_ arguments: [String] = [], variables: TestEnvironment.Changes = [:]) throws -> PseudoTerminal {
    try PseudoTerminal.run(Program.etch, arguments: arguments, environment: environment.adding(variables), columns: 400)
  }
}
