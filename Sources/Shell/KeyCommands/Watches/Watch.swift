import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

extension Command {
  package static let watch = Command(
    "watch", group: .watches, summary: "Shows changes to keys as they happen",
    parameters: [
      Parameter("key", .key, .reads, optional: true), Parameter("range_end", .key, optional: true),
      Parameter("command", .text, optional: true, repeated: true),
    ],
    flags: WatchFlags.all,
    details: """
      Prints the type (PUT or DELETE), key and value of each event until you press Ctrl-C. End the command with & to
      run it in the background, where it can also write to a file: `watch KEY > FILE &`.

      After a lost connection, the watch resumes where it stopped. It reports on standard error while it is not
      receiving changes, and if the cluster was wiped or restored.

      At a terminal, each event shows the time, the revision and the part of the value that changed. A deletion shows
      the key's last value and its lease, and a later line says whether that lease has ended. For whole values, use
      --full, and --prev-kv for deleted ones. In a flood, most events are only counted. At the prompt, a pipe into a
      text tool such as grep gets one line for each event.

      With `--only put` or `--only delete`, other events are not printed, and don't run the program.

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
    except: unusedEffectsOfWatch,
    output: .plain, syntax: .programAfterDashes, runsInBackground: true, arityMessage: "bad number of arguments",
    options: WatchMode.self
  ) { mode, invocation in
    guard case .single(let options) = mode else { return try await InteractiveWatch(invocation: invocation).run() }
    let request = options.request(for: invocation)
    if !options.program.isEmpty { try invocation.refuseMissingPrefix(in: request) }

    let watch = try await OpenWatch.start(request, options, invocation)

    await invocation.hintIfNoKeyIsWatched(by: request)
    await invocation.hintAtWildcard(in: request.key)
    let title =
      "watching \(invocation.subject(of: request)) from revision \(watch.startRevision)"
      + invocation.jobSuffix(running: options.program)
    if invocation.isBackground {
      let jobs = invocation.session.jobs
      jobs.startWatch(title, watch.stream, of: request.range, invocation.filter, from: watch.startRevision) {
        try await watch.handle($0)
      }
    } else {
      invocation.announceWait(title)
      try await watch.follow()
    }
  }

  private static func unusedEffectsOfWatch(in line: CommandTable.Parsed) -> Effects {
    if line.flags[WatchFlags.interactive] { return [] }
    let hasProgram = line.wordsBeforeDashes != nil
    return hasProgram ? .readsInput : [.readsInput, .runsPrograms]
  }
}

extension Invocation {
  /// Describes the watched keys for the watch's title. Scripts get only the first argument.
  fileprivate func subject(of request: WatchCreateRequest) -> String {
    let typed = words[0].bytes
    guard personReadsMessages else { return Quoting.quoted(typed) }
    if isPattern(at: 0) { return "the pattern \(Quoting.quoted(typed))" }
    let name = Quoting.name(typed, isKey: request.rangeEnd.isEmpty)
    if request.rangeEnd.isEmpty { return "only the key \(name)" }
    if selectsMany { return "the prefix \(name)" }
    return "the keys from \(name) up to, but not including, \(Quoting.name(request.rangeEnd)),"
  }

  fileprivate func hintIfNoKeyIsWatched(by request: WatchCreateRequest) async {
    guard personReadsResults else { return }
    if request.rangeEnd.isEmpty { return await hintAtDirectory(request.key) }
    guard isPattern(at: 0) else { return }
    guard var names = try? await scan(request.range, keysOnly: true) else { return }
    let isScanEmpty = try? await names.next() == nil
    if isScanEmpty == true { hint("no keys match yet") }
  }

  /// Throws if a single key is watched although its name looks like a directory, because a program would wait in vain.
  fileprivate func refuseMissingPrefix(in request: WatchCreateRequest) throws(ShellError) {
    guard request.rangeEnd.isEmpty, request.key.last == DirectoryPath.separator, words[0].origin != .quoted,
      session.program == .etch
    else { return }
    let quoting = session.mode == .oneShot ? "quote its name in a script or after -c" : "quote its name"
    throw .badArguments(
      "only the key \(Quoting.quoted(request.key)) itself would be watched",
      remedy: "add --prefix to watch the keys under it; to watch only that key, \(quoting)", at: words[0])
  }
}
