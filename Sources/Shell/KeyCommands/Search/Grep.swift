import Essentials
import EtcdAPI
import Keyspace
import RegularExpressions
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  package static let grep = Command(
    "grep", group: .navigation, summary: "Searches values for lines that match a pattern",
    no: .marked.onlyIfAsked { !$0.flags[GrepFlags.quiet] },
    parameters: [
      Parameter("pattern", .text).naming(.phrase), Parameter("directory", .directory, .reads, optional: true),
    ],
    flags: GrepFlags.all,
    details: """
      Prints key:line for every line that matches the pattern. The search reads every value under the directory, or a
      single key. The prompt searches both if they have the same name.

      The flags are those of GNU grep, with keys in the place of files.

      JSON is searched as it is stored. At the prompt, a pattern with a space that `get` adds, such as
      `'"port": 80'`, also matches JSON as `get` lays it out.

      Kubernetes objects are searched both as YAML and in their stored form. A script gets the stored lines if they
      match and are text; -w yaml always prints lines of YAML. With -v, -o, -c, -L, -n, -q, -A, -B, -C
      or --no-filename, only the YAML is searched.

      The pattern is an extended regular expression, as in `grep -E`, with Perl's additions such as `\\d` and `(?i)`.
      `\\<` and `\\>` match at the start and the end of a word, and also match the angle bracket itself. Inside square
      brackets, escape `[` and `\\` with a backslash.

      Rare syntax, such as back references, lookahead, or `.*?` with -o, can be very slow, and may keep one core busy
      even after Ctrl-C.
      """,
    examples: [
      "put /app/db/url postgres://db:5432", "grep 'postgres.*5432'", "grep -l db: /app", "grep -o '[0-9]+' /app",
    ], effects: .readsKeys,
    output: .records, listsItems: GrepOptions.listsKeys, options: GrepOptions.self
  ) { options, invocation in
    var search = options.search
    search.chooseTexts(for: invocation, printing: options.form)
    invocation.informOfAmbiguousDashW()
    var printer = GrepPrinter(options, invocation)
    var tally = GrepTally()
    // Stop -q at the first match, but not with --exclude: an exclusion of later keys would then be reported as unused.
    let stopsAtMatch = options.form == .nothing && !invocation.isGiven(Scope.exclusions)

    var pages = try await invocation.scan(KeyRange(prefix: invocation.prefix(at: 1)))
    var page = try await pages.next(valueBytes: KeyScan.printedBytes) ?? []
    let hasChildren = !page.isEmpty
    if let named = try await invocation.namedKey(hasChildren: hasChildren) { page.insert(named, at: 0) }
    while !page.isEmpty {
      for (kv, result) in zip(page, try await search.results(for: page.map(\.value))) {
        tally.add(result, of: kv.key)
        // Track secrets by the whole pair, because a secret can't be recognised from a fragment such as -o prints.
        if options.form == .lines, !result.lines.isEmpty { invocation.willPrint([kv]) }
        if !result.isUnsearchable { printer.add(result.lines, of: kv.key) }
      }
      if stopsAtMatch, tally.hasMatch { return }
      page = try await pages.next(valueBytes: KeyScan.printedBytes) ?? []
    }

    try await printer.finish()
    if !hasChildren, !printer.isEmpty { invocation.informOfKeyInPipe(options) }
    try await invocation.explain(tally, of: options, isOutputEmpty: printer.isEmpty)
    if options.form == .nothing || invocation.context.wantsAnswer, !tally.hasMatch {
      throw ExitAfterReport(status: ExitStatus.conditionFailed, no: "no values match")
    }
  }
}

/// Facts about a search that determine its hints and its exit status.
private struct GrepTally {
  private(set) var hasKeys = false
  private(set) var hasMatch = false
  private(set) var encryptedCount = 0
  private(set) var matchingOnlyAsStored = ChangeSet.Sample()

  mutating func add(_ result: ValueSearch.Result, of key: Data) {
    hasKeys = true
    if !result.lines.isEmpty { hasMatch = true }
    if result.isUnsearchable { encryptedCount += 1 }
    if result.matchesOnlyAsStored { matchingOnlyAsStored.add(key) }
  }
}

extension ValueSearch {
  /// Chooses the form of the values to search: for a person what `get` shows, for a script the stored text if possible.
  fileprivate mutating func chooseTexts(for invocation: Invocation, printing form: GrepOptions.Form) {
    decodes = !invocation.isHex && (invocation.format == .yaml || invocation.session.settings.decodesValues)
    if form == .keys {
      objectLines = .any
    } else if invocation.format != .yaml, !invocation.personReadsMessages {
      objectLines = .storedIfText
    }
    // Let a person search JSON as `get` indents it. Exclude -q, whose status in a script must not depend on a terminal.
    if invocation.personReadsResults, invocation.format == .simple, form != .nothing {
      layoutUse = form == .lines ? .alsoForDisplay : .onRequest
    } else if invocation.isTypedAtPrompt {
      layoutUse = .onRequest
    }
  }
}

extension Invocation {
  /// Reads the key that has exactly the name of the second argument, if it should be searched too.
  fileprivate func namedKey(hasChildren: Bool) async throws -> KeyValue? {
    guard words.count == 2, !isPattern(at: 1), words[1].data != prefix(at: 1) else { return nil }
    let isDirectory = hasChildren || self[Scope.directory]
    // If the name is a directory, skip the key in a script, which may delete the results, and for `.` and `..`.
    let isCurrentDirectoryOrAncestor = viewpoint.directory.starts(with: prefix(at: 1))
    if isDirectory, !isTypedAtPrompt || isCurrentDirectoryOrAncestor { return nil }
    do throws(EtcdError) {
      let kv = try await etcd.pair(words[1].data, at: viewpoint.revision).kv
      return kv.flatMap { filter.contains($0.key) ? $0 : nil }
    } catch {
      // Skip an unreadable key, because a permission for /app/ doesn't include the key /app. Only a script that can't
      // have meant a directory gets the error.
      guard error.code == .permissionDenied, isDirectory || personReadsMessages else { throw error }
      return nil
    }
  }

  /// Points out that in `grep -w json /config`, -w selects the output format. In GNU grep, it matches whole words.
  fileprivate func informOfAmbiguousDashW() {
    // The only argument must be the pattern but look like a key, and must follow `-w FORMAT` in two words.
    guard session.console.isErrorTerminal, words.count == 1, words[0].bytes.first == DirectoryPath.separator,
      !isGiven(GrepFlags.pattern), let format = word(of: GlobalFlags.format), !format.looksLikeFlag,
      (format.line, format.column) <= (words[0].line, words[0].column)
    else { return }
    note(
      """
      \(format.shown) is the output format here, and \(words[0].shown) is the pattern; to search for the word \
      \(format.shown), use --word-regexp instead of -w
      """)
  }

  /// Points out that piped lines begin with the key even for a single key, whereas GNU grep omits a single file's name.
  fileprivate func informOfKeyInPipe(_ options: GrepOptions) {
    guard typedPipeline != nil, format == .simple, options.showsKeys, [.lines, .counts].contains(options.form) else {
      return
    }
    inform("each line begins with the key; add -h to omit it")
  }

  /// Says why the result may be empty or incomplete. Throws if a pattern has selected no key to search.
  fileprivate func explain(_ tally: GrepTally, of options: GrepOptions, isOutputEmpty: Bool) async throws {
    guard tally.hasKeys else {
      if isPattern(at: 1) { throw noMatch(for: words[1]) }
      try await noteMissingDirectoryForLoop(at: 1)
      await hintAtEmptyResult("there are no keys to search", under: prefix(at: 1))
      return await hintAtWildcard(in: directory(at: 1))
    }
    let hidden = tally.matchingOnlyAsStored
    if options.form != .nothing, hidden.count == 0 {
      if isOutputEmpty { await hintAtEmptyOutput(of: options) }
      if !tally.hasMatch || options.search.isInverted { informOfOtherSyntax(in: options) }
    }
    if tally.encryptedCount > 0 { inform("could not search \(keyCount(tally.encryptedCount)) encrypted by Kubernetes") }
    if hidden.count > 0 {
      inform(
        "\(keyCount(hidden.count)) matched as stored, but not in the YAML that these flags search: \(hidden.listed)")
      hint("a plain `grep` or `grep -l` also searches the stored form, such as JSON or a Secret's decoded data")
    }
  }

  private func hintAtEmptyOutput(of options: GrepOptions) async {
    let patterns = options.patterns.map(\.shown).joined(separator: " or ")
    let mayHaveMatches = options.search.isInverted || options.form == .otherKeys || options.search.maxCount == 0
    await hintAtEmptyResult(
      mayHaveMatches ? "nothing was selected" : "no values match \(patterns)", under: directory(at: 1))
  }

  /// Gives hints for patterns in the syntax of other tools: basic grep's `a\|b`, and kubectl's label selector `a=b`.
  private func informOfOtherSyntax(in options: GrepOptions) {
    guard session.console.isErrorTerminal else { return }
    if !options.isFixed, options.patterns.contains(where: { RegexTokens($0.text).all.contains(#"\|"#) }) {
      inform(#"\| matches a literal |; separate alternatives with | alone, as in `grep -E`"#)
    }
    if Registry.contains(prefix(at: 1)),
      let (_, label, value) = options.patterns[0].text.wholeMatch(of: /([\w.\/-]+)=([\w.-]+)/)?.output
    {
      let pattern = "'\(label): \"?\(value)\"?$'" + (options.isFixed ? " without -F" : "")
      inform("objects are searched as YAML, so for a label, search for \(pattern)")
    }
  }
}
