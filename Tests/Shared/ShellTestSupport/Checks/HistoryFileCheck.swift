import Foundation
import TestSupport
import Testing

/// Checks that the prompt keeps the mode of a history file that is no regular file.
enum HistoryFileCheck {
  static func run(onFileCreatedBy command: String) async throws {
    let home = TemporaryFolder()
    let node = home.file("null")
    try Peers.need(await home.bash(command).status == 0, orElse: "this system doesn't allow `\(command)`")
    try FileManager.default.createSymbolicLink(atPath: home.file(".etch_history"), withDestinationPath: node)
    let terminal = try PseudoTerminal.run(Program.etch, arguments: [], environment: ["HOME": home.path])
    try terminal.wait(for: "etch:memory")
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    #expect(try FileManager.default.attributesOfItem(atPath: node)[.posixPermissions] as? Int == 0o666)
  }
}
