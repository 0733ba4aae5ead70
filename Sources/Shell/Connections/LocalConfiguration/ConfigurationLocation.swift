import Diagnosis

/// A file in which a distribution keeps etcd's settings.
struct ConfigurationLocation {
  /// Nil for a file that only the user has named.
  var distribution: String?
  var path: String
  /// The settings of a distribution that stores none. The file then only shows that the distribution is installed.
  var fixedFlags: [String: String]?
  var mounts: [Mount] = []
  /// True if a service reads the file, which may set nothing. It stands for itself only if no unit takes its place.
  var isEnvironmentFile = false
  /// True if the file stays behind when the machine moves to another configuration.
  var mayBeStale = false
  /// Nil if the file says nothing about a member on this machine.
  var manager: Installation.Manager?
  /// For the manifest of a stopped pod, its path while the pod runs.
  var runningPath: String?

  /// A directory or file that has another path inside a container.
  struct Mount {
    let containerPath: String
    let hostPath: String
  }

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
    // People move the manifests away to stop the control plane.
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

  /// The places of etcd's unit, in order of precedence.
  static func units(under root: String) -> [Self] {
    SystemdUnit.searchPath.map { Self(distribution: "systemd", path: "\(root)\($0)/etcd.service") }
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
  fileprivate static let k3s = rancher("k3s", program: "k3s", unit: "k3s")
  fileprivate static let rke2 = rancher("RKE2", program: "rke2", unit: "rke2-server")
  fileprivate static let k0s = Self(
    "k0s", unit: "k0scontroller", restore: "run `k0s restore` with an archive from `k0s backup`",
    replace: "run `k0s etcd leave` and `k0s reset`, and join the controller again")
  fileprivate static let kops = Self(
    "kops", restore: "run `etcd-manager-ctl restore-backup`", replace: "let etcd-manager replace the member")
  fileprivate static let openShift = Self(
    "OpenShift", restore: "run /usr/local/bin/cluster-restore.sh",
    replace: "see \"Replacing an unhealthy etcd member\" in its documentation")

  private static func rancher(_ name: String, program: String, unit: String) -> Self {
    let database = "/var/lib/rancher/\(program)/server/db"
    return Self(
      name, unit: unit,
      restore: """
        stop \(unit) on all servers, run `\(program) server --cluster-reset --cluster-reset-restore-path=FILE` on one, \
        and start it. Then move \(database) aside on the others, and start them
        """,
      replace: "stop \(unit) there, delete its node with kubectl, move \(database) aside, and join the server again")
  }
}
