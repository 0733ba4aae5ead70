/// The version of etch. For that of etcd, see `EtcdRelease`.
public enum Version {
  public static let etch = "0.11.0"
}
