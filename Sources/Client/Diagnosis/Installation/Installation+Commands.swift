import EtcdAPI

// The commands that control a member. Each is nil if the installation doesn't reveal it.
extension Installation {
  /// A sibling of the directory of manifests. It holds those of stopped pods, where `--local` still finds them.
  package static let stoppedManifestsDirectory = "stopped"
  private static let controlPlaneManifests = "kube-{apiserver,controller-manager,scheduler}.yaml"
  /// The kubelet looks at its manifests every 20 seconds, and then gives a pod 30 seconds to exit.
  private static let podExitSeconds = 60

  package var stopCommand: SuggestedCommand? {
    if let manifests { return manifests.stop(manifests.etcd) }
    return unit.map { .asRoot("systemctl stop \($0)") }
  }

  /// Doesn't wait, because a member becomes ready only when it has quorum.
  package var startCommand: SuggestedCommand? {
    if let manifests { return manifests.start(manifests.etcd) }
    return unit.map { .asRoot("systemctl start --no-block \($0)") }
  }

  /// True if the kubelet starts the member whenever it exits.
  package var isKeptRunning: Bool { manifests != nil && !isPodStopped }

  /// Stops the member together with the Kubernetes components that keep a copy of its data in memory.
  package var stopControlPlaneCommand: SuggestedCommand? {
    guard servesKubernetes, let manifests else { return nil }
    return manifests.stop("{\(manifests.etcd),\(syntax: Self.controlPlaneManifests)}")
      .onSuccess("while pgrep -x kube-apiserver >/dev/null; do sleep 1; done")
  }

  package var startControlPlaneCommand: SuggestedCommand? {
    servesKubernetes ? manifests?.start("\(syntax: Self.controlPlaneManifests)") : nil
  }

  package var restartCommand: SuggestedCommand? {
    if let unit { return .asRoot("systemctl restart \(unit)") }
    guard let dataDirectory else { return nil }
    return stopCommand?.onSuccess(afterExit("true", in: dataDirectory)).onSuccess(startCommand)
  }

  /// Moves the member's data next to its directory, which stays because it may be a mount point. An earlier copy of
  /// that name is kept under a number. Fails if there is no data.
  package func commandToMoveDataAside(suffix: String) -> SuggestedCommand? {
    dataDirectory.map { afterExit("mv -T --backup=t \("\($0)/member") \("\($0).\(suffix)")", in: $0) }
  }

  /// Keeps a line that moves a member's data from running on another machine. Only kubeadm's manifests have a known
  /// layout to check.
  package func restrict(_ line: SuggestedCommand, to member: InitialMember) -> SuggestedCommand {
    guard isKubeadm, let manifests, let url = member.peerURLs.first else { return line }
    return line.guarded(
      by: manifests.test(for: "advertise-peer-urls=\(url)"), otherwise: "etcd.yaml here is not for \(member.text)")
  }

  /// What to do on a member's machine so that the member joins its cluster with an empty data directory.
  ///
  /// - Parameter id: the new member's, which makes the name of the old data unique.
  /// - Returns: a sentence without its capital, which refers to the startup settings as "these settings".
  package func instructionToRejoin(_ initialCluster: String, as member: InitialMember, id: UInt64) -> (
    text: String, command: SuggestedCommand?
  ) {
    let moveAside = commandToMoveDataAside(suffix: "before-\(memberText(id))")
    let empty = "stop the member, move its data directory aside"
    switch manager {
    case .distribution(let distribution):
      return ("follow \(distribution.name)'s procedure instead: \(distribution.replacementProcedure)", nil)
    case .staticPod:
      guard let manifests, let moveAside else { break }
      let edit = manifests.edit(
        "/--initial-cluster-state=/d",
        #"s|^\( *- \)--initial-cluster=.*|\1--initial-cluster=\#(initialCluster)\n\1--initial-cluster-state=existing|"#)
      return (
        "\(empty), put these settings into the flags in its manifest, and start it",
        stopCommand.map { restrict($0.onSuccess(moveAside).followed(by: edit).onSuccess(startCommand), to: member) }
      )
    case .systemd:
      return (
        "put these settings into the service's configuration. Then \(empty), and start it",
        moveAside.flatMap { stopCommand?.onSuccess($0).followed(by: startCommand) }
      )
    case .plain: break
    }
    let text = """
      first stop any old member and move its data directory aside. If its settings are flags, as in a static pod's \
      manifest, change those flags instead of setting variables, or it may start a separate cluster
      """
    return (text, nil)
  }

  /// The command that prints the end of the member's log, including its previous run.
  var logCommand: [String]? {
    if let unit {
      let script = #"journalctl --unit="$0" --lines=\#(MemberLog.linesMax) --output=json --no-pager 2>/dev/null"#
      return ["sh", "-c", script, unit]
    }
    if manager == .plain { return nil }
    let files = #"cd "$0/var/log/pods" 2>/dev/null && ls -tr *_etcd-*/etcd/*.log 2>/dev/null | tail -n 2"#
    return ["sh", "-c", "\(files) | xargs -r tail -qn \(MemberLog.linesMax)", root]
  }

  /// Nil if the certificates are managed in some unknown way.
  func renewalCommand(for use: Certificate.Use) -> SuggestedCommand? {
    guard isKubeadm else { return nil }
    let names: [Certificate.Use: String] = [
      .server: "etcd-server", .peer: "etcd-peer", .client: "apiserver-etcd-client",
    ]
    return names[use].map { .asRoot("kubeadm certs renew \($0)") }
  }

  private var isKubeadm: Bool {
    guard case .staticPod = manager else { return false }
    return tlsFiles.contains { $0.hasSuffix("/kubernetes/pki/etcd/ca.crt") }
  }

  private var unit: String? {
    switch manager {
    case .systemd(let unit): unit
    case .distribution(let distribution): distribution.unit
    case .staticPod, .plain: nil
    }
  }

  private var manifests: Manifests? {
    guard case .staticPod(let path?) = manager else { return nil }
    return Manifests(ofEtcd: path)
  }

  /// A pod stops some time after its manifest has gone. etcd holds a lock on its database until then.
  private func afterExit(_ command: SuggestedCommand, in directory: String) -> SuggestedCommand {
    guard case .staticPod = manager else { return .asRoot(command) }
    return .asRoot("flock -w \(Self.podExitSeconds) \("\(directory)/member/snap/db") \(command)")
  }
}

/// The kubelet runs a pod for each file in its directory of manifests.
private struct Manifests {
  let etcd: SuggestedCommand
  private let running: String
  private let stopped: String

  init(ofEtcd path: String) {
    let components = path.split(separator: "/", omittingEmptySubsequences: false)
    etcd = "\(components.last ?? "")"
    running = components.dropLast().joined(separator: "/")
    stopped = (components.dropLast(2) + [Installation.stoppedManifestsDirectory[...]]).joined(separator: "/")
  }

  func stop(_ files: SuggestedCommand) -> SuggestedCommand {
    .asRoot("mkdir -p \(stopped)").onSuccess(.asRoot("mv \(running)/\(files) \(stopped)"))
  }

  func start(_ files: SuggestedCommand) -> SuggestedCommand { .asRoot("mv \(stopped)/\(files) \(running)") }

  /// Succeeds if etcd's manifest contains the text, whether or not the pod is stopped.
  func test(for text: String) -> SuggestedCommand { .asRoot("grep -qsF \(text) \(running)/\(etcd) \(stopped)/\(etcd)") }

  /// Changes etcd's manifest while the pod is stopped.
  func edit(_ scripts: String...) -> SuggestedCommand {
    .asRoot("sed -i \(arguments: scripts.flatMap { ["-e", $0] }) \(stopped)/\(etcd)")
  }
}
