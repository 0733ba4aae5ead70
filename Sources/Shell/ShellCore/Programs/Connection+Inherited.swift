import DiskIO
import ShellLanguage

/// Passes a connection's settings to an etch that runs inside a child program.
///
/// The ETCDCTL_ variables can't be used for this. etcdctl fails if it gets both a variable and its flag, and they would
/// send the credentials to every cluster that the program contacts.
extension Connection {
  package static let inheritedVariable = "ETCH_CONNECTION"

  /// The flags for this connection, including its password, as one line.
  func inheritedText(endpoints: [String]) -> String {
    // The program may change its working directory. Links are kept, because certificates are rotated through them.
    func absolute(_ path: String) -> String {
      path.isEmpty || path.hasPrefix("/") ? path : "\(PosixDisk.withoutLinks("."))/\(path)"
    }
    var connection = self
    connection.caFile = caFile.map(absolute)
    connection.certificateFile = certificateFile.map(absolute)
    connection.keyFile = keyFile.map(absolute)
    if let user, let password { connection.user = "\(user):\(password)" }
    let endpointsFlag = "--\(GlobalFlags.endpoints.flag.name)"
    var flags =
      connection.flags.filter { $0[0] != endpointsFlag } + [[endpointsFlag, endpoints.joined(separator: ",")]]
    if let token { flags.append(["--\(GlobalFlags.token.flag.name)", token]) }
    return flags.joined().map { Quoting.quoted(Array($0.utf8)) }.joined(separator: " ")
  }

  /// Applies the settings from a parent etch, if the flags name exactly the parent's endpoints.
  package mutating func inherit(from environment: [String: String], matching flags: FlagValues) throws(ShellError) {
    guard let text = environment[Self.inheritedVariable], flags.isGiven(GlobalFlags.endpoints),
      let inherited = try? Self.flags(in: text),
      inherited.all(GlobalFlags.endpoints) == flags.all(GlobalFlags.endpoints)
    else { return }
    try apply(inherited)
    // The parent's user would take precedence over the one that the certificate names.
    if let certificate = flags.given(GlobalFlags.certificateFile),
      PosixDisk.withoutLinks(certificate) != certificateFile.map(PosixDisk.withoutLinks)
    {
      user = nil
      password = nil
      token = nil
    }
  }

  private static func flags(in text: String) throws(ShellError) -> FlagValues {
    let words = try Tokenizer.firstStatement(in: text)?.words.map { Word($0.bytes) } ?? []
    var flags = FlagValues()
    var position = 0
    while position < words.count, words[position].looksLikeFlag {
      try FlagReader(flags: GlobalFlags.all, commandName: nil).read(words[...], &position, into: &flags)
    }
    return flags
  }
}
