/// A file in which a distribution keeps etcd's settings.
struct ConfigurationLocation {
  /// Nil for a file that only the user has named.
  var distribution: String?
  var path: String
  /// The settings of a distribution that stores none. The file then only shows that the distribution is installed.
  var fixedFlags: [String: String]?
  var mounts: [Mount] = []
  /// True if etcd runs with its defaults while the file sets nothing.
  var mayBeEmpty = false
  /// True if the file stays behind when the machine moves to another configuration.
  var mayBeStale = false
  /// How to restart a member, if it is not an ordinary service.
  var restartAdvice: String?

  /// A directory or file that has another path inside a container.
  struct Mount {
    let containerPath: String
    let hostPath: String
  }

  private static let openShiftCertificates = "/etc/kubernetes/static-pod-resources/etcd-certs"
  private static let kubeadmCertificates = "/etc/kubernetes/pki/etcd"
  private static let kineSocket = "/var/lib/rancher/k3s/server/kine.sock"

  static let all: [Self] = [
    Self(
      distribution: "kubeadm", path: "/etc/kubernetes/manifests/etcd.yaml",
      restartAdvice: "move etcd.yaml out of /etc/kubernetes/manifests, and back when etcd has stopped"),
    Self(distribution: "kubeadm", path: "/etc/kubernetes/manifests/kube-apiserver.yaml"),
    // People move the manifests away to stop the control plane.
    Self(
      distribution: "kubeadm without manifests", path: "\(kubeadmCertificates)/healthcheck-client.crt",
      fixedFlags: [
        "etcd-servers": "https://127.0.0.1:2379",
        "etcd-cafile": "\(kubeadmCertificates)/ca.crt",
        "etcd-certfile": "\(kubeadmCertificates)/healthcheck-client.crt",
        "etcd-keyfile": "\(kubeadmCertificates)/healthcheck-client.key",
      ], mayBeStale: true),
    Self(distribution: "kops", path: "/etc/kubernetes/manifests/kube-apiserver.manifest"),
    Self(distribution: "k3s", path: "/var/lib/rancher/k3s/server/db/etcd/config"),
    Self(
      distribution: "k3s with kine", path: kineSocket, fixedFlags: ["etcd-servers": "unix://\(kineSocket)"],
      mayBeStale: true),
    Self(distribution: "RKE2", path: "/var/lib/rancher/rke2/server/db/etcd/config"),
    Self(
      distribution: "k0s", path: "/var/lib/k0s/pki/etcd/ca.crt",
      fixedFlags: [
        "etcd-servers": "https://127.0.0.1:2379",
        "etcd-cafile": "/var/lib/k0s/pki/etcd/ca.crt",
        "etcd-certfile": "/var/lib/k0s/pki/apiserver-etcd-client.crt",
        "etcd-keyfile": "/var/lib/k0s/pki/apiserver-etcd-client.key",
      ]),
    Self(
      distribution: "OpenShift", path: "\(openShiftCertificates)/configmaps/etcd-scripts/etcd.env",
      mounts: [Mount(containerPath: "/etc/kubernetes/static-pod-certs", hostPath: openShiftCertificates)]),
    Self(distribution: "kubespray", path: "/etc/etcd.env"),
    Self(distribution: "Debian package", path: "/etc/default/etcd", mayBeEmpty: true),
  ]

  static func all(under root: String) -> [Self] {
    all.map { location in
      var location = location
      location.path = root + location.path
      return location
    }
  }
}
