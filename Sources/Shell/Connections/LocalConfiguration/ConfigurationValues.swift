import Documents
import EtcdAPI
import Keyspace

/// Converts the values in a configuration file to the URLs and paths that a client on the host can use.
struct ConfigurationValues {
  let file: ConfigurationFile
  let path: String
  /// The directory that stands for `/`.
  let root: String

  /// Splits a list of endpoints, and converts the path of each Unix socket to a path on the host.
  func endpoints(_ value: String?) throws(Document.Flaw) -> [String] {
    Connection.endpoints(in: try literal(value) ?? "").map { endpoint in
      guard let url = try? EtcdURL(endpoint), url.scheme.isSocketFile, url.address.hasPrefix("/") else {
        return endpoint
      }
      return "\(url.scheme.rawValue)://\(hostPath(ofAbsolute: url.address))"
    }
  }

  /// Replaces wildcard addresses with the loopback address, and returns loopback addresses first.
  func listenURLs(_ value: String?) throws(Document.Flaw) -> [String] {
    var urls: [String] = []
    for text in try endpoints(value) {
      guard let url = try? EtcdURL(text) else {
        throw Document.Flaw("\(text) is not a URL such as https://127.0.0.1:2379")
      }
      if let port = url.port, ["", "0.0.0.0", "::"].contains(url.host) {
        urls.append("\(url.scheme.rawValue)://127.0.0.1:\(port)")
      } else {
        urls.append(url.text)
      }
    }
    return urls.filter(ClusterIdentity.isLocal) + urls.filter { !ClusterIdentity.isLocal($0) }
  }

  /// Returns one pair, or none if neither file is set.
  func keyPairs(_ certificate: String?, _ key: String?) throws(Document.Flaw) -> [ConfiguredCluster.KeyPair] {
    switch (tlsPath(certificate), tlsPath(key)) {
    case (let certificate?, let key?): return [ConfiguredCluster.KeyPair(certificateFile: certificate, keyFile: key)]
    case (let certificate?, nil): throw Document.Flaw("no private key is set for the certificate \(certificate)")
    case (nil, let key?): throw Document.Flaw("no certificate is set for the private key \(key)")
    case (nil, nil): return []
    }
  }

  /// Converts a configured path to a path on the host. A relative path starts at the configuration file's directory.
  func hostPath(_ value: String?) throws(Document.Flaw) -> String? {
    guard let value = try literal(value) else { return nil }
    if value.hasPrefix("/") { return hostPath(ofAbsolute: value) }
    guard let slash = path.lastIndex(of: "/") else { return value }
    return path[...slash] + value
  }

  /// Like ``hostPath(_:)``, but keeps a value that can't be evaluated. That is an error only if the file is needed.
  func tlsPath(_ value: String?) -> String? {
    do { return try hostPath(value) } catch { return value }
  }

  private func hostPath(ofAbsolute path: String) -> String {
    var components = path.split(separator: "/")
    let mounts = file.mounts.filter { components.starts(with: $0.containerPath.split(separator: "/")) }
    if let mount = mounts.max(by: { $0.containerPath.count < $1.containerPath.count }) {  // The most specific mount.
      let depth = mount.containerPath.split(separator: "/").count
      components.replaceSubrange(..<depth, with: mount.hostPath.split(separator: "/"))
    }
    return root + "/" + components.joined(separator: "/")
  }

  /// Returns the value, or nil if it is empty. Throws if it still contains a shell substitution.
  func literal(_ value: String?) throws(Document.Flaw) -> String? {
    guard let value, !value.isEmpty else { return nil }
    if let problem = Self.substitutionProblem(in: value) { throw Document.Flaw(problem) }
    return value
  }

  static func substitutionProblem(in value: String) -> String? {
    guard value.contains(where: "$`".contains) else { return nil }
    return "cannot evaluate \(value): it runs a command, or uses a variable that the file does not set"
  }
}
