import Diagnosis

/// A file in which a distribution keeps etcd's settings.
struct ConfigurationLocation {
  /// The distribution's name, for messages; nil for a non-standard path from `--local=FILE`.
  var distribution: String?
  var path: String
  /// The settings of a distribution that has no settings file. A file at `path` then only proves that it is installed.
  var fixedFlags: [String: String]?
  var mounts: [Mount] = []
  /// True for a service's environment file. It may be empty, and a systemd unit takes precedence over it.
  var isEnvironmentFile = false
  /// True if the file may be left over from an earlier setup of the machine.
  var mayBeStale = false
  /// What starts and stops the member, if the location alone determines that.
  var manager: Installation.Manager?
  /// For the manifest of a stopped pod, its path while the pod runs.
  var runningPath: String?

  /// A directory or file that has another path inside a container.
  struct Mount {
    let containerPath: String
    let hostPath: String
  }

  static let etcdUnit = "etcd.service"
  static let etchUnit = "etch.service"
  private static let openShiftCertificates = "/etc/kubernetes/static-pod-resources/etcd-certs"
  private static let kubeadmCertificates = "/etc/kubernetes/pki/etcd"
  private static let kineSocket = "/var/lib/rancher/k3s/server/kine.sock"

  private static let manifests = "/etc/kubernetes/manifests"
  private static let stoppedManifests = "/etc/kubernetes/\(Installation.stoppedManifestsDirectory)"

  static let all: [Self] = [
    Self(distribution: "kubeadm", path: "\(manifests)/etcd.yaml"),
    Self(distribution: "kubeadm", path: "\(manifests)/kube-apiserver.yaml"),
    Self(
      distribution: "kubeadm, stopped", path: "\(stoppedManifests)/etcd.yaml", runningPath: "\(manifests)/etcd.yaml"),
    Self(
      distribution: "kubeadm, stopped", path: "\(stoppedManifests)/kube-apiserver.yaml",
      runningPath: "\(manifests)/kube-apiserver.yaml"),
    // Also recognize kubeadm by its certificates, because operators move the manifests away to stop the control plane.
    Self(
      distribution: "kubeadm without manifests", path: "\(kubeadmCertificates)/healthcheck-client.crt",
      fixedFlags: [
        "etcd-servers": "https://127.0.0.1:2379",
        "etcd-cafile": "\(kubeadmCertificates)/ca.crt",
        "etcd-certfile": "\(kubeadmCertificates)/healthcheck-client.crt",
        "etcd-keyfile": "\(kubeadmCertificates)/healthcheck-client.key",
      ], mayBeStale: true, manager: .staticPod(manifest: nil)),
    Self(
      distribution: "kops", path: "/etc/kubernetes/manifests/kube-apiserver.manifest", manager: .distribution(.kops)),
    Self(distribution: "k3s", path: "/var/lib/rancher/k3s/server/db/etcd/config", manager: .distribution(.k3s)),
    Self(
      distribution: "k3s with kine", path: kineSocket, fixedFlags: ["etcd-servers": "unix://\(kineSocket)"],
      mayBeStale: true),
    Self(distribution: "RKE2", path: "/var/lib/rancher/rke2/server/db/etcd/config", manager: .distribution(.rke2)),
    Self(
      distribution: "k0s", path: "/var/lib/k0s/pki/etcd/ca.crt",
      fixedFlags: [
        "etcd-servers": "https://127.0.0.1:2379",
        "etcd-cafile": "/var/lib/k0s/pki/etcd/ca.crt",
        "etcd-certfile": "/var/lib/k0s/pki/apiserver-etcd-client.crt",
        "etcd-keyfile": "/var/lib/k0s/pki/apiserver-etcd-client.key",
      ], manager: .distribution(.k0s)),
    Self(
      distribution: "OpenShift", path: "\(openShiftCertificates)/configmaps/etcd-scripts/etcd.env",
      mounts: [Mount(containerPath: "/etc/kubernetes/static-pod-certs", hostPath: openShiftCertificates)],
      manager: .distribution(.openShift)),
    Self(distribution: "kubespray", path: "/etc/etcd.env", isEnvironmentFile: true),
    Self(distribution: "Debian package", path: "/etc/default/etcd", isEnvironmentFile: true),
  ]

  /// The possible locations of a systemd unit, in order of precedence.
  static func units(named name: String = etcdUnit, under root: String) -> [Self] {
    SystemdUnit.searchPath.map { Self(distribution: "systemd", path: "\(root)\($0)/\(name)") }
  }

  static func all(under root: String) -> [Self] {
    all.map { location in
      var location = location
      location.path = root + location.path
      location.runningPath = location.runningPath.map { root + $0 }
      return location
    }
  }
}

extension Installation.Distribution {
  fileprivate static let k3s = Self(
    "k3s", unit: "k3s", restorePage: "k3s etcd-snapshot", membersPage: "High Availability Embedded etcd")
  fileprivate static let rke2 = Self("RKE2", restorePage: "Backup and Restore", membersPage: "High Availability")
  fileprivate static let k0s = Self(
    "k0s", unit: "k0scontroller", restorePage: "Backup/Restore overview", membersPage: "Remove or replace a controller")
  fileprivate static let kops = Self("kops", restorePage: "Restore backups", membersPage: "Etcd Administration Tasks")
  fileprivate static let openShift = Self(
    "OpenShift", restorePage: "Restoring to a previous cluster state", membersPage: "Replacing an unhealthy etcd member"
  )
}
