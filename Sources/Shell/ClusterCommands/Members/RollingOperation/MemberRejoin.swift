import Diagnosis
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// The part of `member replace` that happens on the member's machine.
///
/// The settings are changed before the data is moved, so the member can never start as a new cluster. No step stops
/// etcd: a removed member exits by itself, and stopping etcd on the wrong machine would lose quorum.
struct MemberRejoin {
  static let movesOldData = Flag.text(
    MemberData.flagName, "only move the removed member's data aside, in this machine's data directory or in DIR"
  ).withPlaceholder("DIR").withValueIfOmitted("auto")

  let name: String
  let invocation: Invocation

  /// The steps to perform on the new member's machine. Empty if a distribution such as k3s manages the members.
  func steps(for new: Member, in cluster: Observation) -> [ManualStep] {
    let connection = invocation.session.connection
    // Assume that the new member is installed in the same way as the member that etch is connected to.
    let installation = connection.localConfiguration?.installation
    guard installation?.distribution == nil, let peer = cluster.serving.first else { return [] }
    let onHost = "On \(new.host)"
    var steps = [JoinSettings(for: new, named: name, in: cluster, like: installation).step(on: new.host)]
    let endpoint = peer.member?.clientUrls.first { !ClusterIdentity.isLocal($0) } ?? peer.endpoint
    let flag = Self.movesOldData.spelling + (installation?.dataDirectory == nil ? "=DATA-DIR" : "")
    let move = invocation.etchAsRoot(
      "\(arguments: connection.argumentsOnMember(reaching: endpoint)) member replace \(name) \(syntax: flag)")
    if let installation, installation.isKeptRunning {
      steps.append(
        ManualStep(text: "\(onHost), move any old data aside. The kubelet then starts etcd.", commands: [move]))
    } else {
      let text = "\(onHost), move any old data aside. If an old etcd still runs there, this asks you to stop it first."
      steps.append(ManualStep(text: text, commands: [move]))
      steps.append(ManualStep(text: "\(onHost), start etcd.", commands: installation?.startCommands ?? []))
    }
    return steps
  }

  /// Moves the data aside, after checking that its member was removed and that the new member is configured to join.
  func moveOldData() async throws {
    let data = try await dataDirectory()
    try data.checkIsControllable(advice: \.membersAdvice)
    let cluster = await invocation.examiner.observe(.readOnly)
    try Task.checkCancellation()
    // Require a serving member and a member list that doesn't come from a proxy. Without quorum, the list may be stale.
    guard !cluster.serving.isEmpty, !cluster.members.isEmpty, !cluster.isBehindProxy else {
      throw data.refusal(
        "no member with quorum could confirm that \(name) has been removed: \(Diagnosis(cluster).findings.first?.text ?? "")",
        remedy: "pass the client URL of a working member with --endpoints")
    }
    let new = try newMember(for: data, in: cluster)
    if let installation = data.installation { try checkSettings(installation, of: new, data, cluster) }
    if !data.exists { invocation.inform("\(data.path) has no data to move") }
    if invocation[RollingOperation.dryRun] { return invocation.inform("all checks have passed; nothing was changed") }
    try await data.replace(for: invocation)
    if let installation = data.installation, installation.isKeptRunning {
      invocation.inform("the kubelet will start \(name) at its next attempt, within five minutes")
    } else {
      invocation.inform("now start \(name)", run: data.installation?.startCommands ?? [])
    }
  }

  private func dataDirectory() async throws(ShellError) -> MemberData {
    let session = invocation.session
    guard session.connection.sshDestination == nil, !session.node.isEmbedded, invocation.words.count == 1 else {
      throw .badArguments(
        "\(Self.movesOldData.spelling) cannot be combined with --ssh, an embedded cluster or a second argument",
        remedy: "run it on the member's machine; to name a directory, write \(Self.movesOldData.spelling)=DIR")
    }
    let installation = await session.connection.installationOnThisMachine()
    var path = invocation[Self.movesOldData]
    if path == Self.movesOldData.flag.valueIfOmitted {
      path = try MemberData.configuredPath(
        in: installation,
        remedy: "run this command as root on the member's machine, or pass \(Self.movesOldData.spelling)=DIR")
    }
    let data = MemberData(at: path, on: installation)
    guard data.installation != nil || data.hasEverExisted else {
      throw data.refusal("there is none", remedy: "check the path. If the member has no data, just start it")
    }
    return data
  }

  /// Returns the unstarted member that is to use this directory. Throws if there is none, if the old data's owner is
  /// still in the cluster, or if the directory belongs to a member with another name.
  private func newMember(for data: MemberData, in cluster: Observation) throws(ShellError) -> Member {
    let wrongMachineRemedy = "run this command on the machine of \(name), with its own data directory"
    let header = data.header
    let storedMembers = invocation.session.localNodes.storedMembers(in: data.databasePath)
    let owner = storedMembers.first { $0.id == header?.memberID }
    // All members that first started alone with the default peer URL share an ID, so compare their URLs as well.
    let isIDAmbiguous = storedMembers.count == 1 && owner?.peerUrls == [RestoreFlags.defaultPeerURL]
    func isConfirmedOwner(_ member: Member) -> Bool {
      guard isIDAmbiguous else { return true }
      return member.peerUrls == owner?.peerUrls || data.installation?.hasAddress(among: member.peerUrls) == true
    }
    if let current = cluster.members.first(where: { $0.id == header?.memberID }), isConfirmedOwner(current) {
      let remedy = "if \(name) has not been replaced yet, first run this command without \(Self.movesOldData.spelling)"
      throw data.refusal(
        "it belongs to \(current.title), which is a member of the cluster",
        remedy: current.name == name || current.name.isEmpty ? remedy : wrongMachineRemedy)
    }
    if let ownerName = data.installation?.name ?? owner?.name, ownerName != name, !ownerName.isEmpty {
      throw data.refusal("it is the data directory of \(ownerName), not of \(name)", remedy: wrongMachineRemedy)
    }
    let urls = data.installation?.peerURLs ?? owner?.peerUrls ?? []
    // Find the unstarted member by the directory's peer URLs. Accept any URL if the data is from this cluster, because
    // a removed member no longer stores its own URL, or if there are neither URLs nor data to compare.
    let fitsAnyURL = header?.clusterID == cluster.clusterID || (urls.isEmpty && !data.exists)
    let unstarted = cluster.members.filter(\.name.isEmpty)
    guard let new = unstarted.first(where: { fitsAnyURL || $0.peerUrls.contains(where: urls.contains) }) else {
      throw data.refusal(
        "the cluster is not waiting for a new member with this directory's peer URL",
        remedy:
          "check --initial-advertise-peer-urls, and first run `member replace NAME` or `member add NAME URL --wait`")
    }
    return new
  }

  private func checkSettings(
    _ installation: Installation, of new: Member, _ data: MemberData, _ cluster: Observation
  ) throws(ShellError) {
    if installation.isUnitOutdated() {
      throw data.refusal(
        "systemd has not read the changed unit", remedy: "reload it, and repeat this command",
        run: [JoinSettings.reloadCommand])
    }
    let hasAllMembers = Set(installation.initialMembers.flatMap(\.peerURLs)) == Set(cluster.members.flatMap(\.peerUrls))
    let settings = JoinSettings(for: new, named: name, in: cluster, like: installation)
    let isReady = hasAllMembers && installation.joinsExistingCluster && !settings.lacksURLSetting
    if isReady || installation.settingsFile == nil { return }
    var refusal = data.refusal(
      "\(name) lacks the settings for joining, so it would fail or form a separate, empty cluster",
      remedy: "before you repeat this command, add or replace these settings in \(settings.location):")
    refusal.footnote = (settings.lines.map { "    \($0)" } + settings.remarks.map { "  \($0)" }).joined(separator: "\n")
    throw refusal
  }
}
