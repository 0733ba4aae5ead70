import Essentials
import EtcdAPI
import Keyspace
import SwiftProtobuf
import Synchronization

/// Saves the round trips of a loop that reads at a fixed revision. Once two items have made the same kind of read, it
/// makes that read for the following items too, all at once.
///
///     items   /t/a/          /t/b/          /t/c/          /t/d/
///     reads   /t/a/quota     /t/b/quota     (known)        (known)
///                            /t/c/quota
///                            /t/d/quota
///
/// A revision never changes, so a wrong guess only wastes a read. Use it below an overlay, which then sees only the
/// reads that the loop really makes, and guards its commit with those.
package final class PrefetchingEtcd: EtcdWrapper {
  /// What the reads of a pattern have found.
  private struct Findings {
    var responses: KeyMap<RangeResponse> = [:]
    /// Of the recent responses, as a forecast for the next.
    var largestSize = smallSize
    /// After a refusal or a timeout, more guesses would probably fail too.
    var hasFailed = false

    var guessCount: Int { hasFailed ? 0 : expectedBytes / largestSize }
    /// The client drops a larger response, in case the next values are much larger than the last.
    var bytesPerGuess: Int { 4 * largestSize }
  }

  /// For the guesses that are made at once. On a narrow link, more would not arrive before the timeout.
  private static let expectedBytes = 512 << 10
  private static let smallSize = 4 << 10
  private static let patternsMax = 32

  package let base: any Etcd
  private let findings = Mutex<[ReadPattern: Findings]>([:])

  private init(_ base: any Etcd) { self.base = base }

  /// An embedded node is returned as it is, because it has no round trips to save.
  package static func wrapping(_ etcd: any Etcd) -> any Etcd { etcd.remoteReader == nil ? etcd : PrefetchingEtcd(etcd) }

  package func call<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?
  ) async throws(EtcdError) -> Response {
    guard endpoint == nil, let loop = RunningLoop.current, let read = request as? RangeRequest,
      let pattern = ReadPattern(of: read, for: loop.item.bytes)
    else { return try await base.call(rpc, request, at: endpoint) }
    return try await response(to: read, of: pattern, in: loop) as! Response
  }

  private func response(to read: RangeRequest, of pattern: ReadPattern, in loop: RunningLoop) async throws(EtcdError)
    -> RangeResponse
  {
    let earlier = findings.withLock { $0[pattern] }
    if let known = earlier?.responses[read.key] { return known }
    let reads = [read] + loop.nextItems.prefix(earlier?.guessCount ?? 0).map { pattern.read(for: $0.bytes) }
    let results = await askAll(Array(reads.indices)) { [base] index in
      await outcome { () async throws(EtcdError) in
        if index == 0 { return try await base.range(read) }
        var guess = reads[index]
        // The client limits only the response for a range, so ask for the range that has just this key.
        if guess.rangeEnd.isEmpty { guess.rangeEnd = guess.key + [0] }
        return try await base.range(guess, atMost: earlier?.bytesPerGuess)
      }
    }
    keep(results, of: reads, for: pattern)
    // On a slow link, the guesses may be why the read has failed.
    if case .failure = results[0], reads.count > 1 { return try await base.range(read) }
    return try results[0].get()
  }

  private func keep(_ results: [Result<RangeResponse, EtcdError>], of reads: [RangeRequest], for pattern: ReadPattern) {
    findings.withLock { all in
      // A key that contains its item only by chance makes a pattern that never recurs.
      if all.count >= Self.patternsMax { all = all.filter { $0.value.responses.count > 1 } }
      if all.count >= Self.patternsMax { all = [:] }
      var found = all[pattern] ?? Findings()
      found.responses = [:]
      let limit = found.bytesPerGuess
      // One large value must not end the guessing for good.
      found.largestSize = max(Self.smallSize, found.largestSize / 4)
      for (read, result) in zip(reads, results) {
        switch result {
        case .success(let response):
          let size = response.kvs.reduce(0) { $0 + $1.key.count + $1.value.count }
          found.largestSize = max(found.largestSize, size)
          found.responses[read.key] = response
        case .failure(let error) where error.isTooLarge: found.largestSize = max(found.largestSize, limit)
        case .failure: found.hasFailed = true
        }
      }
      all[pattern] = found
    }
  }
}

/// A read whose key is made from a loop's item, as `/archive$k` is.
private struct ReadPattern: Hashable {
  private enum Part: CaseIterable {
    case whole
    /// As in `cp $k /archive/`.
    case lastName

    func of(_ item: [UInt8]) -> Data {
      let name = item.last == DirectoryPath.separator ? item.dropLast() : item[...]
      return Data(self == .whole ? name : name.split(separator: DirectoryPath.separator).last ?? [])
    }
  }

  private let part: Part
  private let before: Data
  private let after: Data
  private let isPrefix: Bool
  /// The request without its range.
  private var options: RangeRequest

  /// Nil unless the read is at a fixed revision, returns at most one key, and names the item.
  init?(of read: RangeRequest, for item: [UInt8]) {
    isPrefix = !read.rangeEnd.isEmpty
    let isSmall = !isPrefix || (read.range == KeyRange(prefix: read.key) && (read.countOnly || read.limit == 1))
    guard read.revision > 0, isSmall else { return nil }
    let places = Part.allCases.lazy.compactMap { part in read.key.lastRange(of: part.of(item)).map { (part, $0) } }
    guard let (part, place) = places.first, !place.isEmpty else { return nil }
    self.part = part
    before = Data(read.key[..<place.lowerBound])
    after = Data(read.key[place.upperBound...])
    options = read
    options.range = KeyRange(key: Data())
  }

  func read(for item: [UInt8]) -> RangeRequest {
    let key = before + part.of(item) + after
    var read = options
    read.range = isPrefix ? KeyRange(prefix: key) : KeyRange(key: key)
    return read
  }
}
