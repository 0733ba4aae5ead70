/// Runs the shell from the build folder of the tests.
public func etch(_ arguments: String..., environment: TestEnvironment.Changes = [:], input: String = "") async throws
  -> Program.Output
{
  try await etch(arguments, environment: environment, input: input)
}

public func etch(_ arguments: [String], environment: TestEnvironment.Changes = [:], input: String = "") async throws
  -> Program.Output
{
  try await Program.run(Program.etch, arguments, environment: environment, input: Array(input.utf8))
}

extension RealEtcd {
  /// Runs the shell against this server.
  public func etch(_ arguments: String..., environment: TestEnvironment.Changes = [:], input: String = "") async throws
    -> Program.Output
  {
    try await etch(arguments, environment: environment, input: input)
  }

  public func etch(_ arguments: [String], environment: TestEnvironment.Changes = [:], input: String = "") async throws
    -> Program.Output
  {
    try await TestSupport.etch(["--endpoints", clientURL] + arguments, environment: environment, input: input)
  }
}
