import EtcdAPI

// The commands that control a member. There are none if the installation doesn't reveal them, or if a distribution
// manages the member.
extension Installation {
  /// The directory, next to the kubelet's manifests, to which a manifest is moved to stop its pod. `--local` reads it.
  package static let stoppedManifestsDirectory = "stopped"
  private static let controlPlaneManifests = "kube-{apiserver,controller-manager,scheduler}.yaml"

  package var stopCommands: [SuggestedCommand] {
    if let manifests { return manifests.stop(manifests.etcdFile) }
    return systemctl("stop")
  }

  /// The commands that start the member. They don't wait, because a member becomes ready only when it has quorum.
  package var startCommands: [SuggestedCommand] {
    if let manifests { return manifests.start(manifests.etcdFile) }
    return systemctl("start --no-block")
  }

  package var restartCommands: [SuggestedCommand] { systemctl("restart") }

  /// True if the kubelet starts the member whenever it exits.
  package var isKeptRunning: Bool { manifests != nil && !isPodStopped }

  /// The commands that stop the member, and the Kubernetes components that cache its data.
  package var stopCommandsForRestore: [SuggestedCommand] {
    guard servesKubernetes, let manifests else { return stopCommands }
    return manifests.stop("{\(manifests.etcdFile),\(syntax: Self.controlPlaneManifests)}")
  }

  package var startControlPlaneCommands: [SuggestedCommand] {
    guard servesKubernetes, let manifests else { return [] }
    return manifests.start("\(syntax: Self.controlPlaneManifests)")
  }

  /// True if systemd would still start the member with an earlier version of its unit.
  package func isUnitOutdated() -> Bool {
    guard let unit, settingsFile?.needsReload == true else { return false }
    let command = ["systemctl", "show", "--property=NeedDaemonReload", unit]
    return LogSource.output(of: command, until: .now + .seconds(5)).starts(with: "NeedDaemonReload=yes".utf8)
  }

  /// The unit whose journal has the member's log.
  var loggingUnit: String? { unit ?? distribution?.unit }

  /// The command that prints the end of the member's log, including its previous run.
  var logCommand: [String]? {
    if let unit = loggingUnit {
      let script = #"journalctl --unit="$0" --lines=\#(MemberLog.linesMax) --output=json --all --no-pager 2>/dev/null"#
      return ["sh", "-c", script, unit]
    }
    if manager == .plain { return nil }
    let listNewestLogs = #"cd "$0/var/log/pods" 2>/dev/null && ls -tr *_etcd-*/etcd/*.log 2>/dev/null | tail -n 2"#
    return ["sh", "-c", "\(listNewestLogs) | xargs -r tail -qn \(MemberLog.linesMax)", root]  // `root` becomes $0.
  }

  /// The kubeadm command that renews a certificate; nil if kubeadm doesn't manage that certificate.
  func renewalCommand(for use: Certificate.Use) -> SuggestedCommand? {
    guard isKubeadm else { return nil }
    let names: [Certificate.Use: String] = [
      .server: "etcd-server", .peer: "etcd-peer", .client: "apiserver-etcd-client",
    ]
    return names[use].map { .asRoot("kubeadm certs renew \($0)") }
  }

  package var isKubeadm: Bool {
    guard case .staticPod = manager else { return false }
    return tlsFiles.contains { $0.hasSuffix("/kubernetes/pki/etcd/ca.crt") }
  }

  private var unit: String? { if case .systemd(let unit) = manager { unit } else { nil } }

  private func systemctl(_ verb: SuggestedCommand) -> [SuggestedCommand] {
    guard let unit else { return [] }
    return [.asRoot("systemctl \(verb) \(unit)")]
  }

  private var manifests: Manifests? {
    guard case .staticPod(let path?) = manager else { return nil }
    return Manifests(ofEtcd: path)
  }
}

/// Stops and starts static pods by moving their manifests out of and into the directory that the kubelet watches.
private struct Manifests {
  let etcdFile: SuggestedCommand  // The file name, such as `etcd.yaml`, as a fragment of a command.
  private let running: String  // Such as `/etc/kubernetes/manifests`.
  private let stopped: String  // Such as `/etc/kubernetes/stopped`.

  init(ofEtcd path: String) {
    let components = path.split(separator: "/", omittingEmptySubsequences: false)
    etcdFile = "\(components.last ?? "")"
    running = components.dropLast().joined(separator: "/")
    stopped = (components.dropLast(2) + [Installation.stoppedManifestsDirectory[...]]).joined(separator: "/")
  }

  /// The destination ends with a slash, so that `mv` fails instead of renaming the file if the directory is missing.
  func stop(_ files: SuggestedCommand) -> [SuggestedCommand] {
    [.asRoot("mkdir -p \(stopped)"), .asRoot("mv \(running)/\(files) \(stopped)/")]
  }

  func start(_ files: SuggestedCommand) -> [SuggestedCommand] { [.asRoot("mv \(stopped)/\(files) \(running)/")] }
}
