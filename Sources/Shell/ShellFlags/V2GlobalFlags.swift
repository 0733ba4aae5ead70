import ShellLanguage

/// Maps the global flags of etcdctl v2, which precede the command, to their v3 equivalents.
package enum V2GlobalFlags {
  private enum Format: String, FlagChoice { case simple }

  private static let all: [(v2: any CommandFlag, v3: (any CommandFlag)?)] = [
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

  package static let flags = all.map(\.v2.flag)

  /// Reads the v2 flags before the command, and returns their values under the v3 names.
  package static func read(_ words: ArraySlice<Word>, _ position: inout Int) throws(ShellError) -> FlagValues {
    var old = FlagValues()
    while position < words.endIndex, words[position].looksLikeFlag {
      try FlagReader(flags: flags, commandName: nil).read(words, &position, into: &old)
    }
    return old.renamed { name in all.first { $0.v2.flag.name == name }?.v3 }
  }

  /// Reads the environment variables of etcdctl v2, such as ETCDCTL_PEERS, as v3 flags.
  package static func read(_ environment: [String: String]) throws(ShellError) -> FlagValues {
    var flags = FlagValues()
    // In reverse, so that earlier entries win: ETCDCTL_ENDPOINT takes precedence over ETCDCTL_PEERS.
    for (v2, v3) in all.reversed() where environment[v2.flag.variable] != nil {
      guard let v3, v3.flag.name != v2.flag.name else { continue }  // Only renamed flags need translating.
      try flags.set(v3.flag, toVariable: v2.flag.variable, in: environment)
    }
    return flags
  }

  /// The v3 flag for a renamed v2 flag: `cacert` for `ca-file`.
  package static func successor(of name: String) -> Flag? { successor { $0.name == name } }

  /// The v3 flag for a renamed v2 variable: `endpoints` for `ETCDCTL_PEERS`.
  package static func successor(ofVariable variable: String) -> Flag? { successor { $0.variable == variable } }

  private static func successor(where matches: (Flag) -> Bool) -> Flag? {
    guard let (v2, v3) = all.first(where: { matches($0.v2.flag) }), let v3 else { return nil }
    return v3.flag.name == v2.flag.name ? nil : v3.flag
  }
}
