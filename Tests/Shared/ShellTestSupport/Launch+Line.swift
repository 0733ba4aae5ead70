@testable import EtcdShell
@testable import ShellLanguage
@testable import ShellSyntax

extension Launch {
  static func parse(
    _ line: String, _ environment: [String: String] = [:], isInteractive: Bool = true, program: String = "etch"
  ) throws -> Launch {
    let words = try Tokenizer.statements(in: "x " + line)[0].words.dropFirst().map(\.bytes)
    return try Launch(
      arguments: [Array(program.utf8)] + words, environment: environment, isInteractive: isInteractive
    )
  }
}
