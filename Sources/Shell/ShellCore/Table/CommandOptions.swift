import EtcdAPI
import ShellFlags
import ShellOutput
import ShellSyntax

/// A command's arguments and flags as a typed value. The initializer throws the usage errors.
///
/// The initializer must have no side effects, and must not depend on files, keys or revisions. `--check` calls it
/// without running the command, so `KEY@-1`, `--rev now` and patterns may still be unresolved.
package protocol CommandOptions: SendableMetatype {
  /// The argument is borrowed, because the default for initializers would copy the invocation for every line.
  init(_ arguments: borrowing some Arguments) throws
}

extension Command {
  /// A command whose body gets its arguments as options.
  package convenience init<Options: CommandOptions>(
    _ name: String, aliases: [String] = [], group: Group, summary: String, no: No? = nil, parameters: [Parameter] = [],
    flags: [any CommandFlag] = [], promptFlags: [any CommandFlag] = [], details: String = "", examples: [String] = [],
    effects: Effects = [], except exceptions: (@Sendable (CommandTable.Parsed) -> Effects)? = nil,
    output: CommandOutput.Kind = .any, place: Place = .anywhere, syntax: ArgumentSyntax = .usual,
    runsInBackground: Bool = false, arityMessage: String? = nil,
    plainWrite: (@Sendable (Invocation) async throws -> RequestOp?)? = nil, asking loss: Loss? = nil,
    listsItems: (@Sendable (FlagValues) -> Bool)? = nil,
    options: Options.Type, run body: @escaping @Sendable (Options, Invocation) async throws -> Void
  ) {
    self.init(
      name, aliases: aliases, group: group, summary: summary, no: no, parameters: parameters, flags: flags,
      promptFlags: promptFlags, details: details, examples: examples, effects: effects, except: exceptions,
      output: output, place: place, syntax: syntax, runsInBackground: runsInBackground, arityMessage: arityMessage,
      plainWrite: plainWrite, listsItems: listsItems, optionsType: options, asking: loss
    ) { invocation in try await body(try Options(invocation), invocation) }
  }
}

extension Invocation {
  /// Validates the command's options without running it.
  package func checkOptions() throws {
    if command.resolver.hasFlagsToResolve { try command.resolver.checkScope(of: self) }
    _ = try command.optionsType?.init(command.resolver.resolvingDirectories(in: self))
  }
}
