import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import ShellTerminal
import SystemShell

/// A command that is about to run, with its words and flags.
package struct Invocation: Arguments, Sendable {
  package let command: Command
  /// The positional words. Keys and directories are already resolved from the session's directory.
  package internal(set) var words: [Word]
  package let wordsBeforeDashes: Int?
  package let context: LineContext
  /// The here-document for a flag that names standard input as its file, as in `diff --with - <<E`.
  package private(set) var documentForFlag: Word?
  /// The command that a wrapper such as `time` or `let` runs.
  package var inner: CommandTable.Parsed? { nesting?.inner }
  package var loop: Loop? { nesting?.loop }
  private let nesting: CommandTable.Parsed.Nesting?
  private let redirection: Redirection?
  /// The number that the command's job will get; nil if it runs in the foreground.
  let jobNumber: Int?
  package var isBackground: Bool { jobNumber != nil }
  package let session: Session
  /// Receives the output: the session's console, a pager, or the target of a redirection.
  package let console: Console
  /// The directory and revision that the command works from. For a read, `--rev` overrides the session's revision.
  package internal(set) var viewpoint: Viewpoint
  package internal(set) var flags: FlagValues
  /// The filters of the arguments that are patterns, by position.
  var patterns: [Int: KeyFilter] = [:]
  var exclusions: Exclusions?
  /// The patterns that each argument takes over from the listing of a surrounding loop, by position.
  var loopExclusions: [Int: [KeyPattern]] = [:]
  /// True if the check for a mistyped first key is postponed until that key turns out to be missing.
  var isFirstNameUnchecked = false
  /// True if `-r` has appended a slash to a name.
  package internal(set) var hasAddedSlash = false
  /// True if a selecting word is missing or has no leading slash, so that it depends on the session's directory.
  let hasRelativeName: Bool
  private let release = ServerRelease()
  /// The pipe, file or view that gets the output, if any. It is passed on to commands and programs that this one runs.
  package let divertedOutput: Console?
  /// The node in use. It refuses writes unless the command's effects and the session allow them.
  package let etcd: any Etcd
  /// Joins the reports for `-w json`; nil if each is printed by itself.
  var document: JSONDocument?

  package init(
    _ parsed: CommandTable.Parsed, session: Session, viewpoint: Viewpoint, console: Console,
    divertedOutput: Console? = nil, etcd: any Etcd
  ) {
    command = parsed.command
    words = parsed.words(from: viewpoint, withTimes: session.isTypedAtPrompt)
    hasRelativeName = !viewpoint.directory.isEmpty && parsed.hasRelativeName
    wordsBeforeDashes = parsed.wordsBeforeDashes
    context = parsed.context
    nesting = parsed.nesting
    redirection = parsed.redirection
    flags = parsed.flags.resolvingKeys(by: viewpoint.key)
    jobNumber = parsed.isBackground ? session.jobs.nextNumber : nil
    self.session = session
    self.viewpoint = viewpoint
    self.console = console
    self.divertedOutput = divertedOutput
    self.etcd = etcd
    if parsed.flags.isEmpty { return }
    guard let index = parsed.words.firstIndex(where: { $0.origin == .hereDocument }) else { return }
    let fileFlags = parsed.flags.inOrder(command.flags.filter { $0.kind == .file })
    let readsStandardInput = fileFlags.contains { Word($0.value.bytes).text == "-" }
    if readsStandardInput {
      documentForFlag = parsed.words[index]
      words.remove(at: index)
    }
  }

  /// A command inside this one, such as a request in a transaction.
  package func nested(_ parsed: CommandTable.Parsed) async throws -> Invocation {
    if parsed.flags[DryRun.flag] {
      throw ShellError(
        "\(parsed.command.name) --dry-run cannot be part of a transaction",
        remedy: "use `txn --dry-run …` to preview the whole transaction", at: parsed.flags.word(of: DryRun.flag))
    }
    var parsed = parsed
    parsed.context = context
    var nested = Invocation(
      parsed, session: session, viewpoint: viewpoint, console: console, divertedOutput: divertedOutput, etcd: etcd)
    if let word = word(of: Confirmation.yes) { nested.flags.switchOn(Confirmation.yes.flag, word: word) }
    return try await parsed.command.resolver.resolve(nested, isNested: true)
  }

  package func run() async throws {
    try checkFormat()
    if command.place == .lab, let path = session.node.labSocket { return try await run(throughLabSocket: path) }
    do {
      if needsDocument {
        try await runInDocument()
      } else if command.resolver.hasFlagsToResolve || expandsPatterns || hasExclusions {
        try await resolveAndRun()
      } else {
        try await command.run(self)
      }
    } catch let error as EtcdError {
      throw await explained(error)
    }
  }

  /// True if the command's own line sends its output elsewhere.
  package var isRedirected: Bool { redirection?.output != nil || context.streams.output != .unchanged }

  /// The text after `|`, unless the line was written for etcdctl.
  var pipeline: SystemLine? {
    guard let output = redirection?.output, output.kind == .pipe, audience.isPipe else { return nil }
    return output.line
  }

  /// The ``pipeline``, if the line was typed at the prompt or ends in `put`.
  package var typedPipeline: SystemLine? { pipeline.flatMap { session.isTypedAtPrompt || context.feedsPut ? $0 : nil } }

  package func replacingArgument(at index: Int, with name: Data) -> Invocation {
    var invocation = self
    invocation.words[index].rewrite(to: Array(name))
    return invocation
  }

  /// True if the command has put a key without receiving the previous value.
  package var hasWrittenBlindly: Bool {
    guard let write = (etcd as? WriteRecorder)?.write else { return false }
    return write.commits.contains { $0.replaced == nil }
  }

  package var serverRelease: MinorVersion { get async { await release.fetch(from: etcd) } }

  package var format: OutputFormat {
    if !flags.isEmpty, let format = given(GlobalFlags.format) { return format }
    return console.isPlain ? .simple : session.format
  }

  /// `--hex` if given with this command, else the session's.
  package var isHex: Bool {
    if !flags.isEmpty, let isHex = given(GlobalFlags.hex) { return isHex }
    return !console.isPlain && session.isHex
  }

  package var conventions: Conventions { session.conventions }

  /// True if unquoted wildcards in a key's name are expanded, and a trailing slash selects a directory.
  package var expandsPatterns: Bool { session.expandsPatterns(in: context) }

  // Faster, non-generic overloads: across modules, the generic subscript looks up type metadata on every call.
  package subscript(flag: TypedFlag<Bool>) -> Bool { given(flag) ?? flag.fallback }
  package subscript(flag: TypedFlag<Int64>) -> Int64 { given(flag) ?? flag.fallback }

  /// The key or directory argument at `index`, or the session's directory if that argument was omitted.
  package func directory(at index: Int) -> Data {
    Data(index < words.count ? words[index].bytes : viewpoint.directory)
  }
}

extension CommandTable.Parsed {
  /// The words that select keys, without a destination or a value.
  var selectingWords: ArraySlice<Word> { command.takesSeveralNames ? words[...] : words.prefix(1) }

  fileprivate var hasRelativeName: Bool {
    words.isEmpty || selectingWords.contains { $0.bytes.first != DirectoryPath.separator }
  }
}
