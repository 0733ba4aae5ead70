import EtcdAPI
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of `watch`.
enum WatchMode: CommandOptions {
  case single(WatchOptions)
  /// With -i, standard input has a line for each watch.
  case interactive

  init(_ arguments: some Arguments) throws {
    if arguments[WatchFlags.interactive] {
      try arguments.rejectSettleFlagInInteractiveMode()
      self = .interactive
    } else {
      self = .single(try WatchOptions(arguments))
    }
  }
}

/// The arguments of one watch.
struct WatchOptions {
  enum Action {
    case print
    case printAndRun(program: [String])
    case runWhenSettled(program: [String], after: Duration)
  }

  let action: Action
  let showsProgress: Bool
  /// The only kind of event to print or to run the program for; nil for both.
  var only: EventKind?
  private let scope: KeyScope
  private let printsPrevious: Bool

  init(_ arguments: some Arguments) throws {
    let keyCount = arguments.wordsBeforeDashes ?? arguments.words.count
    action = try Self.action(running: arguments.words[keyCount...].map(\.text), in: arguments)
    scope = try Self.scope(byKeyCount: keyCount, in: arguments)
    showsProgress = arguments[WatchFlags.progress]
    only = arguments[WatchFlags.only]
    printsPrevious = arguments[WatchFlags.previous]
  }

  /// Empty if the watch only prints.
  var program: [String] {
    switch action {
    case .print: []
    case .printAndRun(let program), .runWhenSettled(let program, _): program
    }
  }

  func request(for invocation: Invocation) -> WatchCreateRequest {
    var request = WatchCreateRequest()
    request.range = invocation.keyRange(scope)
    request.startRevision = invocation[Revision.start]
    request.prevKv = printsPrevious || invocation.showsDiffs
    request.progressNotify = showsProgress
    return request
  }

  private static func action(running program: [String], in arguments: some Arguments) throws -> Action {
    if program.isEmpty, arguments.wordsBeforeDashes != nil {
      throw ShellError.badArguments(
        "bad number of arguments (found separator --, but no commands)", at: arguments.words.last)
    }
    guard let quietTime = arguments.given(WatchFlags.settle) else {
      return program.isEmpty ? .print : .printAndRun(program: program)
    }
    if program.isEmpty {
      throw ShellError.badArguments(
        "--settle needs a program", remedy: "specify the program after --", at: arguments.word(of: WatchFlags.settle))
    }
    return .runWhenSettled(program: program, after: quietTime)
  }

  /// Determines the scope. `KeyScope`'s own checks aren't used, because etcdctl has other error messages for `watch`.
  private static func scope(byKeyCount count: Int, in arguments: some Arguments) throws -> KeyScope {
    switch (count, arguments[Scope.prefix]) {
    case (1, false): return .key
    case (1, true): return .prefix
    case (2, false): return .range
    case (2, true):
      throw ShellError.badArguments("`range_end` and `--prefix` are mutually exclusive", at: arguments.words[1])
    default:
      throw ShellError.badArguments(
        count == 0 ? "watch needs a key" : "watch takes at most two arguments: a key and a range end",
        remedy: "use the form `watch KEY [RANGE_END]`; to run a program for each event, put -- before its name",
        at: arguments.words.last
      ).copyingEtcdctl("bad number of arguments")
    }
  }
}

/// The value of `watch --only`. The server isn't asked to filter: kine wouldn't, and a watch needs every event to detect
/// a restore, and to know when a script may end.
enum EventKind: String, FlagChoice {
  case put, delete

  var type: Event.EventType { self == .put ? .put : .delete }
}

extension WatchResponse {
  /// The response without the events of the other kind; nil if it had only those.
  func keeping(_ kind: EventKind?) -> WatchResponse? {
    guard let kind, !events.isEmpty else { return self }
    var kept = self
    kept.events.removeAll { $0.type != kind.type }
    return kept.events.isEmpty ? nil : kept
  }
}

enum WatchFlags {
  static let only = Flag.choice("only", of: EventKind.self, "ignore the other kind of event")
  static let interactive = Flag.bool("interactive", short: "i", "read watch requests from standard input")
  static let previous = Flag.bool("prev-kv", "also print the previous value of each changed key")
  static let progress = Flag.bool(
    "progress-notify", "ask the server to report its current revision periodically while no keys change")
  static let settle = Flag.duration(
    "settle", "run the program at startup, and again after changes once no key has changed for this long")

  static let all = Flag.list(
    interactive, Scope.prefix, Revision.start, only, previous, progress, settle, WholeValues.flag)
}

extension Arguments {
  func rejectSettleFlagInInteractiveMode() throws(ShellError) {
    guard let word = word(of: WatchFlags.settle) else { return }
    throw .badArguments("--settle and --interactive cannot be combined", at: word)
  }
}
