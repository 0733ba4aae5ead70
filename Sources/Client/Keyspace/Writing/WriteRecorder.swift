import Essentials
import EtcdAPI
import SwiftProtobuf
import Synchronization

/// The writes of one command, as the session's ``Journal`` keeps them for `undo`. The values that they replaced are in
/// etcd's history, from which the journal may have copied them into `previousValues`.
package struct RecordedWrite: Sendable {
  /// The writes of one revision.
  package struct Commit: Sendable {
    package var revision: Int64
    private(set) var puts = KeyList()
    /// The hash of the first value put. It detects that a wipe or a restore has reused the revision for another write.
    private(set) var firstValueHash: Int?
    var deletions = KeyList()
    var deletedRanges: [KeyRange] = []
    /// The values that this commit replaced; nil unless the response contained all of them.
    package internal(set) var replaced: [KeyValue]?

    mutating func add(_ request: PutRequest) {
      if puts.count == 0, !request.ignoreValue { firstValueHash = HashedKey(request.value).hashValue }
      puts.append(request.key)
    }
  }

  /// Keys in one buffer, because a command may write millions.
  struct KeyList: Sendable {
    /// Each key is stored as a `UInt32` length followed by its bytes.
    private var bytes: [UInt8] = []
    private(set) var count = 0

    var all: [Data] { prefix(count) }
    var first: Data? { prefix(1).first }

    private func prefix(_ limit: Int) -> [Data] {
      bytes.withUnsafeBytes { bytes in
        var end = 0
        return (0..<min(count, limit)).map { _ in
          let start = end + MemoryLayout<UInt32>.size
          end = start + Int(bytes.loadUnaligned(fromByteOffset: end, as: UInt32.self))
          return Data(bytes[start..<end])
        }
      }
    }

    mutating func append(_ key: Data) {
      if count == 0 { bytes.reserveCapacity(MemoryLayout<UInt32>.size + key.count) }
      withUnsafeBytes(of: UInt32(key.count)) { bytes += $0 }
      key.withUnsafeBytes { bytes += $0 }
      count += 1
    }
  }

  /// The reason why reverting the commits would not undo the whole command.
  package enum Obstacle: Sendable { case irreversible, unknownOutcome, forgotten }

  /// The number of commits whose keys are read at once.
  static let concurrentReads = 8

  /// The name of the command, as shown in messages.
  package var title: String
  /// The typed line without its secrets; nil in a script.
  package var text: String?
  /// The number of the typed line that ran the command; nil in a script.
  package var line: Int?
  /// True if these are the writes of several commands, of which one may put a key that another has deleted.
  package var isJoined = false
  package var commits: [Commit] = []
  package var obstacle: Obstacle?
  /// True if the user has stopped the command while a write was in progress.
  package var isInterrupted = false
  /// False for a command such as `defrag` or `user add`.
  package var mayHaveChangedKeys = true
  /// The position among all writes that were added to the journal.
  var serial = 0
  /// The serial number of the first write of the finished loop that this one belongs to, or else its own.
  var group = 0
  /// The journal's copies of the previous values, by the revision of the commit.
  var previousValues: [Int64: KeyMap<KeyValue>] = [:]

  /// True if a compaction would make it impossible to undo this write.
  package var needsHistory: Bool { commits.contains { previousValues[$0.revision] == nil } }
}

/// Passes calls on, and remembers what they write, for `undo`.
package final class WriteRecorder: EtcdWrapper {
  package let base: any Etcd
  private let isReversible: Bool
  private let keepsValues: Bool
  private let recorded: Mutex<RecordedWrite>

  /// - Parameters:
  ///   - isReversible: true if restoring the keys undoes the command.
  ///   - keepsValues: whether to keep previous values from responses, so that the journal needn't read them again.
  package init(_ base: any Etcd, title: String, isReversible: Bool, keepsValues: Bool = false) {
    self.keepsValues = keepsValues
    self.base = base
    self.isReversible = isReversible
    recorded = Mutex(RecordedWrite(title: title, mayHaveChangedKeys: isReversible))
  }

  /// The writes recorded so far; nil if it is certain that nothing was written.
  package var write: RecordedWrite? { recorded.withLock { $0.commits.isEmpty && $0.obstacle == nil ? nil : $0 } }

  package var isInterrupted: Bool { recorded.withLock { $0.isInterrupted } }

  package func put(_ request: PutRequest) async throws(EtcdError) -> PutResponse {
    let response: PutResponse
    do throws(EtcdError) { response = try await base.put(request) } catch { throw recordFailure(error, for: request) }
    recordCommit(at: response.header.revision) { $0.add(request, response) }
    return response
  }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard rpc.mayWrite(request) else { return try await base.call(rpc, request, at: endpoint) }
    let response: Response
    do throws(EtcdError) { response = try await base.call(rpc, request, at: endpoint) } catch {
      throw recordFailure(error, for: request)
    }
    switch (request, response) {
    case (let request as PutRequest, let response as PutResponse):
      recordCommit(at: response.header.revision) { $0.add(request, response) }
    case (let request as DeleteRangeRequest, let response as DeleteRangeResponse):
      recordCommit(at: response.header.revision) { $0.add(request, response) }
    case (let request as TxnRequest, let response as TxnResponse):
      recordCommit(at: response.header.revision) { $0.add(request, response) }
    case (is LeaseRevokeRequest, _) where !isReversible: recordObstacle(.irreversible, mayHaveChangedKeys: true)
    default: if !isReversible { recordObstacle(.irreversible, mayHaveChangedKeys: false) }
    }
    return response
  }

  /// Records that the request's outcome is unknown, unless the server has refused it. Returns `error` unchanged.
  private func recordFailure(_ error: EtcdError, for request: some Message) -> EtcdError {
    if !error.isRefusal {
      let changesKeys =
        request is PutRequest || request is DeleteRangeRequest || request is TxnRequest || request is LeaseRevokeRequest
      recordObstacle(.unknownOutcome, mayHaveChangedKeys: changesKeys)
    }
    if error.code == .cancelled { recorded.withLock { $0.isInterrupted = true } }
    return error
  }

  private func recordObstacle(_ obstacle: RecordedWrite.Obstacle, mayHaveChangedKeys: Bool) {
    recorded.withLock { write in
      write.obstacle = obstacle
      if mayHaveChangedKeys { write.mayHaveChangedKeys = true }
    }
  }

  private func recordCommit(at revision: Int64, _ fill: (inout RecordedWrite.Commit) -> Void) {
    var commit = RecordedWrite.Commit(revision: revision)
    fill(&commit)
    let count = commit.puts.count + commit.deletions.count + commit.deletedRanges.count
    let hasKeys = count > 0
    if count > 1 || !keepsValues { commit.replaced = nil }  // `replaced` covers only a single put.
    guard isReversible else { return recordObstacle(.irreversible, mayHaveChangedKeys: hasKeys) }
    guard hasKeys else { return }
    recorded.withLock { [commit] in $0.commits.append(commit) }
  }
}

extension RecordedWrite.Commit {
  fileprivate mutating func add(_ request: PutRequest, _ response: PutResponse) {
    add(request)
    if request.prevKv { replaced = response.hasPrevKv ? [response.prevKv] : [] }
  }

  fileprivate mutating func add(_ request: DeleteRangeRequest, _ response: DeleteRangeResponse) {
    if response.deleted == 0 { return }
    let range = request.range
    if range.isSingleKey { deletions.append(range.key) } else { deletedRanges.append(range) }
  }

  /// Adds the writes of the branch that ran.
  fileprivate mutating func add(_ request: TxnRequest, _ response: TxnResponse) {
    for (operation, result) in zip(response.succeeded ? request.success : request.failure, response.responses) {
      switch operation.request {
      case .requestPut(let put): add(put, result.responsePut)
      case .requestDeleteRange(let deletion): add(deletion, result.responseDeleteRange)
      case .requestTxn(let nested): add(nested, result.responseTxn)
      default: break
      }
    }
  }
}
