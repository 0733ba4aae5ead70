import EtcdAPI
import GoText
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// A watch that the server has created. It prints the events, or runs the user's program for them.
struct OpenWatch {
  private(set) var stream: WatchStream
  /// The first revision whose changes the watch receives.
  let startRevision: Int64
  /// True if the user asked for progress notifications. etch also requests them for its own checks.
  var showsProgress: Bool
  private let action: WatchOptions.Action
  private let only: EventKind?
  private let printer: EventPrinter
  private let invocation: Invocation

  /// Creates the watch. With `--settle`, also runs the program for the first time.
  static func start(_ request: WatchCreateRequest, _ options: WatchOptions, _ invocation: Invocation) async throws
    -> OpenWatch
  {
    let watch = try await OpenWatch(request, options, invocation)
    guard case .runWhenSettled(let program, _) = options.action else { return watch }
    // The watch is already open, so any change that this run misses triggers another run.
    do {
      try await watch.runSettled(program)
    } catch {
      watch.stream.cancel()
      throw error
    }
    return watch
  }

  private init(_ request: WatchCreateRequest, _ options: WatchOptions, _ invocation: Invocation) async throws {
    self.invocation = invocation
    action = options.action
    only = options.only
    showsProgress = options.showsProgress
    var bursts: Bursts?
    if case .runWhenSettled(_, let quietTime) = options.action { bursts = Bursts(after: quietTime, of: only) }

    // `bursts` receives the watch's connection reports, because it counts the end of an outage as a change.
    stream = try await WatchStream.$observer.withValue(bursts?.observer ?? WatchStream.observer) {
      try await invocation.openStream(for: request)
    }
    guard let created = try await stream.responses.next() else { throw ShellError.watchEnded }
    startRevision = request.startRevision == 0 ? created.header.revision + 1 : request.startRevision
    printer = EventPrinter(
      invocation, of: request.range, on: stream, created: created, showsAll: !options.program.isEmpty)

    if let bursts { stream = bursts.group(stream, of: request, invocation.filter, on: invocation.etcd) }
  }

  /// Handles the responses until the task is cancelled or the watch fails.
  func follow() async throws {
    // Flush to turn off the pager, which would hold back later events.
    invocation.console.flush()
    defer { stream.cancel() }
    try await withTaskCancellationHandler {
      while let response = try await stream.responses.next() { try await handle(response) }
    } onCancel: {
      stream.cancel()
    }
    try Task.checkCancellation()
    throw ShellError.watchEnded
  }

  func handle(_ response: WatchResponse) async throws {
    guard let response = response.keeping(only) else { return }
    switch action {
    case .print:
      try await show(response)
    case .printAndRun(let program):
      try await show(response)
      for event in response.events { try await run(program, adding: variables(for: event, in: response)) }
    case .runWhenSettled(let program, _):
      if response.canceled { try await show(response) } else { try await runSettled(program) }
    }
  }

  /// Prints a response's events or progress. Throws if the server has cancelled the watch.
  private func show(_ response: WatchResponse) async throws {
    let isProgress = response.events.isEmpty && !response.canceled && !response.startsNewHistory
    if isProgress {
      guard showsProgress else { return }
      let revision = response.header.revision
      invocation.report(["progress": .count(revision)]) { invocation.console.writeLine("progress notify: \(revision)") }
    }
    try await printer.show(response)
    invocation.console.flush()
  }

  // MARK: The program

  private func variables(for event: Event, in response: WatchResponse) -> [(String, String)] {
    [
      ("ETCD_WATCH_REVISION", "\(response.header.revision)"),
      ("ETCD_WATCH_EVENT_TYPE", GoValue.quoted(event.type.name.utf8)),
      ("ETCD_WATCH_KEY", GoValue.quoted(event.kv.key)),
      ("ETCD_WATCH_VALUE", GoValue.quoted(event.kv.value)),
    ]
  }

  /// Runs the `--settle` program. On a signal, stops it before etch exits, so a restarted etch can't run a second copy.
  private func runSettled(_ program: [String]) async throws {
    try await invocation.cancellingOnSignal {
      try await invocation.session.sharingConnection { try await run(program, adding: $0) }
    }
  }

  private func run(_ program: [String], adding variables: [(String, String)]) async throws {
    let status = try await invocation.run(program, adding: variables)
    if status != 0 { throw ShellError("command \"\(program.joined(separator: " "))\" exited with status \(status)") }
  }
}

extension Invocation {
  fileprivate func openStream(for request: WatchCreateRequest) async throws -> WatchStream {
    do throws(EtcdError) {
      // Receive large responses in parts to save memory, unless the format shows how the server grouped the events.
      let printsWholeResponses = [.json, .fields, .protobuf].contains(format)
      return filter.applied(to: try await printsWholeResponses ? etcd.watch(request) : etcd.watchInParts(request))
    } catch {
      guard let reason = error.watchCancelReason else { throw error }
      try await fail(request, refusedWith: error, reason: reason)
    }
  }

  /// Reports the server's refusal as the watch's end, as etcdctl does, but with a cause and a remedy.
  private func fail(_ request: WatchCreateRequest, refusedWith error: EtcdError, reason: String) async throws -> Never {
    var refusal = WatchResponse()
    refusal.canceled = true
    refusal.cancelReason = reason
    do {
      try await showEnd(ofWatch: refusal)
    } catch var ended as ShellError {
      let explanation = await explained(error)
      ended.cause = explanation.cause
      ended.remedy = explanation.remedy
      ended.commands = explanation.commands
      if !request.range.isSingleKey, !request.range.contains(request.key) {  // The range is empty.
        ended.cause = "the second argument is the end of a range, and must sort after the first"
        ended.remedy = "use `watch KEY` to follow a key, or `every 2 COMMAND` to repeat a command"
      }
      throw ended
    }
  }
}
