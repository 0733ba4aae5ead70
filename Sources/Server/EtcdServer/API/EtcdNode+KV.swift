import EtcdAPI
import EtcdState

extension EtcdNode {
  public func range(_ request: RangeRequest, by caller: Caller, then: @escaping Completion<RangeResponse>) {
    range(request, by: caller, countsRest: true, then: then)
  }

  /// - Parameter countsRest: whether the caller needs the total count to include the keys beyond the request's limit.
  public func range(
    _ request: RangeRequest, by caller: Caller, countsRest: Bool, then: @escaping Completion<RangeResponse>
  ) {
    find(request, by: caller, countsRest: countsRest) { [self] result in
      // One key is no larger than the request that stored it, so it can always be read.
      guard case .success(let found) = result, found.keyCount > 1 else { return then(result.map { $0.response }) }
      respond(then, using: Self.copiesOfResponse * found.memoryByteCount) { found.response }
    }
  }

  /// Reads a range like ``range(_:by:then:)``, but encodes the response straight from the store.
  public func encodedRange(_ request: RangeRequest, by caller: Caller, then: @escaping Completion<[UInt8]>) {
    find(request, by: caller, countsRest: true) { [self] result in
      guard case .success(let found) = result, found.keyCount > 1 else {
        return then(result.map { $0.encodedResponse })
      }
      respond(then, using: found.encodedByteCount) { found.encodedResponse }
    }
  }

  private func find(_ request: RangeRequest, by caller: Caller, countsRest: Bool, then: @escaping Completion<FoundKeys>)
  {
    do throws(EtcdError) { try request.validate() } catch { return then(.failure(error)) }
    metrics.countRange()
    let measureAndComplete: Completion<FoundKeys> = { [self, begun = now] result in
      let took = now - begun
      let count = try? result.get().keyCount
      if case .failure = result { metrics.failedRangeTime.observe(took) } else { metrics.rangeTime.observe(took) }
      metrics.count(request: "Range", result, took: took)
      if took > configuration.warningApplyDuration {
        stateMachine.reportSlow(
          request, took: took, prefix: "read-only range ", response: count.map { "range_response_count:\($0)" } ?? "")
      }
      then(result)
    }
    whenCurrent(allowsStale: request.serializable, or: measureAndComplete) { [self] in
      if request.isCheap {
        answer(measureAndComplete) { () throws(EtcdError) in try stateMachine.find(request, by: caller) }
      } else {
        answerInBackground(measureAndComplete) { state throws(EtcdError) in
          try state.find(request, by: caller, countsRest: countsRest)
        }
      }
    }
  }

  public func put(_ request: PutRequest, by caller: Caller, then: @escaping Completion<PutResponse>) {
    do throws(EtcdError) { try check(request) } catch { return then(.failure(error)) }
    propose(.put(request), by: caller, then: then) { if case .put(let response) = $0 { response } else { nil } }
  }

  /// Applies a put synchronously. This is the fast path for scripts that fill an in-memory node.
  package func putInMemory(_ request: PutRequest) throws(EtcdError) -> PutResponse {
    try check(request)
    guard case .put(var response) = try admitAndApplyInMemory(.put(request), by: .root).get() else {
      preconditionFailure("a put answers a put")
    }
    fill(&response.header)
    return response
  }

  private func check(_ request: PutRequest) throws(EtcdError) {
    try request.validate()
    try checkSize(request.key.count + request.value.count)
  }

  public func deleteRange(
    _ request: DeleteRangeRequest, by caller: Caller, then: @escaping Completion<DeleteRangeResponse>
  ) {
    do throws(EtcdError) { try request.validate() } catch { return then(.failure(error)) }
    reserveReply(to: .deleteRange(request), by: caller, then: then) { [self] demand, then in
      propose(.deleteRange(request), by: caller, demand: demand, then: then) {
        if case .deleteRange(let response) = $0 { response } else { nil }
      }
    }
  }

  public func txn(_ request: TxnRequest, by caller: Caller, then: @escaping Completion<TxnResponse>) {
    do throws(EtcdError) {
      try request.validate(maxOperations: maxTxnOps)
      try checkSize(request.contentByteCount)
    } catch {
      return then(.failure(error))
    }
    if request.isReadOnly {
      let measureAndComplete: Completion<TxnResponse> = { [self, begun = now] result in
        let took = now - begun
        metrics.count(request: "ReadonlyTxn", result, took: took)
        if took > configuration.warningApplyDuration {
          stateMachine.reportSlow(request, took: took, prefix: "read-only txn ")
        }
        then(result)
      }
      whenCurrent(allowsStale: request.isSerializable, or: measureAndComplete) { [self] in
        reserveReply(to: .txn(request), by: caller, then: measureAndComplete) { [self] _, then in
          answerInBackground(then) { [metrics] state throws(EtcdError) in
            let response = try state.readOnlyTxn(request, by: caller)
            metrics.count(request, response)
            return response
          }
        }
      }
    } else {
      reserveReply(to: .txn(request), by: caller, then: then) { [self] demand, then in
        propose(.txn(request), by: caller, demand: demand, then: then) {
          if case .txn(let response) = $0 { response } else { nil }
        }
      }
    }
  }

  /// Compacts the history. With `physical`, the response comes after the compacted revisions have been removed.
  public func compact(_ request: CompactionRequest, by caller: Caller, then: @escaping Completion<CompactionResponse>) {
    do throws(EtcdError) { try stateMachine.admit(.compaction(request), by: caller) } catch {
      return then(.failure(error))
    }
    propose(.compaction(request), by: caller) { [self] result in
      let answer: @Sendable () -> Void = { [self] in
        then(
          result.map {
            guard case .compaction(var response) = $0 else { preconditionFailure("a compaction answers a compaction") }
            fill(&response.header)
            return response
          })
      }
      guard request.physical, case .success = result else { return answer() }
      stateMachine.whenSwept(answer)
    }
  }

  /// Refuses a request early if its keys and values alone exceed etcd's limit. The exact check is in
  /// ``Replicator/submit(_:after:)``, on the encoded log entry, which is about 30 bytes larger.
  private func checkSize(_ byteCount: Int) throws(EtcdError) {
    if byteCount > maxRequestBytes { throw .requestTooLarge(byteCount: byteCount, limit: maxRequestBytes) }
  }
}

extension RangeRequest {
  /// Whether answering takes microseconds, however large the store is. That holds for a single key, and for a count or
  /// up to 100 keys of a range that is read at the current revision, unsorted and unfiltered.
  fileprivate var isCheap: Bool {
    if rangeEnd.isEmpty { return true }
    let isFiltered =
      minModRevision != 0 || maxModRevision != 0 || minCreateRevision != 0 || maxCreateRevision != 0
    return revision == 0 && sortOrder == .none && sortTarget == .key && !isFiltered
      && (countOnly || (1...100).contains(limit))
  }
}

extension TxnRequest {
  /// Whether every operation is a serializable range, so that the transaction may read a stale state.
  fileprivate var isSerializable: Bool { (success + failure).allSatisfy(\.requestRange.serializable) }

  /// The bytes of keys and values.
  fileprivate var contentByteCount: Int {
    var total = compare.reduce(0) { $0 + $1.key.count + $1.value.count }
    for operation in success + failure {
      switch operation.request {
      case .requestPut(let put): total += put.key.count + put.value.count
      case .requestDeleteRange(let deleteRange): total += deleteRange.key.count + deleteRange.rangeEnd.count
      case .requestRange(let range): total += range.key.count + range.rangeEnd.count
      case .requestTxn(let nested): total += nested.contentByteCount
      case nil: break
      }
    }
    return total
  }
}

extension EtcdError {
  static func requestTooLarge(byteCount: Int, limit: Int) -> EtcdError {
    .requestTooLarge.explained(
      cause: "the request is \(byteCount) bytes; the limit is \(limit)",
      remedy: "split the request, or store large values elsewhere and keep only their location in etcd")
  }
}
