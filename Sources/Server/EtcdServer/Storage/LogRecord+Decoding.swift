import EtcdAPI
import WAL

/// Strict decoders, which return nil if the payload has unknown fields. This detects a record whose kind is corrupt,
/// which the WAL's checksum doesn't cover.
extension LogRecord {
  package var decodedMetadata: LogMetadata? {
    guard let metadata = try? LogMetadata(serializedBytes: Array(payload)), metadata.unknownFields.data.isEmpty
    else { return nil }
    return metadata
  }

  package var decodedEntry: RaftEntry? {
    guard let entry = try? RaftEntry(serializedBytes: Array(payload)), entry.unknownFields.data.isEmpty,
      entry.index > 0, entry.term > 0
    else { return nil }
    return entry
  }

  package var decodedHardState: RaftHardState? {
    guard let state = try? RaftHardState(serializedBytes: Array(payload)), state.unknownFields.data.isEmpty
    else { return nil }
    return state
  }
}
