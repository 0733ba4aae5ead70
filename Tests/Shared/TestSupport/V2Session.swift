public enum V2Session {
  /// Commands of etcdctl v2, which give the same output on an embedded node and on etcd.
  public static let lines = "set one uno\nget one\nget two\nset two dos\nget two\ncluster-health\n"
}
