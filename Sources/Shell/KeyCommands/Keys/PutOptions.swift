import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of a `put`, on its own or in a transaction.
struct PutOptions: CommandOptions {
  enum Condition { case always, ifAbsent, ifRevision(Int64) }
  enum Lease: Equatable { case none, existing(id: Int64), new(timeToLive: Duration) }

  private(set) var condition = Condition.always
  private(set) var lease = Lease.none
  private(set) var ignoresValue = false
  private(set) var ignoresLease = false
  private(set) var printsPrevious = false

  init(_ arguments: borrowing some Arguments) throws {
    // Fast path: a script may have millions of puts, and few of them have flags.
    if arguments.flags.isEmpty { return }
    ignoresValue = arguments[PutFlags.ignoresValue]
    ignoresLease = arguments[PutFlags.ignoresLease]
    printsPrevious = arguments[PutFlags.previous]
    if ignoresValue, arguments.words.count > 1 {
      throw ShellError.badArguments(
        "put command needs only 1 argument when 'ignore-value' is set", at: arguments.words[1])
    }
    switch (arguments[PutFlags.lease], try arguments.timeToLive()) {
    case (0, nil): lease = .none
    case (let id, nil): lease = .existing(id: id)
    case (0, let timeToLive?): lease = .new(timeToLive: timeToLive)
    default: throw arguments.conflict(of: PutFlags.lease, with: PutFlags.timeToLive)
    }
    if ignoresLease, timeToLive != nil {
      throw arguments.conflict(of: PutFlags.timeToLive, with: PutFlags.ignoresLease)
    }
    switch (arguments[PutFlags.ifAbsent], arguments.given(PutFlags.ifRevision)) {
    case (false, nil): condition = .always
    case (true, nil): condition = .ifAbsent
    case (false, let revision?): condition = .ifRevision(revision)
    default: throw arguments.conflict(of: PutFlags.ifAbsent, with: PutFlags.ifRevision)
    }
  }

  var timeToLive: Duration? { if case .new(let timeToLive) = lease { timeToLive } else { nil } }

  var writeCondition: WriteCondition? {
    switch condition {
    case .always: nil
    // etcd gives a missing key the revision 0.
    case .ifAbsent: .modified(0)
    case .ifRevision(let revision): .modified(revision)
    }
  }

  /// The request for the line's key, with the value from its second word or from standard input.
  func request(for invocation: Invocation) async throws -> PutRequest {
    var request = requestWithoutValue(for: invocation)
    if invocation.words.count > 1 {
      request.value = invocation.words[1].data
      let origin = invocation.words[1].origin  // A word that a variable has filled is never bare.
      if origin == .variable { try invocation.refuseRecord(request.value, of: request.key) }
      if origin != .bare { invocation.traceWrite(of: invocation.words[1], to: request.key) }
    } else if !ignoresValue {
      request.value = try await invocation.valueFromInput()
      try invocation.refuseRecord(request.value, of: request.key)
    }
    return request
  }

  func requestWithoutValue(for invocation: Invocation) -> PutRequest {
    var request = PutRequest()
    request.key = invocation.words[0].data
    request.ignoreValue = ignoresValue
    request.ignoreLease = ignoresLease
    request.prevKv = printsPrevious
    if case .existing(let id) = lease { request.lease = id }
    return request
  }
}

enum PutFlags {
  static let lease = Flag.lease(
    "lease", "attach the key to the lease with this hexadecimal ID, so that it is deleted when the lease expires")
  static let previous = Flag.bool("prev-kv", "print the key's previous value")
  static let ignoresValue = Flag.bool("ignore-value", "keep the key's current value")
  static let ignoresLease = Flag.bool("ignore-lease", "keep the key's current lease")
  static let timeToLive = Flag.duration("ttl", "make the key expire after this time, by attaching it to a new lease")
    .adding(.changesLeases)
  static let ifAbsent = Flag.bool("if-absent", "write only if the key does not exist")
  static let ifRevision = Flag.integer("if-rev", "write only if the key was last modified at this revision")

  static let all = Flag.list(lease, previous, ignoresValue, ignoresLease) + notInTransactions
  static let notInTransactions = Flag.list(timeToLive, ifAbsent, ifRevision)
}

extension Arguments {
  /// The value of `--ttl`, which `set`, `mk` and `update` have too.
  func timeToLive() throws(ShellError) -> Duration? {
    guard let timeToLive = given(PutFlags.timeToLive) else { return nil }
    guard timeToLive.wholeSeconds > 0 else {
      throw .badArguments("--ttl must be at least a second", at: word(of: PutFlags.timeToLive))
    }
    return timeToLive
  }
}

extension Invocation {
  fileprivate func valueFromInput() async throws -> Data {
    func missingValue(cause: String? = nil, remedy: String) -> ShellError {
      .badArguments("put needs a key and a value", cause: cause, remedy: remedy, at: words[0])
        .copyingEtcdctl(command.arityMessage)
    }
    guard let input = try await session.input.remainingBytes() else {
      throw missingValue(remedy: "use the form `put KEY VALUE`")
    }
    // Empty input usually comes from a program that failed, so it must not erase the value.
    guard !input.isEmpty else {
      throw missingValue(
        cause: "standard input is empty",
        remedy: "to store an empty value, use `put KEY ''`; quote a value that begins with #")
    }
    return Data(input)
  }
}
