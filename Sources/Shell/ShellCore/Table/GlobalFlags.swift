import ShellOutput

/// Flags that belong to no single command. Each of ``all`` can also be set by a variable, `ETCDCTL_COMMAND_TIMEOUT`; the
/// flag wins.
package enum GlobalFlags {
  // MARK: For every command, also in scripts and at the prompt

  package static let format = Flag.choice(
    "write-out", short: "w", default: OutputFormat.simple, "the output format"
  ) { _ in
    "unsupported output format"
  }
  package static let hex = Flag.bool("hex", "print keys and values in hexadecimal")
  package static let commandTimeout = Flag.duration(
    "command-timeout", default: .seconds(5), "timeout for a command, not counting the time to connect")
  package static let help = Flag.bool("help", short: "h", "explain the command")

  package static let everywhere = Flag.list(format, hex, commandTimeout, help)

  /// etcdutl takes it with every command, and the shell with those that lock a file.
  package static let lockTimeout = Flag.duration(
    "timeout", "how long to wait until no etcd uses the data (0 for no limit; etcdutl waits 10s by default)")

  // MARK: For connecting: on the program's command line, and with `context`

  package static let endpoints = Flag.text(
    "endpoints", default: "127.0.0.1:2379", "addresses of the nodes, separated by commas; may be repeated")
  package static let context = Flag.text(
    "context", "use the context of this name from ~/.etchrc (see `help context`)")
  package static let caFile = Flag.file("cacert", "the authorities that sign the servers' certificates (PEM)")
  package static let certificateFile = Flag.file("cert", "the certificate to show to the servers (PEM)")
  package static let keyFile = Flag.file("key", "the key of that certificate (PEM)")
  static let serverName = Flag.text(
    "server-name", "name expected in the TLS server's certificate instead of the endpoint's host")
  package static let user = Flag.secret(
    .account, "user", "log in as NAME or NAME:PASSWORD; a missing password is asked for")
  package static let password = Flag.secret(.password, "password", "the user's password")
  static let token = Flag.secret(
    .password, "auth-jwt-token", "log in with this JWT instead of a user and a password")
  static let dialTimeout = Flag.duration(
    "dial-timeout", default: .seconds(2), "timeout for a node to accept a connection")
  static let keepAliveTime = Flag.duration(
    "keepalive-time", default: .seconds(2), "time after which a silent connection is probed")
  static let keepAliveTimeout = Flag.duration(
    "keepalive-timeout", default: .seconds(6), "time after which a probed connection is given up")
  static let skipsVerification = Flag.bool(
    "insecure-skip-tls-verify", "do not verify the server's certificate (only for tests)")
  package static let allowsPlaintext = Flag.bool("insecure-transport", default: true, "allow connections without TLS")
  static let insecureDiscovery = Flag.bool(
    "insecure-discovery", default: true, "accept SRV records of endpoints without TLS")
  package static let discoveryDomain = Flag.text(
    "discovery-srv", short: "d", "find the nodes by the SRV records of this domain")
  static let discoveryName = Flag.text(
    "discovery-srv-name", "name of the cluster in the SRV records, if the domain has several")
  static let requestLimit = Flag.integer("max-request-bytes", "ignored: only the server limits requests")
  static let responseLimit = Flag.integer("max-recv-bytes", "ignored: responses may have any size")
  static let debug = Flag.bool("debug", "log every call to a remote node on standard error")

  package static let connection = Flag.list(
    endpoints, context, caFile, certificateFile, keyFile, serverName, user, password, token, dialTimeout,
    keepAliveTime, keepAliveTimeout, requestLimit, responseLimit, skipsVerification, allowsPlaintext, insecureDiscovery,
    discoveryDomain, discoveryName, debug)

  /// The flags that say who the client or the server is, and so mean nothing without a cluster.
  package static let identity = Flag.list(caFile, certificateFile, keyFile, serverName, user, password, token)

  package static let all = everywhere + connection

  // MARK: Only on the program's command line, before the command

  package static let file = Flag.file("file", short: "f", "run the commands in a file; may be repeated")
  package static let line = Flag.bytes("command", short: "c", "run this line; may be repeated")
  package static let keepGoing = Flag.bool("keep-going", "continue after an error")
  package static let readOnly = Flag.bool("readonly", "refuse every command that may write")
  package static let dataDirectory = Flag.file("data-dir", "start an embedded node that keeps its data in this folder")
  package static let snapshot = Flag.file(
    "from-snapshot", "start an embedded node from a copy of a snapshot or data folder")
  package static let salvage = Flag.bool("salvage", "read what is sound in a damaged snapshot or data folder")
  package static let version = Flag.bool("version", "print the version")
  package static let nodeCount = Flag.integer("nodes", "start an embedded cluster of 1, 3, 5 or 7 nodes")
  package static let listen = Flag.text("listen", "let other clients connect to the embedded node at this URL")

  /// The flags that may stand before a command.
  package static let launch = Flag.list(
    file, line, keepGoing, readOnly, dataDirectory, snapshot, salvage, version, nodeCount, listen)

  // MARK: Only without a command, which may have flags of the same names

  package static let variable = Flag.bytes(
    "variable", short: "v", "set a variable: NAME=VALUE, or NAME from the environment; may be repeated")
  package static let strict = Flag.bool("strict", "refuse what scripts are warned of, and replace variables everywhere")
  package static let echo = Flag.bool("echo", "print each line of a script on standard error before it runs")
  package static let check = Flag.bool("check", "report the mistakes in a script, without running it or connecting")
  package static let dryRun = DryRun.described("run a script without changing anything, and print the differences")
  package static let runsKeptPrograms = Flag.bool("run-let", "in a dry run, run the programs whose output let keeps")
  package static let atomic = Flag.bool("atomic", "make all writes of a script in one transaction, or none")
  package static let batch = Flag.bool("batch", "send consecutive put and del lines of a script together")

  package static let onlyForScripts = Flag.list(echo, check, dryRun, runsKeptPrograms, atomic, batch)
  package static let script = Flag.list(variable, strict) + onlyForScripts

  package static let program = launch + script

  // MARK: Groups for help

  package typealias Group = (title: String, flags: [Flag])

  package static let commonGroup: Group = ("Flags for every command", everywhere)

  package static let connectionGroups: [Group] = [
    ("Connection flags", Flag.list(endpoints, context, discoveryDomain, discoveryName, insecureDiscovery)),
    ("TLS flags", Flag.list(caFile, certificateFile, keyFile, serverName, skipsVerification, allowsPlaintext)),
    ("Authentication flags", Flag.list(user, password, token)),
    (
      "Advanced connection flags",
      Flag.list(dialTimeout, keepAliveTime, keepAliveTimeout, requestLimit, responseLimit, debug)
    ),
  ]

  private static let programGroups: [Group] = [
    ("Embedded node flags", Flag.list(dataDirectory, nodeCount, listen, snapshot, salvage)),
    ("Script flags", Flag.list(file, line, keepGoing) + script),
    ("Other flags", Flag.list(readOnly, version)),
  ]

  /// Contains each flag of ``all`` and ``program`` once.
  package static let groups = [commonGroup] + connectionGroups + programGroups
}
