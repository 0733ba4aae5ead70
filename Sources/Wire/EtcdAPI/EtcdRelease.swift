/// The etcd release that etch matches, and reports as its version to clients, other members and scripts.
///
/// Clients check this version: Kubernetes' API server requests watch progress only from 3.5.13 on, and kubeadm refuses
/// anything before 3.5.24. So etch must match the behaviour of every release up to it. For example, 3.5.22 reports no
/// progress before a watch's start, 3.5.24 refuses negative start revisions, 3.5.28 checks the permissions of all
/// calls, and 3.5.33 counts nested puts against the quota.
public enum EtcdRelease {
  public static let version = "3.5.33"
  /// The version of the API, and of a cluster in which all members run this release.
  public static let api = "3.5"
}
