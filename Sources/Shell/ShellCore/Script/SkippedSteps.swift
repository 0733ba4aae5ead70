import Platform
import ShellInput
import ShellLanguage
import SystemShell

/// The commands and programs that a dry run or `--check` has skipped. Their output files are missing or stale.
package struct SkippedSteps: Sendable {
  package private(set) var count = 0
  /// True if a skipped step was an external program, which may write any file.
  package private(set) var hasPrograms = false
  /// The users and roles that a skipped step would have changed.
  private var changedAccounts: Set<Substring> = []
  /// True if a skipped step was to give a list or a stored value.
  var isResultUnknown = false
  /// True if a skipped line had more than checks and filters that write no file.
  private(set) var hasActingPrograms = false
  /// True if a loop's list came from a program or a file, which such a line may have been meant to change.
  var hasDoubtfulList = false
  private var paths: Set<String> = []

  package var fileCount: Int { paths.count }

  /// Records a skipped command, including its pipe or redirection.
  package mutating func add(_ parsed: CommandTable.Parsed, _ variables: Variables) {
    if parsed.command.runsSystemLine { add(SystemLine(parsed.words[0].text), variables) } else { count += 1 }
    if let line = parsed.redirection?.output?.line { recordEffects(of: line, variables) }
    if let account = parsed.account { changedAccounts.insert(account) }
    let effects = parsed.effects
    if effects.contains(.writesFiles) { paths.formUnion(parsed.files.map { resolvedPath($0.text) }) }
    hasPrograms = hasPrograms || effects.contains(.runsPrograms)
  }

  mutating func addWait() { count += 1 }

  mutating func add(_ line: SystemLine, _ variables: Variables) {
    count += 1
    recordEffects(of: line, variables)
  }

  private mutating func recordEffects(of line: SystemLine, _ variables: Variables) {
    paths.formUnion(line.files(with: variables).map(resolvedPath))
    if !line.outline.commands.allSatisfy(\.onlyChecks) { hasActingPrograms = true }
    hasPrograms = hasPrograms || !line.isFileRedirection
  }

  func changes(_ account: Substring) -> Bool {
    account.isEmpty ? !changedAccounts.isEmpty : changedAccounts.contains(account)
  }

  package func writes(_ file: String) -> Bool { paths.contains(resolvedPath(file)) }

  /// The name of a file that `line` mentions and that a skipped step would have written.
  func file(namedIn line: SystemLine) -> String? {
    // A word may be a script, as after `sh -c`, or a flag with a value.
    let words = line.outline.tokens.flatMap { $0.text.split(whereSeparator: " \t'\"/<=;|()".contains) }
    return paths.compactMap { $0.split(separator: "/").last }.sorted().first(where: words.contains).map(String.init)
  }
}

extension CommandTable.Parsed {
  /// The user or role that the command is about, without a password; empty if it is about all, as `user list` is.
  var account: Substring? { command.group == .auth ? words.first?.text.prefix { $0 != ":" } ?? "" : nil }

  /// The files that the command names, as words and in flags.
  package var files: [Word] {
    let inArguments = zip(command.parameters, words).compactMap { parameter, word in
      parameter.kind == .file ? word : nil
    }
    return (inArguments + filesInFlags).filter { $0.text != "-" }
  }

  private var filesInFlags: [Word] {
    flags.inOrder(command.flags.filter { $0.kind == .file }).map { Word($0.value.bytes) }
  }

  func replacedFiles(_ variables: Variables) -> [String] {
    (effects.contains(.writesFiles) ? files.map(\.text) : [])
      + (redirection?.output?.line.files(with: variables, onlyReplaced: true) ?? [])
  }

  /// The files and directories that the command or its redirection writes to.
  func outputPaths(_ variables: Variables) -> [String] {
    let redirected = redirection?.output?.line.files(with: variables) ?? []
    guard effects.contains(.writesFiles) else { return redirected }
    // An offline command such as `snapshot restore` reads its argument, and writes where its flags say.
    let outputs = command.place == .offline ? filesInFlags : files
    return outputs.map(\.text).filter { !$0.isEmpty } + redirected
  }

  package var filesToRead: [Word] {
    let onlyReads = effects.intersection([.readsFiles, .writesFiles]) == .readsFiles
    var inputs = onlyReads ? files : []
    if let redirected = redirection?.input { inputs.append(redirected) }
    return inputs
  }
}
