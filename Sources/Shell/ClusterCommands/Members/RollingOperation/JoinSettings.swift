import Diagnosis
import EtcdAPI
import GoText
import Keyspace

/// The etcd settings that a member needs to join its cluster, even on a newly installed machine.
///
/// Only the peer URL is known. The other URLs are derived from those of an existing member, by replacing the host.
struct JoinSettings {
  private typealias Setting = (flag: String, value: String)
  static let reloadCommand = SuggestedCommand.asRoot("systemctl daemon-reload")
  private static let placeholder = "IP-ADDRESS"

  private var settings: [Setting]
  private var urls: [Setting] = []
  private let installation: Installation?

  init(for new: Member, named name: String, in cluster: Observation, like installation: Installation?) {
    self.installation = installation
    settings = StartSettings(for: new, named: name, in: cluster).variables.map {
      ($0.name.trimmingPrefix("ETCD_").lowercased().replacing("_", with: "-"), $0.value)  // ETCD_A_B becomes a-b.
    }
    if let installation, installation.isKubeadm {
      // kubeadm has already written all other settings to the manifest.
      settings.removeAll { !$0.flag.hasPrefix("initial-cluster") }
      return
    }
    // Derive the URLs from those of a serving member, but only if the new member has a non-loopback peer URL and a host
    // of its own. Members that share a machine use different ports.
    guard let peer = cluster.serving.first?.member, cluster.members.count(where: { $0.host == new.host }) == 1,
      new.peerUrls.contains(where: { !ClusterIdentity.isLocal($0) })
    else { return }
    addURLs(of: new, like: peer.clientUrls, memberHosts: cluster.members.map(\.host))
  }

  /// The settings for a restored member. It needs only URLs, because its data already contains the member list.
  init(forRestored member: InitialMember, from oldMembers: [Member], on installation: Installation) {
    self.installation = installation
    settings = [("initial-advertise-peer-urls", member.peerURLs.joined(separator: ","))]
    let new = Member.with { $0.peerUrls = member.peerURLs }
    let clientURLs = oldMembers.map(\.clientUrls).first { !$0.isEmpty } ?? ["http://\(Self.placeholder):2379"]
    addURLs(of: new, like: clientURLs, memberHosts: (oldMembers + [new]).map(\.host))
  }

  /// Adds the listen URLs and the advertised client URLs. Each setting starts from the installation's value, or else
  /// from the new member's peer URLs or another member's `clientURLs`. Hosts other than loopback are then replaced.
  private mutating func addURLs(of new: Member, like clientURLs: [String], memberHosts: [String]) {
    let remote = clientURLs.filter { !ClusterIdentity.isLocal($0) }
    let loopback = remote.compactMap { try? EtcdURL($0).text(withHost: "127.0.0.1") }
    let fallbacks: KeyValuePairs = [
      "listen-peer-urls": new.peerUrls, "listen-client-urls": clientURLs + loopback,
      "advertise-client-urls": clientURLs,
    ]
    // A member's host is replaced by the new host, and any other host by a placeholder. A listen URL needs an IP
    // address, so it also gets the placeholder if the new host is a name. Using 0.0.0.0 instead could expose etcd.
    let isIPAddress = new.host.contains(":") || new.host.allSatisfy { $0.isNumber || $0 == "." }
    for (flag, fallback) in fallbacks {
      let configured = try? EtcdURL.list(installation?.settings[flag] ?? "")
      let texts = (configured ?? fallback.compactMap { try? EtcdURL($0) }).map { url in
        if ClusterIdentity.isLocal(url.text) { return url.text }
        let canUseNewHost = memberHosts.contains(url.host) && (isIPAddress || !flag.hasPrefix("listen"))
        return url.text(withHost: canUseNewHost ? new.host : Self.placeholder)
      }
      urls.append((flag, Set(texts).sorted().joined(separator: ",")))
    }
  }

  /// True if a URL flag needs a network address but is not configured, so that etcd would default to localhost.
  var lacksURLSetting: Bool {
    urls.contains { flag, value in
      installation?.settings[flag] == nil
        && value.split(separator: ",").contains { !ClusterIdentity.isLocal(String($0)) }
    }
  }

  func step(on host: String) -> ManualStep {
    let commands = installation?.settingsFile?.needsReload == true ? [Self.reloadCommand] : []
    let text = "On \(host), add or replace these settings in \(location):"
    return ManualStep(text: text, lines: lines, remarks: remarks, commands: commands)
  }

  var location: String { installation?.settingsFile?.path ?? "etcd's environment or flags" }

  /// The settings as they are written in the file.
  var lines: [String] { (settings + urls).filter { !isSetOutsideFile($0) }.map(line) }

  var remarks: [String] {
    var remarks: [String] = []
    if installation?.settingsFile?.syntax == .flags {
      remarks.append("The command's last line must have no backslash.")
    }
    let elsewhere = (settings + urls).filter(isSetOutsideFile).map { "\($0.flag) is \(Self.quoted($0.value))" }
    if !elsewhere.isEmpty {
      remarks.append("Where the other settings are made, make sure that \(elsewhere.joined(separator: ", ")).")
    }
    if urls.isEmpty { return remarks }
    if urls.contains(where: { $0.value.contains(Self.placeholder) }) { remarks.append("Fill in \(Self.placeholder).") }
    remarks.append("If the last three already have working values, keep those.")
    if urls.contains(where: { $0.value.contains("https:") }) {
      remarks.append("A new machine also needs certificates, and TLS settings like the other members'.")
    }
    return remarks
  }

  /// True if the setting is already a flag while the file has variables, or the reverse. etcd rejects having both.
  private func isSetOutsideFile(_ setting: Setting) -> Bool {
    installation?.settingsInOtherSyntax.contains(setting.flag) == true
  }

  private func line(_ setting: Setting) -> String {
    let value = Self.quoted(setting.value)
    let assignment = "ETCD_\(setting.flag.uppercased().replacing("-", with: "_"))=\(value)"
    return switch installation?.settingsFile?.syntax {
    // Without the backslash, systemd would silently drop the flags on later lines.
    case .flags: "--\(setting.flag)=\(value) \\"
    case .manifest: "- --\(setting.flag)=\(value)"
    case .yaml: "\(setting.flag): \(value)"
    case .variables, nil: assignment
    case .unitVariables: "Environment=\(assignment)"
    }
  }

  private static func quoted(_ value: String) -> String {
    value.allSatisfy { $0.isLetter || $0.isNumber || "=:/,.-_[]".contains($0) } ? value : shellQuoted(value.utf8)
  }
}

extension EtcdURL {
  fileprivate func text(withHost host: String) -> String {
    guard let port else { return text }
    return "\(scheme.rawValue)://\(host.contains(":") ? "[\(host)]" : host):\(port)"
  }
}
