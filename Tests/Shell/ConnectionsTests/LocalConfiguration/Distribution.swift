import TestSupport

/// The ways in which distributions store etcd's settings.
enum Distribution: CaseIterable {
  case kubeadm, kubeadmExternal, k3s, rke2, kubespray, k0s, kops, openShift, debian

  /// Writes the files for a server with mutual TLS, and returns the one that etch should report.
  @discardableResult
  func stage(on machine: StagedMachine, url: String) throws -> String {
    let certificates = TestCertificates.shared
    let manifests = "/etc/kubernetes/manifests"
    let pki = "/etc/kubernetes/pki"
    func apiServer(ca: String, client: String, manifest: String = "kube-apiserver.yaml") throws -> String {
      try machine.install(ca: ca, certificates.client, as: client)
      let flags = [
        "--etcd-servers=\(url)", "--etcd-cafile=\(ca)", "--etcd-certfile=\(client).crt", "--etcd-keyfile=\(client).key",
      ]
      return try machine.write(Self.pod("kube-apiserver", flags), to: "\(manifests)/\(manifest)")
    }
    func variables(ca: String, client: String) -> [String] {
      ["ETCDCTL_ENDPOINTS=\(url)", "ETCDCTL_CACERT=\(ca)", "ETCDCTL_CERT=\(client).crt", "ETCDCTL_KEY=\(client).key"]
    }

    switch self {
    case .kubeadm:
      try Self.kubeadmExternal.stage(on: machine, url: url)
      // The server rejects this pair, so only the API server's pair can work.
      try machine.install(ca: "\(pki)/etcd/ca.crt", certificates.strangeAnyUsage, as: "\(pki)/etcd/server")
      let flags = [
        "--listen-client-urls=\(url)", "--trusted-ca-file=\(pki)/etcd/ca.crt", "--cert-file=\(pki)/etcd/server.crt",
        "--key-file=\(pki)/etcd/server.key",
      ]
      return try machine.write(Self.pod("etcd", flags), to: "\(manifests)/etcd.yaml")
    case .kubeadmExternal:
      return try apiServer(ca: "\(pki)/etcd/ca.crt", client: "\(pki)/apiserver-etcd-client")
    case .kops:
      let directory = "/srv/kubernetes/kube-apiserver"
      return try apiServer(
        ca: "\(directory)/etcd-ca.crt", client: "\(directory)/etcd-client", manifest: "kube-apiserver.manifest")
    case .k3s, .rke2:
      let tls = "/var/lib/rancher/\(self)/server/tls/etcd"
      try machine.install(ca: "\(tls)/server-ca.crt", certificates.server, as: "\(tls)/server-client")
      // The certificate is not valid for the first URL.
      let yaml = """
        client-transport-security:
          cert-file: \(tls)/server-client.crt
          key-file: \(tls)/server-client.key
          trusted-ca-file: \(tls)/server-ca.crt
        listen-client-urls: \(url.replacing("127.0.0.1", with: "127.0.0.2")),\(url)
        """
      return try machine.write(yaml, to: "/var/lib/rancher/\(self)/server/db/etcd/config")
    case .kubespray:
      let ssl = "/etc/ssl/etcd/ssl"
      _ = try apiServer(ca: "\(ssl)/ca.pem", client: "\(ssl)/node")
      try machine.install(ca: "\(ssl)/ca.pem", certificates.client, as: "\(ssl)/admin")
      let lines = variables(ca: "\(ssl)/ca.pem", client: "\(ssl)/admin")
      return try machine.write(lines.joined(separator: "\n"), to: "/etc/etcd.env")
    case .k0s:
      let ca = "/var/lib/k0s/pki/etcd/ca.crt"
      try machine.install(ca: ca, certificates.client, as: "/var/lib/k0s/pki/apiserver-etcd-client")
      return machine.root.path + ca
    case .openShift:
      let host = "/etc/kubernetes/static-pod-resources/etcd-certs"
      let pod = "/etc/kubernetes/static-pod-certs"
      try machine.install(ca: "\(host)/configmaps/ca-bundle.crt", certificates.client, as: "\(host)/secrets/peer")
      let lines = variables(ca: "\(pod)/configmaps/ca-bundle.crt", client: "\(pod)/secrets/peer")
      return try machine.write(lines.map { "export \($0)\n" }.joined(), to: "\(host)/configmaps/etcd-scripts/etcd.env")
    case .debian:
      // Only the peer certificate may be used by a client.
      try machine.install(ca: "/etc/etcd/ca.crt", certificates.wrongUsage, as: "/etc/etcd/server")
      try machine.install(ca: "/etc/etcd/ca.crt", certificates.server, as: "/etc/etcd/peer")
      try machine.write(
        """
        listen-client-urls: \(url)
        client-transport-security: {cert-file: server.crt, key-file: server.key, trusted-ca-file: ca.crt}
        peer-transport-security: {cert-file: peer.crt, key-file: peer.key, trusted-ca-file: ca.crt}
        """, to: "/etc/etcd/etcd.yml")
      try machine.write("DAEMON_ARGS='--config-file /etc/etcd/etcd.yml'", to: "/etc/default/etcd")
      return machine.root.path + "/etc/etcd/etcd.yml"
    }
  }

  private static func pod(_ name: String, _ flags: [String]) -> String {
    "kind: Pod\nspec:\n  containers:\n  - name: \(name)\n    command:\n"
      + ([name] + flags).map { "    - \($0)\n" }.joined()
  }
}
