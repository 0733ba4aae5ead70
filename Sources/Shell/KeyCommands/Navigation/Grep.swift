import Essentials
import EtcdAPI
import Keyspace
import RegularExpressions
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput

extension Command {
  static let ignoresCase = Flag.bool("ignore-case", short: "i", "treat upper and lower case as the same")

  package static let grep = Command(
    "grep", group: .navigation, summary: "Searches values for lines that match a pattern",
    parameters: [Parameter("pattern", .text), Parameter("directory", .directory, .reads, optional: true)],
    flags: GrepFlags.all,
    details: """
      Prints key:line for every line that matches the pattern. The search reads the named key and every value under it.
      The flags are those of GNU grep, with keys in the place of files.

      At a terminal, long JSON is searched as `get` shows it, and then as it is stored. Kubernetes objects are searched
      both as YAML and in their stored form. A script gets the stored lines if they match and are text; -w yaml always
      prints lines of YAML. With -v, -o, -c, -L, -n, -q, -A, -B, -C or --no-filename, only the YAML is searched.

      The pattern is an extended regular expression, as in `grep -E`, with Perl's additions such as `\\d` and `(?i)`.
      `\\<` and `\\>` match at the start and the end of a word, and also match the angle bracket itself. Inside square
      brackets, escape `[` and `\\` with a backslash.

      Rare syntax, such as back references, lookahead, or `.*?` with -o, can be very slow, and may keep one core busy
      even after Ctrl-C.
      """,
    examples: [
      "put /app/db/url postgres://db:5432", "grep 'postgres.*5432'", "grep -l db: /app", "grep -o '[0-9]+' /app",
    ], effects: .readsKeys,
    output: .records
  ) { invocation in
    var printer = GrepPrinter(invocation)
    let search = try ValueSearch(for: invocation, printing: printer.form)
    var pages = invocation.scan(KeyRange(prefix: invocation.prefix(at: 1)))
    var page = try await pages.next(valueBytes: KeyScan.printedBytes) ?? []
    if let named = try await invocation.namedKey(hasChildren: !page.isEmpty) { page.insert(named, at: 0) }
    let hasKeys = !page.isEmpty
    var hasMatch = false
    var encryptedCount = 0
    var hidden = ChangeSet.Sample()
    while !page.isEmpty {
      for (kv, result) in zip(page, try await search.results(for: page.map(\.value))) {
        if result.isUnknown { encryptedCount += 1 } else { printer.add(result.lines, of: kv.key) }
        if result.hasHiddenMatch { hidden.add(kv.key) }
        if !result.lines.isEmpty { hasMatch = true }
      }
      // An exclusion of later keys would be reported as unused.
      if printer.form == .nothing, hasMatch, !invocation.isGiven(Scope.exclusions) { return }
      page = try await pages.next(valueBytes: KeyScan.printedBytes) ?? []
    }
    if printer.form != .nothing { try await printer.listing.end() }
    if !hasKeys {
      if invocation.isPattern(at: 1) { throw invocation.noMatch(for: invocation.words[1]) }
      invocation.hintAtEmptyResult("there are no keys to search", under: invocation.prefix(at: 1))
      await invocation.hintAtWildcard(in: invocation.directory(at: 1))
    } else if printer.form != .nothing, hidden.count == 0 {
      invocation.explainResult(of: printer, hasMatch: hasMatch)
    }
    if encryptedCount > 0 { invocation.inform("could not search \(keyCount(encryptedCount)) encrypted by Kubernetes") }
    if hidden.count > 0 {
      invocation.inform(
        "\(keyCount(hidden.count)) matched only as stored, but these flags search the YAML: \(hidden.listed)")
    }
    if printer.form == .nothing, !hasMatch {
      throw ExitAfterReport(status: ExitStatus.conditionFailed, message: "no values match")
    }
  }
}

extension Invocation {
  /// The argument may name a key, as it would name a file.
  fileprivate func namedKey(hasChildren: Bool) async throws -> KeyValue? {
    guard words.count == 2, !isPattern(at: 1), words[1].data != prefix(at: 1) else { return nil }
    // `.` and `..` have been resolved, and name only a directory.
    if viewpoint.directory.starts(with: prefix(at: 1)), hasChildren { return nil }
    do throws(EtcdError) {
      let kv = try await etcd.pair(words[1].data, at: viewpoint.revision).0
      return kv.flatMap { filter.contains($0.key) ? $0 : nil }
    } catch {
      // A permission for /app/ doesn't include /app.
      let isDirectory = hasChildren || self[Scope.directory]
      guard error.code == .permissionDenied, isDirectory || audience.hasPerson else { throw error }
      return nil
    }
  }

  fileprivate func explainResult(of printer: GrepPrinter, hasMatch: Bool) {
    let isInverted = self[GrepFlags.inverted]
    if printer.listing.isEmpty {
      let patterns = grepPatterns.map(\.shown).joined(separator: " or ")
      let isNegated = isInverted || printer.form == .otherKeys
      hintAtEmptyResult(isNegated ? "nothing was selected" : "no values match \(patterns)", under: directory(at: 1))
    }
    guard !hasMatch || isInverted, session.console.isErrorTerminal, !self[GrepFlags.fixed],
      grepPatterns.contains(where: { RegexTokens($0.text).all.contains(#"\|"#) })
    else { return }
    inform(#"\| matches a literal |; separate alternatives with | alone, as in `grep -E`"#)
  }
}
