import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

extension Command {
  private static let watchesInteractively = Flag.bool(
    "interactive", short: "i", "read watch requests from standard input")
  fileprivate static let previous = Flag.bool("prev-kv", "also print the previous value of each changed key")
  fileprivate static let progress = Flag.bool(
    "progress-notify", "ask the server to report its current revision periodically while no keys change")
  fileprivate static let settle = Flag.duration(
    "settle",
    "run the program at startup, and again after changes once no key has changed for this long")

  package static let watch = Command(
    "watch", group: .watches, summary: "Shows changes to keys as they happen",
    parameters: [
      Parameter("key", .key, .reads, optional: true), Parameter("range_end", .key, optional: true),
      Parameter("command", .text, optional: true, repeated: true),
    ],
    flags: [watchesInteractively, Scope.prefix, Revision.start, previous, progress, settle, WholeValues.flag],
    details: """
      Prints the type (PUT or DELETE), key and value of each event until you press Ctrl-C. End the command with & to
      run it in the background. After a lost connection, the watch resumes where it stopped.

      At a terminal, each event shows the time, the revision and the part of the value that changed. At most 50 events
      per second are displayed; the rest are only counted.

      To run a program for each event, put it after --. The program receives the environment variables ETCD_WATCH_KEY,
      ETCD_WATCH_VALUE, ETCD_WATCH_EVENT_TYPE and ETCD_WATCH_REVISION.

      Use --settle to run the program once after each burst of changes, instead of once per event. The program also
      runs when the watch starts, and after a cluster outage or restore. Only one instance runs at a time.

      With --settle, events are neither printed nor passed to the program. The program can read keys with
      `etch --endpoints "$ETCH_ENDPOINTS" get KEY`, which uses the watch's certificates and login. Constant changes
      delay a run by at most \(Bursts.lengthMax) settle periods. The watch stops if the program fails.

      With -i, commands are read from standard input: a line such as `watch --prefix /app/` starts a watch, and
      `progress` asks every watch to report its current revision.
      """,
    examples: ["watch --prefix /app/ &", "watch --prefix /app/ --settle 1s -- true &"],
    effects: [.keepsRunning, .runsPrograms, .readsInput],
    except: { $0.flags[watchesInteractively] ? [] : [.readsInput, .runsPrograms.when($0.wordsBeforeDashes == nil)] },
    output: .plain, syntax: .programAfterDashes, runsInBackground: true, wordsMessage: "bad number of arguments"
  ) { invocation in
    let watch = Watch(invocation: invocation)
    if invocation[watchesInteractively] {
      try watch.refuseSettling()
      return try await InteractiveWatch(invocation: invocation).run()
    }
    let (request, program) = try watch.request()
    if !program.isEmpty { try watch.warnOfMissingPrefix(in: request) }
    var stream = try await watch.open(request)
    guard let created = try await stream.responses.next() else { throw ShellError.watchEnded }
    if let quiet = invocation.given(settle) {
      stream = Bursts.of(
        stream, request, invocation.filter, on: invocation.etcd, at: created.header.revision, after: quiet,
        checkInterval: invocation.session.node.isEmbedded ? nil : .seconds(2))
      // The watch is open, so a change that this run misses causes another.
      do {
        try await watch.runSettled(program)
      } catch {
        stream.cancel()
        throw error
      }
    }

    let start = request.startRevision == 0 ? created.header.revision + 1 : request.startRevision
    let title = "watching \(watch.subject(of: request)) from revision \(start)"
    if program.isEmpty || !request.lacksPrefix { await invocation.findHints { await watch.noteIfEmpty(request) } }
    await invocation.warnOfWildcard(in: request.key)
    if invocation.isBackground {
      let number = Mutex(0)
      let limit = watch.eventLimit(running: program) { number.withLock { $0 } }
      let range = request.range
      invocation.session.jobs.startWatch(title, stream, of: range, invocation.filter, from: start) { response, job in
        number.withLock { $0 = job }
        try await watch.show(response, running: program, job: job, within: limit)
      }
      return
    }
    invocation.announceWait(title)
    try await watch.follow(stream, running: program)
  }
}

extension WatchCreateRequest {
  /// True if a single key is watched, although its name looks like a directory.
  fileprivate var lacksPrefix: Bool { rangeEnd.isEmpty && key.last == DirectoryPath.separator }
}

extension ShellError {
  fileprivate static let watchEnded = ShellError(
    "watch is canceled by the server", status: ExitStatus.interrupted)
}

/// Opens the watch that a line asks for, and prints its events.
struct Watch {
  let invocation: Invocation

  /// Opens a watch. If the server refuses it, reports that as the watch's end, as etcdctl does.
  func open(_ request: WatchCreateRequest) async throws -> WatchStream {
    do throws(EtcdError) {
      let printsWholeResponses = [.json, .fields, .protobuf].contains(invocation.format)
      let etcd = invocation.etcd
      return invocation.filter.applied(
        to: try await printsWholeResponses ? etcd.watch(request) : etcd.watchInParts(request))
    } catch {
      guard let reason = error.watchCancelReason else { throw error }
      var refusal = WatchResponse()
      refusal.canceled = true
      refusal.cancelReason = reason
      do {
        try await show(refusal, running: [])
      } catch var ended as ShellError {
        let explained = await invocation.explained(error)
        ended.cause = explained.cause
        ended.remedy = explained.remedy
        ended.commands = explained.commands
        throw ended
      }
      throw error
    }
  }

  /// Prints a watch's events until it is cancelled. Never pages them: a pager would hold back later events.
  ///
  /// - Parameter showsProgress: true if the user asks for progress while the watch runs.
  func follow(_ stream: WatchStream, running program: [String], showsProgress: Bool = false) async throws {
    invocation.console.flush()
    defer { stream.cancel() }
    let limit = eventLimit(running: program)
    try await withTaskCancellationHandler {
      while let response = try await stream.responses.next() {
        try await show(response, running: program, showsProgress: showsProgress, within: limit)
        invocation.console.flush()
      }
    } onCancel: {
      stream.cancel()
    }
    try Task.checkCancellation()
    throw ShellError.watchEnded
  }

  /// The limit for a person who reads the events; nil if a program gets them.
  ///
  /// - Parameter job: returns the number of a background watch.
  func eventLimit(running program: [String], job: (@Sendable () -> Int)? = nil) -> EventLimit? {
    guard invocation.audience == .person, program.isEmpty, invocation.format == .simple else { return nil }
    return EventLimit { skipped in
      let number = job.map { "[\($0())] " } ?? ""
      invocation.console.writeLine(
        "\(number)\(ClockTime.now) and \(skipped) more \(skipped == 1 ? "change" : "changes")")
      invocation.console.flush()
    }
  }

  /// Scripts see only the first argument in the list of jobs.
  fileprivate func subject(of request: WatchCreateRequest) -> String {
    let name = Quoting.quoted(invocation.words[0].bytes)
    guard invocation.audience.hasPerson else { return name }
    if invocation.isPattern(at: 0) { return "the pattern \(name)" }
    if request.rangeEnd.isEmpty { return "only the key \(name)" }
    if invocation.selectsMany { return "the prefix \(name)" }
    return "the keys from \(name) up to, but not including, \(Quoting.quoted(request.rangeEnd)),"
  }

  fileprivate func noteIfEmpty(_ request: WatchCreateRequest) async {
    if request.rangeEnd.isEmpty { return await invocation.warnOfDirectory(request.key) }
    guard invocation.isPattern(at: 0) else { return }
    var names = invocation.scan(request.range, keysOnly: true)
    if (try? await names.next() == nil) == true { invocation.note("no keys match yet") }
  }

  fileprivate func warnOfMissingPrefix(in request: WatchCreateRequest) throws(ShellError) {
    guard request.lacksPrefix else { return }
    try invocation.session.warnUnlessEtcdctl(
      Warning(
        "only the key \(Quoting.quoted(request.key)) itself is watched",
        remedy: "add --prefix to watch the keys under it",
        at: invocation.words[0]))
  }

  func refuseSettling() throws(ShellError) {
    guard let word = invocation.flags.word(of: Command.settle) else { return }
    throw .badArguments("--settle and --interactive cannot be combined", at: word)
  }

  func request() throws -> (WatchCreateRequest, program: [String]) {
    let keys = invocation.wordsBeforeDashes ?? invocation.words.count
    let program = invocation.words[keys...].map(\.text)
    if invocation.wordsBeforeDashes != nil, program.isEmpty {
      throw ShellError.badArguments(
        "bad number of arguments (found separator --, but no commands)", at: invocation.words.last)
    }
    if program.isEmpty, let word = invocation.flags.word(of: Command.settle) {
      throw ShellError.badArguments("--settle needs a program", remedy: "specify the program after --", at: word)
    }
    guard (1...2).contains(keys) else {
      throw ShellError.badArguments(
        "bad number of arguments",
        plainly: keys == 0 ? "watch needs a key" : "watch takes at most two arguments: a key and a range end",
        remedy: "use the form `watch KEY [RANGE_END]`; to run a program for each event, put -- before its name",
        at: invocation.words.last)
    }
    if keys == 2, invocation[Scope.prefix] {
      throw ShellError.badArguments("`range_end` and `--prefix` are mutually exclusive", at: invocation.words[1])
    }
    let key = Data(invocation.words[0].bytes)
    let range =
      if keys == 2 {
        KeyRange(key: key, end: Data(invocation.words[1].bytes))
      } else if invocation.selectsMany {
        KeyRange(prefix: invocation.prefix(at: 0))
      } else {
        KeyRange(key: key)
      }
    var request = WatchCreateRequest()
    request.range = range
    request.startRevision = invocation[Revision.start]
    request.prevKv = invocation[Command.previous] || invocation.showsChanges
    request.progressNotify = invocation[Command.progress]
    return (request, program)
  }

  /// - Parameter job: the number of a background watch.
  func show(
    _ response: WatchResponse, running program: [String], job: Int? = nil, showsProgress: Bool = false,
    within limit: EventLimit? = nil
  ) async throws {
    if !response.canceled, invocation.flags.isGiven(Command.settle) { return try await runSettled(program) }
    if response.canceled {
      let reason =
        response.compactRevision == 0 ? response.cancelReason : EtcdError.compacted.message
      invocation.console.writeErrorLine("watch was canceled (\(reason))")
    } else if response.events.isEmpty {
      // Prints progress only if it was requested. A job also requests it for itself.
      guard showsProgress || invocation.flags[Command.progress] else { return }
      let revision = response.header.revision
      invocation.report(["progress": .count(revision)]) { invocation.console.writeLine("progress notify: \(revision)") }
    }
    let shown = limit?.shortened(response) ?? response
    let lead = invocation.audience == .person ? (job.map { "[\($0)] " } ?? "") + "\(ClockTime.now) " : ""
    if invocation.showsChanges, !invocation.flags[Command.previous] {
      for event in shown.events { invocation.show(event, after: lead) }
    } else {
      try await invocation.show(.watch(shown, lead: lead))
    }
    if response.canceled {
      var error = ShellError.watchEnded
      if response.compactRevision > 0 {
        error.cause = "the history before revision \(response.compactRevision) was compacted"
        error.remedy = invocation.session.addingReplayAdvice(
          to: "add `--rev \(response.compactRevision)` to watch from the oldest available revision")
      }
      throw error
    }
    guard !program.isEmpty else { return }
    for event in response.events {
      try await run(
        program,
        adding: [
          ("ETCD_WATCH_REVISION", "\(response.header.revision)"),
          ("ETCD_WATCH_EVENT_TYPE", GoValue.quoted(event.type.name.utf8)),
          ("ETCD_WATCH_KEY", GoValue.quoted(event.kv.key)), ("ETCD_WATCH_VALUE", GoValue.quoted(event.kv.value)),
        ])
    }
  }

  /// A signal that ends etch ends the program first. Otherwise it could run beside that of the next start.
  fileprivate func runSettled(_ program: [String]) async throws {
    try await invocation.accountingForSignals {
      try await invocation.session.sharingConnection { try await run(program, adding: $0) }
    }
  }

  private func run(_ program: [String], adding variables: [(String, String)]) async throws {
    let status = try await invocation.run(program, adding: variables)
    if status != 0 { throw ShellError("command \"\(program.joined(separator: " "))\" exited with status \(status)") }
  }
}
