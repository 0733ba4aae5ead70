import EtcdAPI
import ShellFlags
import ShellOutput

/// What a line asks a command to do, as a typed value. Reading it finds the line's usage errors.
///
/// Reading must have no effect, and must not depend on files, keys or revisions: the checks of a script read the options
/// of lines that they don't run, where `KEY@-1`, `--rev now` and patterns are still as typed.
package protocol CommandOptions: SendableMetatype {
  /// An initializer owns its argument by default, which would copy the invocation for every line.
  init(_ arguments: borrowing some Arguments) throws
}

extension Command {
  /// A command whose body gets its arguments as options.
  package convenience init<Options: CommandOptions>(
    _ name: String, aliases: [String] = [], group: Group, summary: String, parameters: [Parameter] = [],
    flags: [any CommandFlag] = [], promptFlags: [any CommandFlag] = [], details: String = "", examples: [String] = [],
    effects: Effects = [], except exceptions: (@Sendable (CommandTable.Parsed) -> Effects)? = nil,
    output: CommandOutput.Kind = .any, place: Place = .anywhere, syntax: Syntax = .usual,
    runsInBackground: Bool = false, wordsMessage: String? = nil,
    plainWrite: (@Sendable (Invocation) async throws -> RequestOp?)? = nil, asking loss: Loss? = nil,
    options: Options.Type, run body: @escaping @Sendable (Options, Invocation) async throws -> Void
  ) {
    self.init(
      name, aliases: aliases, group: group, summary: summary, parameters: parameters, flags: flags,
      promptFlags: promptFlags, details: details, examples: examples, effects: effects, except: exceptions,
      output: output, place: place, syntax: syntax, runsInBackground: runsInBackground, wordsMessage: wordsMessage,
      plainWrite: plainWrite, optionsType: options, asking: loss
    ) { invocation in try await body(try Options(invocation), invocation) }
  }
}

extension Invocation {
  /// Throws the usage errors of a line that is not run.
  package func checkOptions() throws {
    if command.resolver.hasFlagsToResolve { try command.resolver.checkScope(of: self) }
    _ = try command.optionsType?.init(command.resolver.resolvingDirectories(in: self))
  }
}
