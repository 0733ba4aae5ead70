/// The reason why a node in this process can no longer store data.
public struct StorageFailure: Sendable, Equatable {
  /// A server reports this message in its status.
  package static let lostDirectory = "the node has lost its data directory"
  package static let remedyForLostDirectory =
    "move the directory back, or save the keys with `snapshot save` before you stop the member"

  public var endpoint: String
  public var error: EtcdError
  /// False if the node accepts writes again as soon as the cause is removed.
  public var needsRestart: Bool
  /// True if the node has been read-only since it started, so that no write can have been lost.
  public var isReadOnlySinceStart = false

  public init(endpoint: String, error: EtcdError, needsRestart: Bool) {
    self.endpoint = endpoint
    self.error = error
    self.needsRestart = needsRestart
  }

  /// The error and its cause, on one line.
  public var text: String {
    error.cause.map { "\(error.message): \($0)" } ?? error.message
  }
}

/// An embedded node or cluster. A server exits when its storage fails, but an embedded node has to report the failure.
public protocol StorageFailureSource: Sendable {
  var storageFailures: [StorageFailure] { get }
}
