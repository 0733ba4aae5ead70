import Essentials
import EtcdAPI

/// Selects the keys that match a pattern and no exclusion. It runs on the client, as etcd can only select by range.
///
/// A pattern that matches a directory selects all keys in it.
package struct KeyFilter: Sendable {
  /// Empty to select the whole range. The first that matches decides ``match(in:)``.
  package var patterns: [KeyPattern]
  package var exclusions: [KeyPattern] = []
  /// Called with each key that would have been selected without the exclusions.
  package var didExclude: (@Sendable (Data) -> Void)?

  package init(patterns: [KeyPattern] = []) { self.patterns = patterns }

  package var isEmpty: Bool { patterns.isEmpty && exclusions.isEmpty }

  /// The key, or its directory, that a pattern matches.
  package func match(in key: Data) -> Data? { patterns.lazy.compactMap { $0.match(in: key) }.first }

  package func contains(_ key: Data) -> Bool {
    guard patterns.isEmpty || match(in: key) != nil else { return false }
    if exclusions.allSatisfy({ $0.match(in: key) == nil }) { return true }
    didExclude?(key)
    return false
  }

  package func keys(in page: [KeyValue]) -> [KeyValue] { isEmpty ? page : page.filter { contains($0.key) } }

  /// Returns a stream that delivers only the events of selected keys.
  package func applied(to stream: WatchStream) -> WatchStream {
    if isEmpty { return stream }
    return stream.replacingResponses { () async throws(EtcdError) in
      while var response = try await stream.responses.next() {
        // Progress notifications pass through. A response that the filter empties would look like one, so drop it.
        if response.events.isEmpty { return response }
        response.events.removeAll { !contains($0.kv.key) }
        if !response.events.isEmpty { return response }
      }
      return nil
    }
  }
}
