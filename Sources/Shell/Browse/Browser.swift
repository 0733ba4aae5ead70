import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellOutput
import ShellTerminal

/// The state of `browse`: the current directory, the details of its visible entries, and the active mode.
///
/// After each input, `handle` requests only the data that the screen lacks. The cost therefore depends on the size of
/// the screen, not on the size of the store.
struct Browser: ScreenView {
  enum Mode: Sendable, Equatable {
    case list
    case value  // Shows the selected value at full width.
    case filtering
    case copying(Data, to: TextEntry)  // Asks for the name of a copy.
    case asking(String, facts: [String])  // Shows the running command's confirmation question.
    case past(PastValues)  // Shows the history of a key.
    case leases(LeaseTable)
    case help
  }

  /// The progress of a command started by a keystroke. Only one runs at a time.
  enum Progress: Sendable, Equatable {
    /// The command has not asked for confirmation yet.
    case preparing
    /// A key was pressed before the question appeared, so the command is cancelled without asking.
    case abandoned
    case writing(thenQuits: Bool)
    /// The external editor has the terminal. Keys that were pressed before it opened are ignored.
    case editing
  }

  /// The cluster, as the prompt names it.
  struct Place: Sendable {
    var name: String
    var style = ""
    var isReadOnly = false
  }

  /// A recent change to an entry, which the list highlights for `markDuration`.
  struct Mark: Sendable, Equatable {
    enum Change: Sendable { case added, changed, deleted }
    var change: Change
    var time: Duration
  }

  /// The entries sorted by size or key count. `isWhole` is false if only the largest entries were kept.
  struct Ranking: Sendable {
    var names: [Data]
    var usage: [Data: EntryUsage]
    var isWhole: Bool
  }

  static let markDuration = Duration.seconds(3)
  /// How long to stop reading after a transient error, or after a watch has reported too many changes.
  private static let retryPause = Duration.seconds(2)
  /// After this long without an answer, the browser requests the newest revision to check that the cluster responds.
  private static let pollInterval = Duration.seconds(3)
  /// The size of `facts` above which the off-screen entries are dropped from it, because facts contain values.
  private static let maxCachedFacts = 500

  // MARK: The place

  let place: Place
  /// The revision that is shown, or nil to follow the newest revision.
  let pastRevision: Int64?
  let decodes: Bool  // Whether a key's history compares the values in decoded form.
  /// Returns the policy that hides secret values. It is a function because copying a key can change the policy.
  var secretPolicy: @Sendable () -> SecretPolicy = { SecretPolicy() }

  // MARK: The screen

  var size = (columns: 80, rows: 24)
  var time = Duration.zero
  var mode = Mode.list
  var isFinished = false
  var message: String?
  var isHex = false
  var progress: Progress?

  // MARK: The directory

  var level: Level  // The listing of the current directory.
  /// A second listing of the entries that start with the filter text, which `level` may not have reached yet.
  var search: Level?
  var filter = TextEntry(text: "")
  private(set) var order = ListOrder.name
  /// The largest entries of the directory; nil while they are being measured, and when sorting by name.
  private(set) var ranking: Ranking?
  private var rankingNumber = 0
  /// The entries that match the filter.
  private(set) var rows: [Data] = []
  var cursor = ListCursor()
  /// The entry that the cursor follows when rows appear above it. In contrast, `selection` is derived from the cursor.
  var selected: Data?
  /// Set by the End key, until the last entry has been read or another key is pressed.
  var isJumpingToEnd = false
  var facts: [Data: KeyFacts] = [:]  // The details of the entries, by name.
  var marks: [Data: Mark] = [:]
  /// The value of the selected key, laid out.
  private(set) var document: Document?
  /// The key that the user has opened. A value that may be a secret is revealed only for this key.
  var openedKey: Data?
  var scroll = 0
  var leaseOfKey: (id: Int64, facts: LeaseFacts)?

  // MARK: Requests

  private(set) var newestRevision: Int64 = 0
  private(set) var problem: String?
  private var inFlight: Set<Request> = []
  /// Requests that the server has refused. They are not repeated.
  private var refused: Set<Request> = []
  /// The requests that the current input has caused directly, such as running a command or sorting.
  private var queuedRequests: [Request] = []
  /// By entry name, the revision of a change that arrived while the entry's facts were being read.
  private var changedDuringRead: [Data: Int64] = [:]
  private var lastAnswerTime = Duration.zero
  private var pauseEnd = Duration.zero
  private var lastListingNumber = 0
  /// The argument of `browse`, if it has no trailing slash. It is selected as a key if there is no such directory.
  private var initialKey: Data?

  /// - Parameter prefix: a directory, with or without its slash, or a key.
  init(_ prefix: Data, place: Place, at pastRevision: Int64? = nil, decodes: Bool = true) {
    self.place = place
    self.pastRevision = pastRevision
    self.decodes = decodes
    level = Level(below: DirectoryPath.prefix(of: prefix), number: 0)
    initialKey = prefix.isEmpty || prefix.last == DirectoryPath.separator ? nil : prefix
  }

  mutating func handle(_ input: ScreenInput<Answer>) -> [Request] {
    switch input {
    case .key(let key): press(key)
    case .size(let columns, let rows): size = (columns, rows)
    case .time(let now):
      time = now
      forgetOldMarks()
    case .answer(let answer): receive(answer)
    }
    updateDerivedState()
    if isFinished { return [] }
    defer { queuedRequests = [] }
    var requests = queuedRequests
    for request in neededRequests() where !refused.contains(request) {
      if inFlight.insert(request).inserted { requests.append(request) }
    }
    return requests
  }

  mutating func start(_ action: Action) {
    guard progress == nil else {
      message = "the last command is still running"
      return
    }
    progress = if case .edit = action { .editing } else { .preparing }
    queuedRequests.append(.run(action))
  }

  mutating func answer(isYes: Bool) {
    progress = isYes ? .writing(thenQuits: false) : .abandoned
    queuedRequests.append(.answer(isYes: isYes))
  }

  /// Sorts the entries by their current sizes or counts, or by name. Later changes to the keys don't reorder them.
  mutating func sort(by order: ListOrder) {
    let staysSortedByName = order == .name && self.order == .name
    if !staysSortedByName {  // Start a measurement, or cancel the running one.
      rankingNumber += 1
      queuedRequests.append(.rank(level.prefix, by: order, number: rankingNumber))
    }
    self.order = order
    ranking = nil
  }

  // MARK: - Directories

  func isDirectory(_ name: Data) -> Bool { name.last == DirectoryPath.separator && name != level.prefix }

  var selection: Data? { rows.indices.contains(cursor.row) ? rows[cursor.row] : nil }

  /// The selected key with its value, if it has been read.
  var selectedKey: KeyValue? {
    guard let name = selection, !isDirectory(name) else { return nil }
    return facts[name]?.kv
  }

  mutating func open(_ directory: Data, selecting entry: Data? = nil) {
    lastListingNumber += 1
    level = Level(below: directory, number: lastListingNumber)
    if let entry { level.expect(entry) }
    search = nil
    filter.text = ""
    selected = entry
    cursor = ListCursor()
    facts = [:]
    marks = [:]
    changedDuringRead = [:]
    mode = .list
    message = nil
    refused = []
    sort(by: order)
  }

  /// Reads the directory again, and shows what has changed.
  mutating func refresh() {
    lastListingNumber += 1
    level.readAgain(number: lastListingNumber)
    for name in facts.keys { facts[name]!.isStale = true }
    refused = []
  }

  /// The directory that contains this one; nil at the top.
  var parent: Data? {
    guard !level.prefix.isEmpty else { return nil }
    let path = level.prefix.dropLast()
    // The top level is the empty prefix instead of `/`, so that it includes the keys without a leading slash.
    guard let slash = path.lastIndex(of: DirectoryPath.separator), slash > path.startIndex else { return Data() }
    return Data(path[...slash])
  }

  mutating func setFilter(_ text: TextEntry) {
    filter = text
    lastListingNumber += 1
    // Start a prefix search if `level` may lack matches: it is incomplete, or the filter reaches into a subdirectory.
    let isCovered = level.isComplete && !text.text.contains("/")
    search =
      text.text.isEmpty || isCovered ? nil : Level(below: level.prefix + text.text.utf8, number: lastListingNumber)
    selected = nil
    cursor = ListCursor()
  }

  // MARK: - After each input

  /// Updates the rows, the cursor and the document, which depend on several parts of the state.
  private mutating func updateDerivedState() {
    let filterBytes = Array(filter.text.utf8)
    let names = ranking?.names ?? level.names
    rows = filterBytes.isEmpty ? names : names.filter { $0.dropFirst(level.prefix.count).containsText(filterBytes) }
    if ranking == nil, let search, !search.names.isEmpty {
      rows = KeySet(keys: rows + search.names).sortedKeys
    }
    if isJumpingToEnd {
      selected = rows.last
      isJumpingToEnd = ranking == nil && !level.isComplete
    }
    if let selected {
      cursor.row = ranking == nil ? rows.sortedPosition(of: selected) : rows.firstIndex(of: selected) ?? cursor.row
    }
    cursor.fit(count: rows.count, height: bodyHeight)
    if facts.count > Self.maxCachedFacts {
      let visible = Set(rows[cursor.visible(count: rows.count, height: bodyHeight)])
      facts = facts.filter { visible.contains($0.key) }
    }
    if case .past(var past) = mode {
      past.compare(decodes: decodes)
      mode = .past(past)
    }

    guard let kv = selectedKey else {
      document = nil
      return
    }
    let source = Document.Source(key: kv.key, revision: kv.modRevision, columns: valueWidth, isHex: isHex)
    if document?.source != source {
      if document?.source.key != kv.key { scroll = 0 }
      document = Document(kv.value, source, under: secretPolicy())
    }
    scroll = max(0, min(scroll, document!.count - valueHeight))
  }

  private mutating func forgetOldMarks() {
    for (name, mark) in marks where time - mark.time >= Self.markDuration {
      marks[name] = nil
      if facts[name]?.count == 0 { forget(name) }
    }
  }

  mutating func forget(_ name: Data) {
    level.remove(name)
    search?.remove(name)
    ranking?.names.removeAll { $0 == name }
    facts[name] = nil
  }

  /// The requests for what the screen lacks.
  private func neededRequests() -> [Request] {
    if time < pauseEnd { return [] }
    var requests: [Request] = []
    let rowsNeeded = cursor.top + 2 * bodyHeight  // Read one screen ahead.
    // With a filter, count only the matches, so that reading continues until they fill the screen. While `level` has
    // read nothing, as after a refresh, the rows don't count, so that the listing always starts.
    let known = (filter.text.isEmpty || level.knownCount == 0) ? level.knownCount : rows.count
    // A ranking replaces the listing's names. The first read is still needed, because the watch starts at its revision.
    let needsListing = ranking == nil || level.revision == nil
    if !level.isComplete, needsListing, known < rowsNeeded || isJumpingToEnd {
      requests.append(.list(level.prefix, number: level.number))
    }
    if let search, !search.isComplete, search.knownCount < rowsNeeded {
      requests.append(.list(search.prefix, number: search.number))
    }
    for name in rows[cursor.visible(count: rows.count, height: bodyHeight)] where facts[name]?.isStale ?? true {
      requests.append(.facts(name, isDirectory: isDirectory(name)))
    }
    if pastRevision == nil {
      if let start = level.revision { requests.append(.watch(level.prefix, from: start + 1, number: level.number)) }
      if time - lastAnswerTime >= Self.pollInterval { requests.append(.revision) }
    }
    if let lease = selectedKey?.lease, lease != 0 {
      let isCurrent = leaseOfKey.map { $0.id == lease && !$0.facts.isOld(at: time) } ?? false
      if !isCurrent { requests.append(.lease(lease)) }
    }
    switch mode {
    case .past(let past):
      if let next = past.next, past.values.count < past.cursor.top + bodyHeight + 1 {
        requests.append(.past(past.key, at: next))
      }
    case .leases(let table):
      if table.leases == nil { requests.append(.leases) }
      requests += table.outdated(height: bodyHeight, at: time).map { .lease($0) }
    default: break
    }
    return requests
  }

  // MARK: - Answers

  private mutating func receive(_ answer: Answer) {
    if case .events(let events, let number) = answer {
      if number == level.number { for event in events { apply(event) } }
      lastAnswerTime = time
      return
    }
    if case .question(let text, let facts) = answer {
      if progress == .preparing { mode = .asking(text, facts: facts) } else { self.answer(isYes: false) }
      return
    }
    guard case .reply(let request, let reply) = answer else { return }
    inFlight.remove(request)
    if case .run = request { return endCommand(with: reply) }
    if case .failed(let text, let isPermanent) = reply {
      if case .rank(_, _, let number) = request {
        if number == rankingNumber {  // The current measurement has failed, so fall back to sorting by name.
          order = .name
          message = text
        }
        return
      }
      message = nil
      problem = text
      if isPermanent { refused.insert(request) } else { pauseEnd = time + Self.retryPause }
      return
    }
    lastAnswerTime = time
    if refused.isEmpty { problem = nil }  // A permanent failure stays on the screen.
    applyReply(reply, to: request)
  }

  private mutating func endCommand(with reply: Reply) {
    let thenQuits = progress.take() == .writing(thenQuits: true)
    if case .asking = mode { mode = .list }
    switch reply {
    case .done(let text):
      message = text
      isFinished = thenQuits
    case .failed(let text, _): message = text
    default: break
    }
  }

  private mutating func applyReply(_ reply: Reply, to request: Request) {
    switch (request, reply) {
    case (.list(_, let number), .names(let names, let frontier, let revision)):
      newestRevision = max(newestRevision, revision)
      if number == level.number {
        level.add(names, upTo: frontier, at: revision)
        // If the argument of `browse` turns out not to be a directory, select it as a key in the parent directory.
        if let initialKey, level.isComplete, level.names.isEmpty, let parent { open(parent, selecting: initialKey) }
        if level.isComplete || !level.names.isEmpty { initialKey = nil }
      } else if number == search?.number {
        search!.add(names, upTo: frontier, at: revision)
      }
    case (.facts(let name, _), .facts(var new)):
      if let change = changedDuringRead.removeValue(forKey: name), change > new.revision { new.isStale = true }
      let old = facts[name]
      // Highlight a change that the watch has missed, for example while it was paused.
      if let old, old.count != new.count || old.kv?.modRevision != new.kv?.modRevision, marks[name] == nil {
        marks[name] = Mark(change: new.count == 0 ? .deleted : .changed, time: time)
      }
      facts[name] = new
      if new.count == 0, marks[name] == nil { forget(name) }
    case (.watch(_, _, let number), .watchEnded(let hasMissedEvents)):
      guard number == level.number else { return }
      if hasMissedEvents {
        message = "too many changes to show live; refreshing every few seconds"
        pauseEnd = time + Self.retryPause
      }
      refresh()
    case (.watch, .historyWentBack):
      message = EtcdError.historyWentBack.message
      newestRevision = 0
      facts = [:]
      refresh()
    case (.revision, .revision(let revision)): newestRevision = max(newestRevision, revision)
    case (.lease(let id), .lease(var lease)):
      lease.time = time
      if selectedKey?.lease == id { leaseOfKey = (id, lease) }
      if case .leases(var table) = mode {
        table.facts[id] = lease
        mode = .leases(table)
      }
    case (.leases, .leases(let leases)):
      if case .leases(var table) = mode {
        table.leases = leases
        mode = .leases(table)
      }
    case (.past(let key, _), .past(let kv, let isCompacted)):
      if case .past(var past) = mode, past.key == key {
        if isCompacted { past.endAtCompaction() } else { past.add(kv) }
        mode = .past(past)
      }
    case (.rank(_, _, let number), .ranking(let entries, let isWhole)) where number == rankingNumber:
      let usage = Dictionary(uniqueKeysWithValues: entries.map { ($0.name, $0) })
      ranking = Ranking(names: entries.map(\.name), usage: usage, isWhole: isWhole)
    default: break
    }
  }

  private mutating func apply(_ event: Event) {
    newestRevision = max(newestRevision, event.kv.modRevision)
    // The listing and the filter's search may show the key under different entries. A name is new if neither had it.
    var isNewByName: [Data: Bool] = [:]
    if let (name, isNew) = level.findOrAddEntry(for: event) { isNewByName[name] = isNew }
    if let (name, isNew) = search?.findOrAddEntry(for: event) {
      isNewByName[name] = isNew && isNewByName[name, default: true]
    }
    for (name, isNew) in isNewByName {
      if inFlight.contains(.facts(name, isDirectory: isDirectory(name))) {
        changedDuringRead[name] = event.kv.modRevision
      }
      if var known = facts[name], event.kv.modRevision > known.revision {
        if isDirectory(name) {
          known.countChange(event)
        } else {
          known = KeyFacts(of: event.type == .put ? event.kv : nil, at: known.revision)
        }
        facts[name] = known
      }
      let isGone = event.type == .delete && facts[name]?.count == 0
      var change: Mark.Change = isNew ? .added : .changed
      if isGone { change = .deleted }
      marks[name] = Mark(change: change, time: time)
    }
  }
}

extension Data {
  /// True if the text occurs anywhere. Ignores the case of ASCII letters.
  func containsText(_ text: [UInt8]) -> Bool {
    func lower(_ byte: UInt8) -> UInt8 { (0x41...0x5a).contains(byte) ? byte | 0x20 : byte }
    return withUnsafeBytes { bytes in
      guard bytes.count >= text.count else { return false }
      return (0...(bytes.count - text.count)).contains { start in
        text.indices.allSatisfy { lower(bytes[start + $0]) == lower(text[$0]) }
      }
    }
  }
}
