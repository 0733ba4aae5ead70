import GoText

/// A member at the start of a new cluster.
public struct InitialMember: Sendable, Equatable {
  public var name: String
  public var peerURLs: [String]

  public init(name: String, peerURLs: [String]) {
    self.name = name
    self.peerURLs = peerURLs
  }
}

/// The members of a new cluster, as given to each of them by `--initial-cluster`:
///
///     node-a=http://10.0.0.1:2380,node-b=http://10.0.0.2:2380,node-b=http://10.1.0.2:2380
public struct InitialCluster: Sendable {
  /// Sorted by name, with sorted URLs.
  public let initialMembers: [InitialMember]

  /// - Throws: if one of the URLs is invalid.
  public init(_ text: String) throws(EtcdError) {
    var urls: [String: [Substring]] = [:]
    for entry in text.split(separator: ",") {
      let parts = entry.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      // Trim the name, because a multi-line value in a configuration file has spaces after its commas.
      urls[String(parts[0].trimmingWhitespace()), default: []].append(parts.count == 2 ? parts[1] : "")
    }
    var initialMembers: [InitialMember] = []
    for (name, urls) in urls.sorted(by: { $0.key < $1.key }) {
      initialMembers.append(InitialMember(name: name, peerURLs: try EtcdURL.peerURLs(urls).map(\.text)))
    }
    self.initialMembers = initialMembers
  }

  /// Performs etcd's checks before it starts a cluster (server/config/config.go). Unlike etcd, it compares URLs as text
  /// and doesn't resolve host names.
  ///
  /// - Parameters:
  ///   - name: the name of this member.
  ///   - advertised: this member's `--initial-advertise-peer-urls`.
  public func check(_ name: String, advertising advertised: [EtcdURL]) throws(EtcdError) {
    guard let localMember = initialMembers.first(where: { $0.name == name }) else {
      throw Self.configurationError(
        "couldn't find local name \(GoValue.quoted(name)) in the initial cluster configuration",
        "list every member in --initial-cluster, including this member: --initial-cluster \(name)=URL,…")
    }
    let advertised = advertised.map(\.text)
    let mismatchRemedy = "use the same URLs for \(name) in --initial-cluster and --initial-advertise-peer-urls"
    let unadvertised = localMember.peerURLs.filter { !advertised.contains($0) }
    if !unadvertised.isEmpty {
      throw Self.configurationError(
        "--initial-cluster has \(Self.text([InitialMember(name: name, peerURLs: unadvertised)])) "
          + "but missing from --initial-advertise-peer-urls=\(advertised.joined(separator: ","))", mismatchRemedy)
    }
    let unlisted = advertised.filter { !localMember.peerURLs.contains($0) }
    if !unlisted.isEmpty {
      throw Self.configurationError(
        "--initial-advertise-peer-urls has \(unlisted.joined(separator: ",")) "
          + "but missing from --initial-cluster=\(Self.text([localMember]))", mismatchRemedy)
    }
    let allURLs = initialMembers.flatMap(\.peerURLs)
    if Set(allURLs).count < allURLs.count {
      throw Self.configurationError(
        "initial cluster \(Self.text(initialMembers)) has duplicate url", "use different peer URLs for each member")
    }
  }

  private static func text(_ initialMembers: [InitialMember]) -> String {
    let entries = initialMembers.flatMap { member in member.peerURLs.map { "\(member.name)=\($0)" } }
    return entries.joined(separator: ",")
  }

  private static func configurationError(_ message: String, _ remedy: String) -> EtcdError {
    EtcdError(.failedPrecondition, message, remedy: remedy)
  }
}
