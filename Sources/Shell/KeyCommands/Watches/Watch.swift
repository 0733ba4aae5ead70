import Essentials
import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage
import ShellOutput
import ShellTerminal

extension Command {
  private static let watchesInteractively = Flag.bool(
    "interactive", short: "i", "read watch requests from standard input")
  static let previousValues = Flag.bool("prev-kv", "also print the previous value of each changed key")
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
    flags: [watchesInteractively, Scope.prefix, Revision.start, previousValues, progress, settle, WholeValues.flag],
    details: """
      Prints the type (PUT or DELETE), key and value of each event until you press Ctrl-C. End the command with & to
      run it in the background, where it can also write to a file: `watch KEY > FILE &`.

      After a lost connection, the watch resumes where it stopped. It reports on standard error while it is not
      receiving changes, and if the cluster was wiped or restored.

      At a terminal, each event shows the time, the revision and the part of the value that changed. In a flood, most
      events are only counted. At the prompt, a pipe into a text tool such as grep gets one line for each event.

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
    let bursts = invocation.given(settle).map(Bursts.init)
    var stream = try await WatchStream.$observer.withValue(bursts?.observer ?? WatchStream.observer) {
      try await watch.open(request)
    }
    guard let created = try await stream.responses.next() else { throw ShellError.watchEnded }
    let printer = EventPrinter(invocation, of: request.range, on: stream, created: created, showsAll: !program.isEmpty)
    if let bursts {
      stream = bursts.group(stream, of: request, invocation.filter, on: invocation.etcd)
      // The watch is open, so a change that this run misses causes another.
      do {
        try await watch.runSettled(program)
      } catch {
        stream.cancel()
        throw error
      }
    }

    let start = request.startRevision == 0 ? created.header.revision + 1 : request.startRevision
    let title = "watching \(watch.subject(of: request)) from revision \(start)" + invocation.jobSuffix(running: program)
    if program.isEmpty || !request.lacksPrefix { await invocation.findHints { await watch.noteIfEmpty(request) } }
    await invocation.hintAtWildcard(in: request.key)
    if invocation.isBackground {
      invocation.session.jobs.startWatch(title, stream, of: request.range, invocation.filter, from: start) { response in
        try await watch.handle(response, by: printer, running: program)
      }
      return
    }
    invocation.announceWait(title)
    try await watch.follow(stream, by: printer, running: program)
  }
}

extension WatchCreateRequest {
  /// True if a single key is watched, although its name looks like a directory.
  fileprivate var lacksPrefix: Bool { rangeEnd.isEmpty && key.last == DirectoryPath.separator }
}

/// Opens the watch that a line asks for, and handles its events.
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
        try await invocation.showEnd(ofWatch: refusal)
      } catch var ended as ShellError {
        let explained = await invocation.explained(error)
        ended.cause = explained.cause
        ended.remedy = explained.remedy
        ended.commands = explained.commands
        if !request.range.isSingleKey, !request.range.contains(request.key) {
          ended.cause = "the second argument is the end of a range, and must sort after the first"
          ended.remedy = "use `watch KEY` to follow a key, or `every 2 COMMAND` to repeat a command"
        }
        throw ended
      }
    }
  }

  /// Prints a watch's events until it is cancelled. Never pages them: a pager would hold back later events.
  ///
  /// - Parameter showsProgress: true if the user asks for progress while the watch runs.
  func follow(
    _ stream: WatchStream, by printer: EventPrinter, running program: [String], showsProgress: Bool = false
  ) async throws {
    invocation.console.flush()
    defer { stream.cancel() }
    try await withTaskCancellationHandler {
      while let response = try await stream.responses.next() {
        try await handle(response, by: printer, running: program, showsProgress: showsProgress)
      }
    } onCancel: {
      stream.cancel()
    }
    try Task.checkCancellation()
    throw ShellError.watchEnded
  }

  /// Scripts see only the first argument in the list of jobs.
  fileprivate func subject(of request: WatchCreateRequest) -> String {
    let typed = invocation.words[0].bytes
    guard invocation.audience.hasPerson else { return Quoting.quoted(typed) }
    if invocation.isPattern(at: 0) { return "the pattern \(Quoting.quoted(typed))" }
    let name = Quoting.name(typed, isKey: request.rangeEnd.isEmpty)
    if request.rangeEnd.isEmpty { return "only the key \(name)" }
    if invocation.selectsMany { return "the prefix \(name)" }
    return "the keys from \(name) up to, but not including, \(Quoting.name(request.rangeEnd)),"
  }

  fileprivate func noteIfEmpty(_ request: WatchCreateRequest) async {
    if invocation.waitsForLiteralDirectory { return }
    if request.rangeEnd.isEmpty { return await invocation.hintAtDirectory(request.key) }
    guard invocation.isPattern(at: 0) else { return }
    var names = invocation.scan(request.range, keysOnly: true)
    if (try? await names.next() == nil) == true { invocation.inform("no keys match yet") }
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
    request.prevKv = invocation[Command.previousValues] || invocation.showsChanges
    request.progressNotify = invocation[Command.progress]
    return (request, program)
  }

  fileprivate func handle(
    _ response: WatchResponse, by printer: EventPrinter, running program: [String], showsProgress: Bool = false
  ) async throws {
    if !response.canceled, invocation.flags.isGiven(Command.settle) { return try await runSettled(program) }
    if response.events.isEmpty, !response.canceled, !response.startsNewHistory {
      // Prints progress only if it was requested. A job also requests it for itself.
      guard showsProgress || invocation.flags[Command.progress] else { return }
      let revision = response.header.revision
      invocation.report(["progress": .count(revision)]) { invocation.console.writeLine("progress notify: \(revision)") }
    }
    try await printer.show(response)
    invocation.console.flush()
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
