import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of an `import`, or of the import that `diff --with` previews.
struct ImportOptions: CommandOptions {
  let source: Word
  /// The here-document that takes the place of standard input.
  let document: Word?
  let names: [Word]
  /// True if the single entry of `names` is a prefix, which selects all keys that begin with it.
  let isPrefix: Bool
  let layout: MapLayout
  let prunes: Bool
  let limit: DeletionLimit

  init(_ arguments: some Arguments) throws {
    let words = arguments.words
    let document = words[0].text == "-" ? words.first { $0.origin == .hereDocument } : nil
    try self.init(arguments, from: words[0], document: document, names: words.dropFirst().filter { $0 != document })
  }

  init(_ arguments: some Arguments, from source: Word, document: Word? = nil, names: [Word], isPrefix: Bool = false)
    throws
  {
    self.source = source
    self.document = document
    self.names = names
    self.isPrefix = isPrefix
    layout = try arguments.mapLayout
    prunes = arguments[KeyFileFlags.prunes]
    limit = try DeletionLimit(arguments)
    if prunes { try checkTarget(in: arguments) }
  }

  /// Checks that the arguments clearly limit where `--prune` may delete keys.
  private func checkTarget(in arguments: some Arguments) throws(ShellError) {
    if arguments[GlobalFlags.salvage] {
      throw .badArguments(
        "--prune and --salvage cannot be combined",
        cause: "keys that are missing from a damaged source would be deleted",
        remedy: "import without --prune", at: arguments.word(of: GlobalFlags.salvage))
    }
    let flagWords = Flag.list(KeyFileFlags.into, KeyFileFlags.strip).compactMap { arguments.word(of: $0) }
    if let word = (names + flagWords).first(where: { $0.endsInEmptyVariable(asPrefix: false) }) {
      throw .badArguments(
        "a variable is empty, so --prune could delete more keys than intended",
        remedy: "check the `let` command or -v flag that sets the variable", at: word)
    }
    let into = arguments[KeyFileFlags.into]
    let strip = arguments[KeyFileFlags.strip]
    let namesAreTargets = !names.isEmpty && strip.isEmpty  // --strip moves the keys away from the listed names.
    if into.isEmpty, !namesAreTargets {
      throw .badArguments(
        "--prune needs to know which keys it may delete",
        remedy: strip.isEmpty
          ? "specify the directory to prune with --into, or list the key names after the source"
          : "specify the directory to prune with --into",
        at: arguments.word(of: KeyFileFlags.prunes))
    }
    let word = arguments.word(of: KeyFileFlags.into)
    if let word, word.bytes.isEmpty || word.text == "--into=" {
      throw .badArguments(
        "--prune needs a directory to delete keys from, but --into is empty",
        remedy: "specify a directory, such as `--into .` for the current directory", at: word)
    }
    if names.isEmpty, into == Data([DirectoryPath.separator]) {
      throw .badArguments(
        "--prune with --into / could delete keys in every directory",
        remedy: "if you intend this, also pass '/*' after the source",
        at: word)
    }
    // Unless the user is asked first, refuse a trailing slash, which may come from an unset variable in "/env/$NAME".
    var targets = isPrefix ? [] : names
    if names.isEmpty, let word { targets = [word] }
    let asksForConfirmation = arguments.isTypedAtPrompt && !arguments.flags[Confirmation.yes]
    if !asksForConfirmation, let target = targets.first(where: { $0.bytes.last == DirectoryPath.separator }) {
      throw .badArguments(
        "with --prune, \(names.isEmpty ? "--into" : "a name") must not end in a slash",
        cause: "if $NAME is unset, /env/$NAME becomes /env/, and --prune would apply to that whole directory",
        remedy: names.isEmpty
          ? "to prune \(Quoting.quoted(into)), remove the trailing slash"
          : "to prune the whole directory, specify it as \(Quoting.quoted(target.bytes + "*".utf8, always: true))",
        at: target)
    }
  }
}
