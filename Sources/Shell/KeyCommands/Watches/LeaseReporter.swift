import EtcdAPI
import ShellCore
import ShellLanguage
import ShellOutput
import Synchronization

/// Tells whether the lease of a deleted key has ended. That takes a request, so the answer gets a line of its own, and
/// no event waits for it.
///
///     [1] 15:24:07 DELETE /services/web@12  had lease 694d7a3f0b1c2d04  last value = 10.0.0.7
///     [1] lease 694d7a3f0b1c2d04 has ended by now (expired or revoked)
final class LeaseReporter: Sendable {
  private typealias Question = (lease: Int64, revision: Int64)

  /// More questions than this can pile up only while the cluster is slow. The oldest are dropped.
  private static let queueLimit = 50

  /// The leases that were asked about for the latest revision.
  private let asked = Mutex<(revision: Int64, leases: Set<Int64>)>((0, []))
  private let questions: AsyncStream<Question>.Continuation
  private let task: Task<Void, Never>

  init(_ invocation: Invocation) {
    let queue = AsyncStream.makeStream(of: Question.self, bufferingPolicy: .bufferingNewest(Self.queueLimit))
    questions = queue.continuation
    task = Task { for await question in queue.stream { await Self.answer(question, invocation) } }
  }

  deinit { task.cancel() }

  /// Looks up the lease of a deleted key. Returns false if there is none, or if this revision has already asked.
  func ask(about event: Event) -> Bool {
    let question = (lease: event.prevKv.lease, revision: event.kv.modRevision)
    guard event.type == .delete, question.lease != 0 else { return false }
    let isNew = asked.withLock { asked in
      if asked.revision != question.revision { asked = (question.revision, []) }
      return asked.leases.insert(question.lease).inserted
    }
    if isNew { questions.yield(question) }
    return isNew
  }

  /// Says nothing if the request fails, as on kine, or if the lease is in its last second.
  private static func answer(_ question: Question, _ invocation: Invocation) async {
    guard let response = try? await invocation.etcd.leaseTimeToLive(.with { $0.id = question.lease }),
      !Task.isCancelled
    else { return }
    let hasEnded = response.grantedTtl == 0 && response.ttl < 0
    // A member that is behind the deletion may not know yet that the lease has ended.
    guard hasEnded || (response.ttl > 0 && response.header.revision >= question.revision) else { return }
    let state = hasEnded ? "has ended by now (expired or revoked)" : "is still alive"
    invocation.writeLine("\(invocation.jobLabel)lease \(leaseText(question.lease)) \(state)", style: TerminalStyle.dim)
    invocation.console.flush()
  }
}
