import Essentials
import EtcdAPI

/// A condition that a key must meet to be written.
package enum WriteCondition {
  /// The key was last modified at this revision. Revision 0 means that the key must not exist.
  case modified(Int64)
  case exists
  case value(Data)

  package func compare(_ key: Data) -> Compare {
    .with { compare in
      compare.key = key
      switch self {
      case .modified(let revision):
        compare.target = .mod
        compare.modRevision = revision
      case .exists:
        compare.target = .version
        compare.result = .greater
        compare.version = 0
      case .value(let value):
        compare.target = .value
        compare.value = value
      }
    }
  }
}

/// The result of a conditional write. In a refusal, `current` is the key as it is now, or nil if it doesn't exist.
package enum WriteOutcome<Response> {
  case done(Response)
  case refused(current: KeyValue?, revision: Int64)
}

extension Etcd {
  /// Puts a key in one transaction with its condition, if there is one.
  package func put(
    _ request: PutRequest, when condition: WriteCondition?
  ) async throws(EtcdError) -> WriteOutcome<PutResponse> {
    guard let condition else { return .done(try await put(request)) }
    let response = try await txn(
      .with {
        $0.compare = [condition.compare(request.key)]
        $0.success = [.with { $0.requestPut = request }]
        $0.failure = [.with { $0.requestRange = .with { $0.key = request.key } }]
      })
    guard response.succeeded else {
      return .refused(current: response.responses[0].responseRange.kvs.first, revision: response.header.revision)
    }
    var put = response.responses[0].responsePut
    put.header = response.header
    return .done(put)
  }

  package func delete(_ key: Data, when condition: WriteCondition) async throws -> WriteOutcome<DeleteRangeResponse> {
    let response = try await txn(
      .with {
        $0.compare = [condition.compare(key)]
        $0.success = [
          .with {
            $0.requestDeleteRange = .with {
              $0.key = key
              $0.prevKv = true
            }
          }
        ]
        $0.failure = [.with { $0.requestRange = .with { $0.key = key } }]
      })
    guard response.succeeded else {
      return .refused(current: response.responses[0].responseRange.kvs.first, revision: response.header.revision)
    }
    var deleted = response.responses[0].responseDeleteRange
    deleted.header = response.header
    return .done(deleted)
  }
}
