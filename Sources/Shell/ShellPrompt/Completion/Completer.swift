import Connections
import Diagnosis
import Essentials
import EtcdAPI
import ShellHelp
import KeyCommands
import Keyspace
import LineEditing
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax
import Synchronization

/// Finds completions for the word at the cursor: commands, flags, their values, keys, members, leases, watches, files,
/// variables.
///
/// If etcd is slow, the completer returns partial results after a short timeout. Results are cached briefly, so a
/// second Tab sends no request. Key listings are cached until the store's revision changes.
final class Completer: Sendable {
  typealias Candidate = Completion.Candidate

  let session: Session
  private let timeout: Duration
  private let query = Mutex<CompletionQuery?>(nil)
  let listings = KnownListings()
  private let lastPoll = Mutex<(connection: Connection, observation: Observation)?>(nil)

  /// - Parameter timeout: how long to wait for etcd before returning a partial answer.
  init(session: Session, timeout: Duration = .milliseconds(150)) {
    self.session = session
    self.timeout = timeout
  }

  private var variables: Variables { session.variables }

  /// The cluster as the prompt last observed it; nil if the session has connected elsewhere since.
  var observation: Observation? {
    guard let poll = lastPoll.withLock({ $0 }), poll.connection == session.connection else { return nil }
    return poll.observation
  }

  func record(_ observation: Observation, of connection: Connection) {
    lastPoll.withLock { $0 = (connection, observation) }
  }

  /// Forgets remembered answers, after a command has run.
  func forget() {
    query.withLock { query in
      query?.cancel()
      query = nil
    }
  }

  func complete(_ line: String, cursor: Int) async -> Completion {
    let nothing = Completion(replacing: cursor..<cursor, candidates: [])
    let next = line.utf8.dropFirst(cursor)
    if session.transactionPart == .comparisons {  // `txn` is reading its comparisons line by line.
      return next.isEmpty ? await completeComparison(Array(line.utf8)) : nothing
    }
    let isRevision: (ArraySlice<UInt8>) -> Bool = { TypedRevision($0, withTimes: true) != nil }
    guard let typed = TypedLine(line, cursor: cursor, session.parser, isRevision: isRevision) else { return nothing }
    if let completion = completeVariable(typed, cursor, before: Array(next)) { return completion }
    var expectation = session.translator.expectation(at: typed)
    if case .nothing = expectation, typed.words.last?.isKeyword("|") == true, !typed.typed.isEmpty {
      expectation = .keyword([Consumer.Kind.each, .put].map(\.rawValue))  // Programs are not completed.
    }
    var value = typed
    var flag = ""  // The `--name=` before a value in the same word.
    if case .flagValue(_, let prefix) = expectation {
      flag = prefix
      value.typed.removeFirst(prefix.utf8.count)
    }
    var matches = await find(expectation, value)
    matches.keepBest(for: value.typed)
    var range = typed.start..<typed.end
    var suffix = typed.suffix  // A wildcard, revision or variable after the name, which is kept.
    if typed.isInsideWord {
      let unfitted = matches
      matches.keepFitting(value)
      if matches.words.isEmpty, Self.mayEndAtCursor(typed, expectation) {
        matches = unfitted  // Complete only the text before the cursor, and split the word there.
        range = typed.start..<cursor
        suffix = " "
      }
    }
    // Avoid backslash escapes in the request lines of `txn`, which follow etcdctl's rules and need quotes instead.
    let takesEscapes = session.transactionPart == nil
    let quote = OpenQuote(in: line, typed, cursor: cursor)
    let areAllQuotable = matches.words.allSatisfy { $0.source == nil }  // Patterns and revisions are inserted verbatim.
    // In `'/ap▏'`, the user continues typing before the closing quote.
    let staysInQuote = quote != nil && typed.closesQuote && !typed.isInsideWord && areAllQuotable
    if staysInQuote { range = typed.start..<cursor }
    func insertion(of word: Matches.Word) -> String {
      if let quote, word.source == nil {
        // Close the quote after a complete word, before a suffix, or in place of the user's own closing quote.
        let closes = !staysInQuote && (word.isWhole || typed.closesQuote || !suffix.isEmpty)
        let text = closes ? quote.closed(flag.utf8 + word.bytes) : quote.open(flag.utf8 + word.bytes)
        if takesEscapes || staysInQuote || !text.contains("\\") { return text }  // Otherwise quote it anew.
      }
      return flag + (takesEscapes ? word.insertion : Quoting.quoted(word.bytes))
    }
    let candidates = zip(matches.words, matches.labels).map { word, label in
      Candidate(
        insertion: insertion(of: word) + suffix, display: label, description: word.description, isWhole: word.isWhole,
        preview: word.preview)
    }
    var completion = Completion(
      replacing: range, candidates: candidates, isPartial: matches.isPartial, failure: matches.failure,
      note: matches.note)
    completion.isWorthWaitingFor = session.outage == nil
    if !typed.closesQuote, areAllQuotable { completion.openQuote = quote?.mark }
    // Set `shared`, the text that Tab inserts for several candidates. If it is nil, the editor works it out.
    if let quote {
      completion.shared = Self.insertablePrefix(of: matches).map { quote.open(flag.utf8 + $0) } ?? ""
    } else if matches.words.allSatisfy({ $0.path != nil }) {
      completion.shared = Self.insertablePrefix(of: matches).map { flag + ($0.isEmpty ? "" : Quoting.name($0)) }
    }
    let hasUnsupportedEscape = !takesEscapes && (completion.shared ?? "").contains("\\")
    if typed.isInsideWord || hasUnsupportedEscape { completion.shared = "" }
    return completion
  }

  /// True if a new word may have been typed directly before another, as in `get --pre▏/app`. A key is never split.
  private static func mayEndAtCursor(_ line: TypedLine, _ expectation: Expectation) -> Bool {
    guard line.isBare else { return false }
    guard let first = line.typed.first else { return line.rest.first == UInt8(ascii: "-") }  // Just before a flag.
    switch expectation {
    case .command, .subcommand, .flag: return first != DirectoryPath.separator && !line.rest.contains(UInt8(ascii: "="))
    default: return false
    }
  }

  /// Completes `$na` or `${na` at the cursor. Returns nil if no variable matches.
  private func completeVariable(_ line: TypedLine, _ cursor: Int, before next: [UInt8]) -> Completion? {
    guard let typed = line.variable else { return nil }
    let isBraced = line.typed.dropLast(typed.count).last == UInt8(ascii: "{")
    let rest = next.prefix(while: Word.isNameCharacter)  // The part of the name after the cursor.
    let hasBrace = isBraced && next.dropFirst(rest.count).first == UInt8(ascii: "}")
    var values = variables.values
    for name in line.loopVariables { values[name] = Array("item".utf8) }
    let fitting = values.filter { $0.key.utf8.reversed().starts(with: rest.reversed()) }  // Ends in `rest`.
    let matches = NameMatcher.best(of: fitting.sorted { $0.key < $1.key }, for: typed) { Array($0.key.utf8) }
    if matches.isEmpty { return nil }
    let policy = SecretPolicy(showsSecrets: session.settings.showsSecrets, marks: session.variables.secretMarks)
    return Completion(
      replacing: (cursor - typed.count)..<(cursor + rest.count + (hasBrace ? 1 : 0)),
      candidates: matches.map { name, value in
        Candidate(
          insertion: isBraced ? name + "}" : name, display: "$" + name,
          description: ValuePreview.text(of: Data(value), named: name.utf8, under: policy),
          isWhole: line.quote == nil)
      })
  }

  /// The common prefix that Tab inserts for several words. It is unquoted, so it cannot end inside an escape sequence.
  /// Nil if a word is inserted verbatim, or if words that are missing from the list may begin differently.
  private static func insertablePrefix(of matches: Matches) -> [UInt8]? {
    let isComplete = !matches.hasMore && matches.note == nil
    guard matches.words.allSatisfy({ $0.source == nil }), isComplete || matches.prefixOfAllWords != nil else {
      return nil
    }
    var start = matches.prefixOfAllWords ?? Array(commonPrefix(of: matches.words.map { $0.bytes[...] }))
    // Don't end in the middle of a UTF-8 sequence.
    while let last = start.last, last >= 0x80, String(validating: start, as: UTF8.self) == nil { start.removeLast() }
    return start
  }

  /// Returns the common prefix of two or more words, or nil if it is not valid UTF-8.
  static func commonPrefixText(of words: [Matches.Word]) -> String? {
    guard words.count > 1 else { return nil }
    return String(validating: commonPrefix(of: words.map { $0.bytes[...] }), as: UTF8.self)
  }

  static func commonPrefix(of words: [ArraySlice<UInt8>]) -> ArraySlice<UInt8> {
    var start = words.first ?? []
    for word in words.dropFirst() { start = start.prefix(zip(start, word).prefix { $0 == $1 }.count) }
    return start
  }

  private func find(_ expectation: Expectation, _ line: TypedLine) async -> Matches {
    switch expectation {
    case .nothing: return Matches()
    case .command where session.transactionPart == .requests:
      return await find(.keyword(OneLineTransaction.requests), line)
    // At the prompt, a path on its own reads the key.
    case .command where line.typed.first == DirectoryPath.separator: return await names(.keys, in: line)
    case .command: return commands(line.typed)
    case .subcommand(let family): return Matches(words: family.map { .init($0.subcommandName, $0.summary) })
    case .flag(let command): return line.isBare ? flags(of: command, line.typed) : Matches()
    case .flagValue(let flag, _):
      switch flag.kind {
      case .choice(let words): return Matches(words: words.map { .init($0) })
      case .bool: return Matches(words: [.init("true"), .init("false")])
      case .lease: return await leases(line.typed)
      case .key: return await names(.keys, in: line)
      case .file: return FileLister.list(line.typed)
      case .integer, .duration, .text: return Matches()
      }
    case .parameter(let parameter, let command, let words): return await find(parameter, command, words, line)
    case .keyword(let words): return Matches(words: words.map { .init($0) })
    case .comparison(let targets): return await comparisons(line.typed, of: targets)
    case .file: return FileLister.list(line.typed)
    }
  }

  private func find(_ parameter: Parameter, _ command: Command, _ words: [Word], _ line: TypedLine) async -> Matches {
    switch parameter.kind {
    case .key where command.acceptsKeyAtRevision: return await keysOrRevisions(.keys, in: line)
    case .key: return await names(parameter.subject == .lock ? .locks : .keys, in: line)
    case .pastKey: return await keysOrRevisions(.pastKeys, in: line)
    case .revision: return await revisions(in: line, of: words.first)
    // The commands that list a directory also accept a single key.
    case .directory: return await names(parameter.use == .reads ? .keys : .directories, in: line)
    case .text where parameter.subject == .keyPattern && line.typed.first == DirectoryPath.separator:
      return await names(.keys, in: line)
    case .text where parameter.subject == .access: return await find(.keyword(["read", "write", "readwrite"]), line)
    case .member: return await members(withAllIDs: !line.typed.isEmpty)
    case .node: return Matches(words: nodes())
    case .nodeGroups: return nodeGroups(line.typed)
    case .lease: return await leases(line.typed)
    case .user: return await users()
    case .role: return await roles()
    case .watch: return Matches(words: session.jobs.all.map { .init(String($0.number), $0.title, rule: .prefixOnly) })
    case .file: return FileLister.list(line.typed)
    case .choice(let words): return Matches(words: words.map { .init($0) })
    case .endpoint: return await endpoints()
    case .context: return Matches(words: session.settings.contexts.keys.sorted().map { .init($0) })
    case .command: return commandNames(after: words)
    case .value, .integer, .duration, .url: return Matches()
    case .text:
      // The values of a setting depend on its name.
      guard command.name == ":set", let name = words.first?.text,
        let setting = Setting.all.first(where: { $0.name == name })
      else { return Matches() }
      return Matches(words: setting.values.map { .init($0) })
    }
  }

  // MARK: Words from the command table

  /// Completes a command name. Other tools' commands, such as `ll`, appear only if none of etch's has the prefix.
  private func commands(_ typed: [UInt8]) -> Matches {
    let own = firstWords()
    if own.contains(where: { $0.bytes.starts(with: typed) }) { return Matches(words: own) }
    return Matches(words: own + Translator.firstWords.map { .init($0, rule: .prefixOnly) })
  }

  private func firstWords() -> [Matches.Word] {
    let table = session.table
    let aliases = session.settings.aliases.sorted { $0.key < $1.key }.map { name, words in
      Matches.Word(name, words.map(\.text).joined(separator: " "))
    }
    return aliases
      + table.firstWords.map { word in
        let family = table.family(word)
        if family.isEmpty { return .init(word, table[word]?.summary) }
        return .init(word, family.map(\.subcommandName).joined(separator: ", "))
      }
  }

  private func flags(of command: Command, _ typed: [UInt8]) -> Matches {
    // Offer nothing for a shorthand such as `-r`, which is complete and must not turn into another flag.
    guard "--".utf8.starts(with: typed.prefix(2)) else { return Matches() }
    let all = command.flags + GlobalFlags.everywhere
    let flags = NameMatcher.best(of: all, for: typed.dropFirst(2)) { Array($0.name.utf8) }
    return Matches(
      words: flags.map { flag in
        var word = Matches.Word("--\(flag.name)", flag.summary, rule: .alreadyMatched)
        // Leave out -h, which for commands such as `ls` and `grep` has its Unix meaning at the prompt.
        if let letter = flag.shorthand, flag.name != GlobalFlags.help.flag.name {
          word.label = "--\(flag.name), -\(letter)"
        }
        return word
      })
  }

  private func commandNames(after words: [Word]) -> Matches {
    guard let first = words.first else {
      let groups = Command.Group.allCases.map { Matches.Word("@\($0.rawValue)", "command group: \($0.title)") }
      let all = Matches.Word(HelpPage.all, "every command and manual page")
      return Matches(words: firstWords() + [all] + groups + ManualPage.topics.map { .init($0.name, $0.summary) })
    }
    return Matches(words: session.table.family(first.text).map { .init($0.subcommandName, $0.summary) })
  }

  // MARK: Words from the node

  private func endpoints() async -> Matches {
    await search("endpoints") { [session] query in
      if session.node.lab != nil {
        query.update { $0.words = session.etcd.endpoints.map { .init($0, "") } + [.init("all", "the whole cluster")] }
        return
      }
      let members = try await session.etcd.memberList(.init()).members
      query.update { $0.words = members.flatMap { member in member.clientUrls.map { .init($0, member.name) } } }
    }
  }

  private func leases(_ typed: [UInt8]) async -> Matches {
    await search("leases \(typed)") { [session] query in
      let all = try await session.etcd.leaseLeases(.init()).leases
      let leases = NameMatcher.best(of: all, for: typed) { Array(leaseText($0.id).utf8) }
      let shown = leases.prefix(KeyLister.limit).map(\.id)
      query.update {
        $0.words = shown.map { .init(leaseText($0)) }
        $0.hasMore = leases.count > KeyLister.limit
      }
      guard let details = try? await session.etcd.leases(shown) else { return }
      query.update { $0.words = details.map { .init(leaseText($0.id), Self.description(of: $0)) } }
    }
  }

  /// `52s left, /app/lock, /app/owner and 3 more`
  private static func description(of lease: LeaseTimeToLiveResponse) -> String {
    let shownMax = 2
    let keys = lease.keys.sorted { $0.lexicographicallyPrecedes($1) }.prefix(shownMax)
      .map { Quoting.name($0, isKey: true) }.joined(separator: ", ")
    let rest = lease.keys.count - shownMax
    return "\(lease.ttl)s left, " + (keys.isEmpty ? "no keys" : keys) + (rest > 0 ? " and \(rest) more" : "")
  }

  private func users() async -> Matches {
    await search("users") { [session] query in
      let users = try await session.etcd.userList(.init()).users
      query.update { $0.words = users.map { .init($0) } }
    }
  }

  private func roles() async -> Matches {
    await search("roles") { [session] query in
      let roles = try await session.etcd.roleList(.init()).roles
      query.update { $0.words = roles.map { .init($0) } }
    }
  }

  /// Starts or reuses the query identified by `subject`, and returns its results so far. Cancels any other query.
  func search(_ subject: String, _ search: @escaping @Sendable (CompletionQuery) async throws -> Void) async -> Matches
  {
    let query = query.withLock { query in
      if let query, query.subject == subject, query.isCurrent { return query }
      query?.cancel()
      let new = CompletionQuery(subject, search)
      query = new
      return new
    }
    return await query.answer(within: timeout)
  }
}

extension Command {
  /// The name without its first word: `grant` for `lease grant`.
  var subcommandName: String { String(name.drop { $0 != " " }.dropFirst()) }
}
