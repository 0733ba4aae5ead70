import BoltFile
import Essentials
import EtcdAPI

/// The voters and learners, which etcd keeps as JSON in the `meta` bucket of the backend file.
package struct BackendConfState: Codable {
  var voters: [UInt64]
  var learners: [UInt64]?
  var autoLeave: Bool?

  enum CodingKeys: String, CodingKey {
    case voters, learners
    case autoLeave = "auto_leave"
  }

  package init(_ confState: RaftConfState) {
    voters = confState.voters
    learners = confState.learners.isEmpty ? nil : confState.learners
    autoLeave = confState.autoLeave
  }

  package var raftConfState: RaftConfState {
    .with {
      $0.voters = voters
      $0.learners = learners ?? []
    }
  }

  /// Reads the `confState` key. Returns nil if the file doesn't have it, as with etcd 3.4.
  package init?(in reader: BoltReader) {
    var stored = Data()
    try? reader.forEach(in: Checkpoint.Bucket.meta.rawValue) { key, value in
      if key.elementsEqual(Checkpoint.MetaKey.confState.utf8) { stored = Data(value) }
    }
    guard let found = try? JSONDecoder().decode(Self.self, from: stored) else { return nil }
    self = found
  }
}

/// Encodes a value as JSON. Equal values have equal bytes.
package func json(_ value: some Encodable) -> [UInt8] {
  let encoder = JSONEncoder()
  encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
  guard let data = try? encoder.encode(value) else { preconditionFailure("\(value) has no JSON") }
  return Array(data)
}
