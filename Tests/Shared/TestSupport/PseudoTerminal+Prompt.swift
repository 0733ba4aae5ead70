extension PseudoTerminal {
  /// Starts a prompt. Pass a home directory only to prepare or read its files.
  public static func prompt(
    _ arguments: [String] = [], home: TemporaryFolder? = nil, environment: TestEnvironment.Changes = [:]
  ) throws -> PseudoTerminal {
    var variables = environment
    if let home { variables["HOME"] = home.path }
    return try PseudoTerminal.run(Program.etch, arguments: arguments, environment: variables)
  }

  /// Starts a prompt without colours, whose lines can be awaited as they are.
  public static func plainPrompt(_ arguments: [String] = [], home: TemporaryFolder? = nil) throws -> PseudoTerminal {
    try prompt(arguments, home: home, environment: ["NO_COLOR": "1"])
  }
}
