import EtcdAPI
import KeyCommands
import Keyspace
import LineEditing
import ShellCore
import ShellLanguage
import ShellOutput
import Synchronization

/// Finds completions for the word at the cursor: commands, flags, their values, keys, members, leases, watches, files,
/// variables.
///
/// Waits only briefly for an answer from etcd, and remembers it, so that a second Tab is free. Lists of keys are
/// remembered for as long as the store doesn't change.
package final class Completer: Sendable {
  typealias Candidate = Completion.Candidate

  let session: Session
  private let timeout: Duration
  private let query = Mutex<CompletionQuery?>(nil)
  private let listings = KnownListings()

  /// Possible words, before quoting.
  struct Matches: Sendable {
    var words: [Word] = []
    /// True if there are more words than these.
    var hasMore = false
    /// True if the search is still running.
    var isPartial = false
    /// Why the search ended early.
    var failure: String?

    struct Word: Sendable {
      var bytes: [UInt8]
      var description: String?
      /// False for a directory in a path, after which the user continues to type.
      var isWhole = true

      init(_ bytes: [UInt8], _ description: String? = nil, isWhole: Bool = true) {
        self.bytes = bytes
        self.description = description
        self.isWhole = isWhole
      }

      init(_ text: String, _ description: String? = nil, isWhole: Bool = true) {
        self.init(Array(text.utf8), description, isWhole: isWhole)
      }
    }
  }

  /// - Parameter timeout: how long a Tab waits for etcd.
  package init(session: Session, timeout: Duration = .milliseconds(150)) {
    self.session = session
    self.timeout = timeout
  }

  var settings: Settings { session.settings }
  var variables: Variables { session.variables }

  /// Forgets remembered answers, after a command has run.
  package func forget() {
    query.withLock { query in
      query?.cancel()
      query = nil
    }
  }

  package func complete(_ line: String, cursor: Int) async -> Completion {
    let head = String(decoding: Array(line.utf8.prefix(cursor)), as: UTF8.self)
    if session.transactionPart == .comparisons { return await completeComparison(Array(head.utf8)) }
    guard let typed = TypedLine(head, rule: session.systemLineRule) else {
      return Completion(replacing: cursor..<cursor, candidates: [])
    }
    if let completion = completeVariable(typed, cursor) { return completion }
    let isFile = session.table.expectsFile(at: typed, settings)
    let expectation = isFile ? .file : session.table.expectation(at: typed, settings)
    let found = await find(expectation, typed)
    var prefix = typed.typed
    if case .flagValue(_, let before) = expectation { prefix = Array(prefix.dropFirst(before.utf8.count)) }
    let matching = found.words.filter { $0.bytes.starts(with: prefix) }
    var candidates = Self.candidates(matching, expectation, isQuoted: typed.quote != nil)
    let hasMore = found.hasMore && !candidates.isEmpty
    if hasMore {
      // The words that aren't listed have only the typed text in common.
      candidates.append(
        Candidate(
          insertion: String(line.utf8.dropFirst(typed.start).prefix(cursor - typed.start))!, display: Candidate.ellipsis
        ))
    }
    var completion = Completion(
      replacing: typed.start..<cursor, candidates: candidates, isPartial: found.isPartial, failure: found.failure)
    if !hasMore, typed.quote == nil {
      switch expectation {
      case .parameter, .file: completion.shared = Self.shared(matching)
      default: break
      }
    }
    return completion
  }

  /// Nil if no variable begins like the end of the word.
  private func completeVariable(_ line: TypedLine, _ cursor: Int) -> Completion? {
    guard let typed = line.variable else { return nil }
    let isBraced = line.typed.dropLast(typed.count).last == UInt8(ascii: "{")
    let found = variables.values.filter { $0.key.utf8.starts(with: typed) }.sorted { $0.key < $1.key }
    if found.isEmpty { return nil }
    return Completion(
      replacing: (cursor - typed.count)..<cursor,
      candidates: found.map { name, value in
        Candidate(
          insertion: isBraced ? name + "}" : name, display: "$" + name, description: Quoting.shown(value),
          isWhole: line.quote == nil)
      })
  }

  /// The common start of all words, if it needs no quotes. Some of the words may need them, so that their insertions
  /// begin differently.
  private static func shared(_ words: [Matches.Word]) -> String? {
    commonStart(of: words).flatMap { $0 == Quoting.quoted(Array($0.utf8)) ? $0 : nil }
  }

  /// Nil unless there are several words, and their common start is text.
  static func commonStart(of words: [Matches.Word]) -> String? {
    guard words.count > 1 else { return nil }
    var start = words[0].bytes[...]
    for word in words.dropFirst() { start = start.prefix(zip(start, word.bytes).prefix { $0 == $1 }.count) }
    return String(validating: start, as: UTF8.self)
  }

  private static func candidates(_ words: [Matches.Word], _ expectation: Expectation, isQuoted: Bool) -> [Candidate] {
    var before = ""
    if case .flagValue(_, let prefix) = expectation { before = prefix }
    return words.map { word in
      let shown = Quoting.quoted(word.bytes)
      var insertion = Quoting.quoted(word.bytes, always: isQuoted)
      // Leave the quote open, because the word continues.
      if !word.isWhole, isQuoted || shown != String(decoding: word.bytes, as: UTF8.self) { insertion.removeLast() }
      return Candidate(
        insertion: before + insertion, display: shown, description: word.description, isWhole: word.isWhole)
    }
  }

  private func find(_ expectation: Expectation, _ line: TypedLine) async -> Matches {
    switch expectation {
    case .nothing: return Matches()
    case .command where session.transactionPart == .requests:
      return await find(.keyword(OneLineTransaction.requests), line)
    case .command: return Matches(words: firstWords())
    case .member(let family):
      return Matches(words: family.map { .init(String($0.name.drop { $0 != " " }.dropFirst()), $0.summary) })
    case .flag(let command):
      return Matches(
        words: (command.flags + GlobalFlags.everywhere).map { .init("--\($0.name)", $0.summary) })
    case .flagValue(let flag, let prefix):
      let typed = Array(line.typed.dropFirst(prefix.utf8.count))
      switch flag.kind {
      case .choice(let words): return Matches(words: words.map { .init($0) })
      case .bool: return Matches(words: [.init("true"), .init("false")])
      case .lease: return await leases()
      case .key: return await keys(typed)
      case .file: return FileLister.list(typed)
      case .integer, .duration, .text: return Matches()
      }
    case .parameter(let parameter, let command, let words):
      return await find(parameter, command, words, line)
    case .keyword(let words): return Matches(words: words.map { .init($0) })
    case .comparison: return await comparisons(line.typed)
    case .file: return FileLister.list(line.typed)
    }
  }

  private func find(_ parameter: Parameter, _ command: Command, _ words: [Word], _ line: TypedLine) async -> Matches {
    switch parameter.kind {
    case .key: return await keys(line.typed)
    case .pastKey: return await pastKeys(line.typed)
    case .revision: return await revisions(line.typed, of: words.first)
    case .directory:
      var found = await keys(line.typed)
      found.words.removeAll { $0.bytes.last != DirectoryPath.separator }
      return found
    case .member: return await members(withAllIDs: !line.typed.isEmpty)
    case .node: return Matches(words: nodes().map { .init($0.name, $0.condition.rawValue) })
    case .nodeGroups: return nodeGroups(line.typed)
    case .lease: return await leases()
    case .user: return await users()
    case .role: return await roles()
    case .watch: return Matches(words: session.jobs.all.map { .init(String($0.number), $0.title) })
    case .file: return FileLister.list(line.typed)
    case .choice(let words): return Matches(words: words.map { .init($0) })
    case .endpoint: return await endpoints()
    case .context: return Matches(words: session.settings.contexts.keys.sorted().map { .init($0) })
    case .command: return commandNames(after: words)
    case .value, .integer, .duration, .url: return Matches()
    case .text:
      // The values of a setting depend on its name.
      guard command.name == Command.settings.name, let name = words.first?.text,
        let setting = Setting.all.first(where: { $0.name == name })
      else { return Matches() }
      return Matches(words: setting.values.map { .init($0) })
    }
  }

  // MARK: Words from the command table

  private func firstWords() -> [Matches.Word] {
    let table = session.table
    let aliases = session.settings.aliases.sorted { $0.key < $1.key }.map { name, words in
      Matches.Word(name, words.map(\.text).joined(separator: " "))
    }
    return aliases
      + table.firstWords.map { word in
        let family = table.family(word)
        if family.isEmpty { return .init(word, table[word]?.summary) }
        return .init(word, family.map { $0.name.drop { $0 != " " }.dropFirst() }.joined(separator: ", "))
      }
  }

  private func commandNames(after words: [Word]) -> Matches {
    guard let first = words.first else {
      let groups = Command.Group.allCases.map { Matches.Word("@\($0.rawValue)", "command group: \($0.title)") }
      let all = Matches.Word(HelpPage.all, "every command and manual page")
      return Matches(words: firstWords() + [all] + groups + ManualPage.all.map { .init($0.name, $0.summary) })
    }
    return Matches(
      words: session.table.family(first.text).map { .init(String($0.name.drop { $0 != " " }.dropFirst()), $0.summary) })
  }

  // MARK: Words from the node

  func keys(_ typed: [UInt8]) async -> Matches {
    await search("key \(typed)") { [self] query in try await listKeys(typed, for: query) }
  }

  func listKeys(_ typed: [UInt8], for query: CompletionQuery) async throws {
    let viewpoint = session.viewpoint
    let prefix = viewpoint.key(typed)
    // Only `.` and `..` don't end like the key they stand for: its slash is still missing.
    let typed = typed.isEmpty || typed.last == prefix.last ? typed : typed + [DirectoryPath.separator]
    let hasQuorum = session.node.lab?.quorum.isReached ?? (session.outage == nil)
    func show(_ entry: [UInt8]) {
      // Continues what was typed, relative to the session's directory.
      let word = Matches.Word(
        typed + entry.dropFirst(prefix.count),
        isWhole: entry.last != DirectoryPath.separator || entry.count == prefix.count)
      query.learn { $0.words.append(word) }
    }
    let etcd = session.permittedEtcd
    let hasMore =
      hasQuorum && viewpoint.revision == 0
      ? try await listings.list(prefix, on: etcd, show)
      : try await KeyLister.list(prefix, on: etcd, at: viewpoint.revision, hasQuorum: hasQuorum, show).hasMore
    query.learn { $0.hasMore = hasMore }
  }

  /// - Parameter withAllIDs: false lists each member once, by its name if it has one.
  private func members(withAllIDs: Bool) async -> Matches {
    await search("members \(withAllIDs)") { [session] query in
      let members = try await session.etcd.memberList(.init()).members
      let added = session.addedMembers
      let named = members.compactMap { member in
        (member.name.isEmpty ? added[member.id] : member.name).map { (name: $0, id: member.id) }
      }
      let numbered = members.filter { member in withAllIDs || !named.contains { $0.id == member.id } }
      query.learn {
        $0.words =
          named.map { .init($0.name, memberText($0.id)) }
          + numbered.map { .init(memberText($0.id), $0.name.isEmpty ? "not started" : $0.name) }
      }
    }
  }

  private func nodes() -> [LabMember] { session.node.lab?.members.filter { !$0.name.isEmpty } ?? [] }

  /// Completes `node-1,node-2|no` with the nodes that are not in the list yet.
  private func nodeGroups(_ typed: [UInt8]) -> Matches {
    let text = String(decoding: typed, as: UTF8.self)
    let isSeparator: (Character) -> Bool = { $0 == "," || $0 == "|" }
    let start = text.lastIndex(where: isSeparator).map { text.index(after: $0) } ?? text.startIndex
    let given = Set(text[..<start].split(whereSeparator: isSeparator).map(String.init))
    return Matches(
      words: nodes().filter { !given.contains($0.name) }.map { node in
        .init(text[..<start] + node.name, node.condition.rawValue, isWhole: false)
      })
  }

  private func endpoints() async -> Matches {
    await search("endpoints") { [session] query in
      let members = try await session.etcd.memberList(.init()).members
      query.learn { $0.words = members.flatMap { member in member.clientUrls.map { .init($0, member.name) } } }
    }
  }

  private func leases() async -> Matches {
    await search("leases") { [session] query in
      let leases = try await session.etcd.leaseLeases(.init()).leases
      let shown = leases.prefix(KeyLister.limit).map(\.id)
      query.learn {
        $0.words = shown.map { .init(leaseText($0)) }
        $0.hasMore = leases.count > KeyLister.limit
      }
      guard let details = try? await session.etcd.leases(shown) else { return }
      query.learn { $0.words = details.map { .init(leaseText($0.id), Self.description(of: $0)) } }
    }
  }

  /// `52s left, /app/lock, /app/owner and 3 more`
  private static func description(of lease: LeaseTimeToLiveResponse) -> String {
    let shownMax = 2
    let keys = lease.keys.sorted { $0.lexicographicallyPrecedes($1) }.prefix(shownMax)
      .map { Quoting.quoted($0) }.joined(separator: ", ")
    let rest = lease.keys.count - shownMax
    return "\(lease.ttl)s left, " + (keys.isEmpty ? "no keys" : keys) + (rest > 0 ? " and \(rest) more" : "")
  }

  private func users() async -> Matches {
    await search("users") { [session] query in
      let users = try await session.etcd.userList(.init()).users
      query.learn { $0.words = users.map { .init($0) } }
    }
  }

  private func roles() async -> Matches {
    await search("roles") { [session] query in
      let roles = try await session.etcd.roleList(.init()).roles
      query.learn { $0.words = roles.map { .init($0) } }
    }
  }

  /// Returns what is known about a subject after a short wait. Cancels the search for any other subject.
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
