import Keyspace

/// Holds back the writes of an `each` at the prompt, so that they can be confirmed together.
///
/// The overlay belongs to the task and not to the session, because background jobs and the prompt's monitor must still
/// see the real cluster.
package enum StagedWrites {
  @TaskLocal package static var overlay: OverlayEtcd?
}

extension Session {
  package var stagedOverlay: OverlayEtcd? { mode == .prompt ? StagedWrites.overlay : nil }

  /// True if the running command's writes don't reach the cluster yet, and its reads see one fixed revision.
  package var holdsWritesBack: Bool { settings.writes.isHeldBack || stagedOverlay != nil }
}
