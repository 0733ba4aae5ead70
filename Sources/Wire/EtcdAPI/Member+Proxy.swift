extension Member {
  /// Whether this entry is etcd's gRPC proxy, which lists itself with ID 0 in place of the real members.
  package var isProxy: Bool { id == 0 }
}
