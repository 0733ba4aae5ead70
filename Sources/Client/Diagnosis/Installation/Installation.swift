import EtcdAPI
import Keyspace

/// How a member is run on its machine. Every instruction to stop, start, restore or replace a member comes from here.
///
/// All paths are paths on that machine, outside any container.
package struct Installation: Sendable, Equatable {
  /// What starts and stops the member.
  package enum Manager: Sendable, Equatable {
    /// A static pod, with the path at which the kubelet expects its manifest; nil if that path is unknown.
    case staticPod(manifest: String?)
    case systemd(unit: String)
    case distribution(Distribution)
    /// Flags, environment variables or a configuration file, and no known service.
    case plain
  }

  /// A Kubernetes distribution that manages the members itself, and would undo changes that are made by hand.
  package struct Distribution: Sendable, Equatable {
    package let name: String
    /// The systemd unit whose journal has etcd's log; nil if etcd runs in a pod.
    let unit: String?
    private let restorePage: String
    private let membersPage: String

    /// `restorePage` and `membersPage` are titles of pages in the distribution's own documentation.
    package init(_ name: String, unit: String? = nil, restorePage: String, membersPage: String) {
      self.name = name
      self.unit = unit
      self.restorePage = restorePage
      self.membersPage = membersPage
    }

    package var restoreAdvice: String {
      "\(name) restores etcd in its own way; see \"\(restorePage)\" in its documentation"
    }

    package var membersAdvice: String {
      "\(name) manages the members itself, and may undo other changes; see \"\(membersPage)\" in its documentation"
    }
  }

  /// The file that has the member's `--initial-cluster`, or should get it.
  package struct SettingsFile: Sendable, Equatable {
    package enum Syntax: Sendable { case flags, manifest, yaml, variables, unitVariables }

    package let path: String
    package let syntax: Syntax
    /// True for a unit or its drop-in, which systemd keeps in memory.
    package let needsReload: Bool

    package init(_ path: String, _ syntax: Syntax, needsReload: Bool = false) {
      self.path = path
      self.syntax = syntax
      self.needsReload = needsReload
    }
  }

  /// The name prefix of the directories, inside the data directory, into which etch moves old data.
  package static let oldDataPrefix = "old-data-"

  package var manager: Manager
  /// The prefix under which etch looks for the machine's absolute paths; empty for the real root directory.
  package var root = ""
  package var name: String?
  /// The member's data directory; nil if it is unknown, or if the WAL is kept elsewhere.
  package var dataDirectory: String?
  /// Why the configured data directory can't be evaluated.
  package var dataDirectoryProblem: String?
  package var peerURLs: [String] = []
  /// The URLs of the client, peer and metrics ports.
  package var listenURLs: [String] = []
  package var initialMembers: [InitialMember] = []
  /// The member's certificates, keys and CA bundles.
  package var tlsFiles: [String] = []
  package var settingsFile: SettingsFile?
  /// etcd's settings as they are written, by the name of the flag.
  package var settings: [String: String] = [:]
  /// The settings that are given as flags while ``settingsFile`` uses environment variables, or the reverse. etcd
  /// rejects a setting that is given in both ways.
  package var settingsInOtherSyntax: Set<String> = []
  /// The account that runs the member, if its unit names one.
  package var user: String?
  /// True if the member would join a running cluster, and not create one, if it had no data.
  package var joinsExistingCluster = false
  package var forcesNewCluster = false
  package var disablesGateway = false
  /// The other files that define the member's pod. The kubelet runs only one of them.
  package var duplicateManifests: [String] = []
  /// True if a Kubernetes API server on the same machine uses the member.
  package var servesKubernetes = false
  /// True if the manifest of the member's pod has been moved to ``stoppedManifestsDirectory``.
  package var isPodStopped = false
  /// True if the API server's manifest has been moved to ``stoppedManifestsDirectory``, as it is during a restore.
  package var isControlPlaneStopped = false

  package init(_ manager: Manager) { self.manager = manager }

  package var distribution: Distribution? {
    if case .distribution(let distribution) = manager { distribution } else { nil }
  }

  /// True if the name or a peer URL is this member's. The URLs are compared because a snapshot may lack the name.
  package func describes(name: String, peerURLs: [String]) -> Bool {
    name == self.name || hasAddress(among: peerURLs)
  }

  /// True if `urls` has one of this member's peer URLs. Loopback addresses don't count, as every machine has them.
  package func hasAddress(among urls: [String]) -> Bool {
    peerURLs.contains { urls.contains($0) && !ClusterIdentity.isLocal($0) }
  }
}
