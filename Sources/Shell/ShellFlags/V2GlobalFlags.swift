import ShellLanguage

/// etcdctl v2's global flags, which stand before the command, each with the flag that means the same today.
package enum V2GlobalFlags {
  private enum Format: String, FlagChoice { case simple }

  private static let all: [(flag: any CommandFlag, now: (any CommandFlag)?)] = [
    (Flag.text("endpoints", "comma-separated list of endpoints"), GlobalFlags.endpoints),
    (Flag.text("endpoint", "same as --endpoints"), GlobalFlags.endpoints),
    (Flag.text("peers", short: "C", "same as --endpoints"), GlobalFlags.endpoints),
    (Flag.file("cert-file", "client certificate file (PEM)"), GlobalFlags.certificateFile),
    (Flag.file("key-file", "private key file for the client certificate (PEM)"), GlobalFlags.keyFile),
    (Flag.file("ca-file", "CA bundle for verifying server certificates (PEM)"), GlobalFlags.caFile),
    (Flag.secret(.account, "username", short: "u", "username[:password]"), GlobalFlags.user),
    (Flag.duration("timeout", "timeout for connecting to a node"), GlobalFlags.dialTimeout),
    (Flag.duration("total-timeout", "timeout for a command"), GlobalFlags.commandTimeout),
    (Flag.choice("output", short: "o", default: Format.simple, "the output format"), nil),
    (Flag.bool("no-sync", "accepted for compatibility; has no effect"), nil),
    (Flag.bool("debug", "log every request to standard error"), GlobalFlags.debug),
    (
      Flag.text("discovery-srv", short: "D", "discover the endpoints from the DNS SRV records of this domain"),
      GlobalFlags.discoveryDomain
    ),
    (Flag.bool("insecure-discovery", "accept SRV records of endpoints without TLS"), GlobalFlags.insecureDiscovery),
    (GlobalFlags.help, GlobalFlags.help), (Flag.bool("version", short: "v", "print the version"), GlobalFlags.version),
  ]

  package static var flags: [Flag] { all.map(\.flag.flag) }

  /// Reads the flags before the command, and returns today's flags with their values.
  package static func read(_ words: ArraySlice<Word>, _ position: inout Int) throws(ShellError) -> FlagValues {
    var old = FlagValues()
    while position < words.endIndex, words[position].looksLikeFlag {
      try FlagReader(flags: flags, commandName: nil).read(words, &position, into: &old)
    }
    return old.renamed { name in all.first { $0.flag.flag.name == name }?.now }
  }

  /// Reads the variables that etcdctl v2 had for these flags, such as ETCDCTL_PEERS, as today's flags.
  package static func read(_ environment: [String: String]) throws(ShellError) -> FlagValues {
    var flags = FlagValues()
    // The last one counts: ETCDCTL_ENDPOINT takes precedence over ETCDCTL_PEERS.
    for (old, now) in all.reversed() where environment[old.flag.variable] != nil {
      guard let now, now.flag.name != old.flag.name else { continue }
      try flags.set(now.flag, toVariable: old.flag.variable, in: environment)
    }
    return flags
  }

  /// Today's flag for an old name: `cacert` for `ca-file`.
  package static func successor(of name: String) -> Flag? { successor { $0.name == name } }

  /// Today's flag for an old variable: `endpoints` for `ETCDCTL_PEERS`.
  package static func successor(ofVariable variable: String) -> Flag? { successor { $0.variable == variable } }

  private static func successor(where isMeant: (Flag) -> Bool) -> Flag? {
    guard let (old, now) = all.first(where: { isMeant($0.flag.flag) }), let now else { return nil }
    return now.flag.name == old.flag.name ? nil : now.flag
  }
}
