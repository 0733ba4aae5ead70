import EtcdAPI
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax

/// A command: everything that the parser, help, hints, completion, the read-only check and the completion scripts know
/// about it. It runs the same way on remote and embedded nodes, at the prompt, in a script and as a one-shot.
package final class Command: Sendable {
  /// One word, or two for a command such as `lease grant`.
  package let name: String
  package let aliases: [String]
  package let group: Group
  package let summary: String
  /// Nil if the command can't be a condition.
  let no: No?
  package let parameters: [Parameter]
  package let flags: [Flag]
  /// Internal flags into which the prompt translates other tools' flags. Help omits them, and scripts reject them.
  package let promptFlags: [Flag]
  /// The text that `help NAME` adds to the summary, in paragraphs.
  package let details: String
  /// Lines that can be typed as they are.
  package let examples: [String]
  /// Every effect that the command can have.
  package let effects: Effects
  /// Returns the ``effects`` that don't apply to a particular command line.
  let exceptions: (@Sendable (CommandTable.Parsed) -> Effects)?
  let flagsWithEffects: [Flag]
  let resolver: ArgumentResolver
  /// The kind of result, which decides the output formats that the command supports.
  package let output: CommandOutput.Kind
  package let place: Place
  package let syntax: ArgumentSyntax
  /// True if a trailing `&` runs the command in the background.
  package let runsInBackground: Bool
  /// etcdctl's message for a wrong number of words, if it has one.
  package let arityMessage: String?
  /// Returns the request of a line that does nothing but put or delete one key, for `--batch`; nil for other lines.
  package let plainWrite: (@Sendable (Invocation) async throws -> RequestOp?)?
  /// Tells whether a line gives items to `each`. The command must then report them with `willList`.
  let listsItems: (@Sendable (FlagValues) -> Bool)?
  /// The type into which the command parses its arguments, so that `--check` can validate them; nil if it has none.
  let optionsType: (any CommandOptions.Type)?
  package let run: @Sendable (Invocation) async throws -> Void

  /// Returns the confirmation question for a change that `undo` can't reverse; nil if this invocation needs none.
  package typealias Loss = @Sendable (Invocation) async throws -> String?

  package enum Group: String, Sendable, CaseIterable {
    case keys, navigation, revisions, watches, leases, locks, members, health, lab, auth, maintenance, session, v2

    package var title: String {
      switch self {
      case .keys: "Keys"
      case .navigation: "Navigation"
      case .revisions: "Time travel"
      case .watches: "Watches"
      case .leases: "Leases"
      case .locks: "Locks"
      case .members: "Members"
      case .health: "Health"
      case .lab: "Lab"
      case .auth: "Auth"
      case .maintenance: "Maintenance"
      case .session: "Session"
      case .v2: "As in etcdctl v2"
      }
    }
  }

  /// The size of the cluster that the command needs or makes; nil if a standalone node can stand in for a cluster of one.
  var neededClusterSize: Int? {
    switch group {
    case .members where name == "member add": 2
    case .members where name != "member list": 1
    case .health where name == "raft": 1
    case .lab: 1
    default: nil
    }
  }

  /// Where a command can run.
  package enum Place: Sendable {
    case anywhere
    /// Needs no node, for example because it works on local files.
    case offline
    /// Needs a node, unless the line names a file.
    case nodeOrFile
    case remote
    /// Only on an embedded cluster, whose nodes and network can be controlled.
    case lab
    /// Only at the prompt and in scripts, not as a one-shot.
    case session
  }

  package init(
    _ name: String, aliases: [String] = [], group: Group, summary: String, no: No? = nil, parameters: [Parameter] = [],
    flags: [any CommandFlag] = [], promptFlags: [any CommandFlag] = [], details: String = "", examples: [String] = [],
    effects: Effects = [],
    except exceptions: (@Sendable (CommandTable.Parsed) -> Effects)? = nil, output: CommandOutput.Kind = .any,
    place: Place = .anywhere, syntax: ArgumentSyntax = .usual, runsInBackground: Bool = false,
    arityMessage: String? = nil,
    plainWrite: (@Sendable (Invocation) async throws -> RequestOp?)? = nil,
    listsItems: (@Sendable (FlagValues) -> Bool)? = nil,
    optionsType: (any CommandOptions.Type)? = nil, asking loss: Loss? = nil,
    run body: @escaping @Sendable (Invocation) async throws -> Void
  ) {
    var run = body
    if let loss {
      run = { invocation in
        if invocation.asksForConfirmation, let question = try await loss(invocation) {
          try await invocation.confirm(question)
        }
        try await body(invocation)
      }
    }
    self.name = name
    self.aliases = aliases
    self.group = group
    self.summary = summary
    self.no = no
    self.parameters = parameters
    let ownFlags = flags.map(\.flag) + (loss == nil ? [] : [Confirmation.yes.flag])
    self.flags = ownFlags.completed(for: parameters, effects)
    self.promptFlags = promptFlags.map(\.flag)
    self.details = details
    self.examples = examples
    let readsFiles = !effects.contains(.writesFiles) && parameters.contains { $0.kind == .file }
    self.effects = effects.union(.readsFiles.when(readsFiles))
    self.output = output
    self.exceptions = exceptions
    flagsWithEffects = self.flags.filter { !$0.effects.isEmpty }
    self.place = place
    self.syntax = syntax
    self.runsInBackground = runsInBackground
    self.arityMessage = arityMessage
    self.listsItems = listsItems
    self.optionsType = optionsType
    let resolver = ArgumentResolver(parameters, own: ownFlags, all: self.flags)
    self.resolver = resolver
    self.run = run
    if let plainWrite, resolver.hasFlagsToResolve {
      self.plainWrite = { try await plainWrite(try await resolver.resolve($0)) }
    } else {
      self.plainWrite = plainWrite
    }
    takesOnlyKeysAndValues = parameters.allSatisfy { $0.kind == .key || $0.kind == .value }
    minimumWords = parameters.count { !$0.isOptional }
    maximumWords = parameters.contains { $0.isRepeated } ? Int.max : parameters.count
  }

  /// False for commands that work on files, or on the session itself.
  package var needsNode: Bool { group != .session && place != .offline }

  var isTest: Bool { name == "[" || name == "test" }

  /// True if the command runs another command, as `time` and `let` do.
  var wraps: Bool { syntax == .wrapper || syntax == .assignment || syntax == .loop }

  /// True for `log` and `diff`, which show the history from `--rev` up to the revision that the session is viewing.
  var readsHistory: Bool { effects.isEmpty && parameters.contains { $0.kind == .revision } }

  /// True if the command parses the word as a flag. A negative number may be a revision or a value instead.
  package func takesAsFlag(_ word: Word) -> Bool {
    guard word.looksLikeFlag else { return false }
    let acceptsNegativeValue = parameters.last?.kind == .value && !word.isFromCommandLine
    if acceptsNegativeValue, word.bytes.dropFirst().allSatisfy("0123456789.".utf8.contains) { return false }
    let isRevision = TypedRevision(word.bytes) != nil && parameters.contains { $0.kind == .revision }
    return !isRevision
  }

  /// The parameter of the argument at a position. The last one may take several.
  package func parameter(at index: Int) -> Parameter { parameters[min(index, parameters.count - 1)] }

  /// True if all parameters are keys and values. Any bytes are valid for those, so the parser skips their checks.
  let takesOnlyKeysAndValues: Bool
  package let minimumWords: Int
  package let maximumWords: Int

  /// True if the prompt accepts more than ``maximumWords`` arguments.
  package var takesSeveralNames: Bool { parameters.last?.isRepeatedAtPrompt == true }

  /// `get [flags] <key> [range-end]`
  package var usage: String {
    ([name] + (flags.isEmpty ? [] : ["[flags]"]) + parameters.map(\.usage)).joined(separator: " ")
  }
}

extension [Flag] {
  /// Adds the flags that follow from a command's parameters and effects, and from its other flags.
  func completed(for parameters: [Parameter], _ effects: Effects) -> [Flag] {
    var implied: [Flag] = []
    let scopes = Flag.list(Scope.prefix, Scope.directory)
    if parameters.contains(where: \.isPrefix) || scopes.contains(where: hasScope) { implied += scopes }
    if parameters.contains(where: { $0.use == .reads || $0.use == .changes }) {
      implied += [Scope.exclusions.flag, Scope.optionalExclusions.flag]
    }
    if effects.contains(.readsKeys) {
      implied.append(Revision.read.flag)
    } else if parameters.first?.isKey == true, parameters.contains(where: { $0.kind == .revision }) {
      implied.append(Revision.start.flag)
    }
    if effects.contains(.writesKeys) { implied += Flag.list(DryRun.flag, Confirmation.yes) }
    return self + implied.filter { flag in !contains { $0.name == flag.name } }
  }

  func hasScope(_ flag: Flag) -> Bool { contains { $0.role == .scope && $0.name == flag.name } }
}
