import DiskIO
import Platform
import ShellFlags
import ShellLanguage

private struct InheritedFlags: SocketMessage {
  var words: [String]
}

/// Passes a connection's settings to an etch that runs inside a child program.
///
/// The ETCDCTL_ variables can't be used for this: etcdctl fails if it gets both a variable and its flag, and the
/// variables would send the credentials to every cluster that the program contacts. Programs also log their
/// environment. So the environment holds only the path of a socket that serves the settings.
extension Connection {
  package static let inheritedVariable = "ETCH_CONNECTION"

  /// Opens a socket that serves this connection's flags and password. Returns nil if the child needs only endpoints.
  package func makeSocket(endpoints: [String]) throws(ShellError) -> PrivateSocket? {
    // Use absolute paths, since the child may change directory. Keep symlinks, which are used to rotate certificates.
    func absolute(_ path: String) -> String {
      path.isEmpty || path.hasPrefix("/") ? path : "\(PosixDisk.resolvingSymlinks("."))/\(path)"
    }
    var connection = self
    connection.caFile = caFile.map(absolute)
    connection.certificateFile = certificateFile.map(absolute)
    connection.keyFile = keyFile.map(absolute)
    if case .file(let path) = localSource, sshDestination == nil, !path.hasPrefix("~/") {
      connection.localSource = .file(absolute(path))
    }
    // Only a name with a colon needs the separate flag. A joined password is dropped if the child names another user.
    let needsPasswordFlag = user?.contains(":") == true
    if let user, let password, !needsPasswordFlag { connection.user = "\(user):\(password)" }
    let endpointsFlag = "--\(GlobalFlags.endpoints.flag.name)"
    var flags = connection.flags.filter { $0[0] != endpointsFlag }
    if let password, needsPasswordFlag { flags.append(["--\(GlobalFlags.password.flag.name)", password]) }
    if let token { flags.append(["--\(GlobalFlags.token.flag.name)", token]) }
    if flags.isEmpty { return nil }
    let message = InheritedFlags(words: flags.flatMap { $0 } + [endpointsFlag, endpoints.joined(separator: ",")])
    return try PrivateSocket(for: "the program's connection settings") { client in
      message.send(to: client)
      close(client)
    }
  }

  /// Applies the settings from a parent etch, if the flags name exactly the parent's endpoints.
  package mutating func inherit(from environment: [String: String], matching flags: FlagValues) throws(ShellError) {
    guard let path = environment[Self.inheritedVariable], flags.isGiven(GlobalFlags.endpoints),
      let inherited = try? Self.flags(fromSocketAt: path),
      inherited.all(GlobalFlags.endpoints) == flags.all(GlobalFlags.endpoints)
    else { return }
    try apply(inherited)
    // If the child has its own certificate, drop the parent's user, which would override the certificate's user.
    if let certificate = flags.given(GlobalFlags.certificateFile),
      PosixDisk.resolvingSymlinks(certificate) != certificateFile.map(PosixDisk.resolvingSymlinks)
    {
      dropCredentials()
    }
  }

  private static func flags(fromSocketAt path: String) throws(ShellError) -> FlagValues? {
    guard let socket = UnixSocket.connected(to: path) else { return nil }
    defer { close(socket) }
    let words = InheritedFlags.receive(from: socket)?.words.map { Word($0) } ?? []
    var flags = FlagValues()
    var position = 0
    while position < words.count, words[position].looksLikeFlag {
      try FlagReader(flags: GlobalFlags.all, commandName: nil).read(words[...], &position, into: &flags)
    }
    return flags
  }
}
