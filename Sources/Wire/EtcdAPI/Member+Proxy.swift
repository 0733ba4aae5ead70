extension Member {
  /// etcd's gRPC proxy lists itself, without an ID, instead of the real members.
  package var isProxy: Bool { id == 0 }
}
