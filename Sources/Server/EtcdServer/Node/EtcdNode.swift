import DiskIO
import EtcdAPI
import EtcdState
import Logging
import MVCC
import Synchronization

/// An etcd node: the member of a cluster, or a single-node cluster.
///
///     EtcdNode       answers clients and other members, and looks after its cluster
///       Replicator   makes commands durable and has the cluster agree on them; absent from an in-memory node
///         StateMachine   applies them, and answers reads
///
/// Each layer calls only the layers below it. The replicator reports back through ``Replicator/Notice``.
///
/// Each RPC has a function that takes the request, the caller and a completion. The completion is called once: on the
/// calling thread before the function returns, or later on another. As in etcd, a request is carried out even if its
/// caller no longer waits for the response.
public final class EtcdNode: Sendable {
  /// Receives the response to a request, once, on any thread. It must not block.
  public typealias Completion<Response> = @Sendable (Result<Response, EtcdError>) -> Void

  let stateMachine: StateMachine
  /// Nil for an in-memory node, which has no log.
  let replicator: Replicator?
  let runtime: any NodeRuntime
  let disk: any Disk
  private let lockedLinks = Mutex<(any PeerLinks)?>(nil)
  let duties = Mutex(Duties())
  public let clusterID: UInt64
  public let memberID: UInt64
  let configuration: NodeConfiguration
  let logger: Logger
  private let requestIDs: Atomic<UInt64>
  /// The number of an in-memory node's writes that are queued on ``NodeLane/commit``.
  private let queuedWrites = Atomic(0)
  /// A copy of the Raft term, so that response headers can be filled without taking the replicator's lock.
  let term: Atomic<UInt64>
  let ended: @Sendable (EtcdError) -> Void  // Called when the node stops by itself.
  public let metrics: NodeMetrics
  /// The path of the copy made before a torn write was cut off the WAL at startup; nil if the WAL was intact.
  public let brokenLogCopy: String?

  init(
    _ stateMachine: StateMachine, replicator: Replicator?, identity: LogMetadata, environment: NodeEnvironment,
    brokenLogCopy: String? = nil
  ) {
    self.brokenLogCopy = brokenLogCopy
    self.stateMachine = stateMachine
    self.replicator = replicator
    configuration = stateMachine.configuration
    metrics = stateMachine.metrics
    logger = stateMachine.logger
    clusterID = identity.clusterID
    memberID = identity.nodeID
    runtime = environment.runtime
    disk = environment.disk
    ended = environment.ended
    term = Atomic(stateMachine.position.term)
    // Request IDs as in etcd (pkg/idutil): 2 bytes of the member ID, 5 bytes that differ at each start, and a counter.
    requestIDs = Atomic(identity.nodeID << 48 | (environment.seed & 0xff_ffff_ffff) << 8)
    registerMetrics()
  }

  public var name: String { configuration.name }
  var now: Duration { runtime.now }
  var maxRequestBytes: Int { configuration.maxRequestBytes }
  /// etcd's `--max-txn-ops`.
  public var maxTxnOps: Int { configuration.maxTxnOps }

  /// The connections to the other members; nil for a node that never has any.
  var links: (any PeerLinks)? {
    get { lockedLinks.withLock { $0 } }
    set { lockedLinks.withLock { $0 = newValue } }
  }

  /// A positive ID that is unique in the cluster.
  func nextID() -> UInt64 {
    requestIDs.wrappingAdd(1, ordering: .relaxed).newValue & 0x7fff_ffff_ffff_ffff
  }

  // MARK: Writing

  /// Makes a command durable, has the cluster agree on it, applies it, and returns its result. An in-memory node only
  /// applies the command.
  ///
  /// - Parameter term: when given, the command may be proposed only while this member leads in that term.
  func propose(
    _ command: LogCommand, by caller: Caller, leadingIn term: UInt64? = nil, demand: ReplyDemand = .small,
    then: @escaping Completion<ApplyResult>
  ) {
    let then: Completion<ApplyResult> = { [metrics, runtime, operation = command.operation, begun = now] result in
      metrics.count(request: operation, result, took: runtime.now - begun)
      then(result)
    }
    guard let replicator else { return proposeInMemory(command, by: caller, demand: demand, then: then) }
    if let directoryLoss {
      // Refuse writes while the data directory is gone. Allow logins, which a client may need to save a snapshot.
      guard case .authenticate = command else { return then(.failure(directoryLoss)) }
    }
    replicator.submit(
      Proposal(id: nextID(), command: command, caller: caller, term: term, demand: demand, completion: then))
  }

  /// Applies a quick write at once. Queues a slow write, and any write behind it, so that no event loop is blocked.
  private func proposeInMemory(
    _ command: LogCommand, by caller: Caller, demand: ReplyDemand, then: @escaping Completion<ApplyResult>
  ) {
    if queuedWrites.load(ordering: .relaxed) == 0, !stateMachine.takesLong(CollectionOfOne(command)) {
      return then(admitAndApplyInMemory(command, by: caller, demand: demand))
    }
    queuedWrites.add(1, ordering: .relaxed)
    runtime.run(on: .commit) { [self] in
      let result = admitAndApplyInMemory(command, by: caller, demand: demand)
      queuedWrites.subtract(1, ordering: .relaxed)
      then(result)
    }
  }

  /// Checks a command against the quota, and applies it on the calling thread.
  func admitAndApplyInMemory(_ command: LogCommand, by caller: Caller, demand: ReplyDemand = .small) -> Result<
    ApplyResult, EtcdError
  > {
    switch stateMachine.decide(command, by: caller) {
    case .admit: applyInMemory([AppliedEntry(command: command, caller: caller, demand: demand)])[0]
    case .refuse(let error): .failure(stateMachine.reporting(error))
    case .raiseAlarm:  // The command exceeds the quota: apply the NOSPACE alarm instead, and fail the command.
      applyInMemory([AppliedEntry(command: stateMachine.quotaAlarm(), caller: .root)])[0]
        .flatMap { _ in .failure(.noSpace(stateMachine.quota)) }
    }
  }

  /// Applies commands on a node that has no log.
  func applyInMemory(_ entries: ArraySlice<AppliedEntry>) -> [Result<ApplyResult, EtcdError>] {
    let (results, leaseExpiry) = stateMachine.apply(entries)
    if let leaseExpiry { scheduleExpiry(at: leaseExpiry) }
    return results
  }

  /// Proposes a command, and completes the header of the response.
  /// - Parameter response: takes the response out of the result; nil if the result is of another kind.
  func propose<Response: ResponseWithHeader>(
    _ command: LogCommand, by caller: Caller, demand: ReplyDemand = .small, then: @escaping Completion<Response>,
    response: @escaping @Sendable (ApplyResult) -> Response?
  ) {
    propose(command, by: caller, demand: demand) { [self] result in
      then(
        result.map {
          guard var response = response($0) else {
            preconditionFailure("the command has a result of another kind: \($0)")
          }
          fill(&response.header)
          return response
        })
    }
  }

  // MARK: Reading

  /// Answers on the calling thread. Use it only for work that takes a few microseconds.
  func answer<Response: ResponseWithHeader>(_ then: Completion<Response>, _ body: () throws(EtcdError) -> Response) {
    do throws(EtcdError) {
      var response = try body()
      fill(&response.header)
      then(.success(response))
    } catch {
      then(.failure(error))
    }
  }

  /// Answers from a snapshot of the state on another thread, for reads that may take long. Writes continue meanwhile.
  func answerInBackground<Response: ResponseWithHeader>(
    _ then: @escaping Completion<Response>,
    _ body: @escaping @Sendable (ClusterState) throws(EtcdError) -> Response
  ) {
    do throws(EtcdError) {
      let state = try stateMachine.snapshot()
      metrics.openReads.add(1)
      runtime.run(on: .reads) { [self] in
        let result = Result { () throws(EtcdError) in
          var response = try body(state)
          if response.header.revision == 0 { response.header.revision = state.store.revision }
          fill(&response.header)
          return response
        }
        metrics.openReads.add(-1)
        then(result)
      }
    } catch {
      then(.failure(error))
    }
  }

  // MARK: Headers

  /// The header of a response from this node.
  /// - Parameter revision: 0 where etcd omits it.
  public func header(revision: Int64) -> ResponseHeader {
    var header = ResponseHeader()
    header.clusterID = clusterID
    header.memberID = memberID
    header.raftTerm = term.load(ordering: .relaxed)
    header.revision = revision
    return header
  }

  /// Completes the header of a response. It gets the current revision unless it has its own.
  func fill(_ header: inout ResponseHeader) {
    header.clusterID = clusterID
    header.memberID = memberID
    header.raftTerm = term.load(ordering: .relaxed)
    if header.revision == 0 { header.revision = stateMachine.revision }
  }

  /// The revision of the last write that was applied.
  public var revision: Int64 { stateMachine.revision }

  /// The bytes of the largest message that a client may send: the largest request, and what gRPC adds.
  public var maxMessageSize: Int { maxRequestBytes + 512 * 1024 }

  // MARK: Closing

  /// Drops all pending requests unanswered. Call it after killing the runtime, or the requests keep the node in memory.
  public func abandon() { replicator?.abandon() }

  /// Stops the node. A leader transfers its leadership first.
  public func close() async {
    await handOver()
    await close(savesCheckpoint: true)
  }

  /// Stops the node without transferring leadership, because its whole cluster is stopping. Rewrites the database file
  /// only if it is missing, so that the shell exits quickly.
  public func closeWithCluster() async { await close(savesCheckpoint: false) }

  private func close(savesCheckpoint: Bool) async {
    stateMachine.close()
    await replicator?.close(savesCheckpoint: savesCheckpoint)
    recordMissingCheckpoint()
  }
}
