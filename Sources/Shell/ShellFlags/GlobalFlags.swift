import ShellOutput

/// Flags that belong to no single command. Most of ``all`` can also be set by an environment variable such as
/// `ETCDCTL_COMMAND_TIMEOUT`, which the flag overrides.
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
  package static let showSecrets = Flag.bool(
    "show-secrets", "don't hide passwords and tokens in previews, errors and --echo")
  package static let help = Flag.bool("help", short: "h", "show help for the command")

  package static let everywhere = Flag.list(format, hex, commandTimeout, showSecrets, help)

  /// In etcdutl, every command accepts this flag. In etch, only the commands that lock a database file do.
  package static let lockTimeout = Flag.duration(
    "timeout", "how long to wait for another process to unlock the database (0 waits forever; etcdutl's default is 10s)"
  )

  // MARK: For connecting: on the program's command line, and with `context`

  package static let endpoints = Flag.text(
    "endpoints", default: "127.0.0.1:2379", "comma-separated addresses of the members to connect to; may be repeated")
  package static let context = Flag.text(
    "context", "connect using this context from ~/.etchrc (see `help context`)"
  ).withPlaceholder("NAME")
  package static let local = Flag.file(
    "local", "find the endpoints and certificates in the machine's etcd or Kubernetes configuration, or in FILE"
  ).withValueIfOmitted("auto")
  package static let ssh = Flag.text(
    "ssh", "connect through this SSH host; with --local, also read the configuration there"
  ).withPlaceholder("[USER@]HOST")
  package static let caFile = Flag.file("cacert", "CA bundle for verifying server certificates (PEM)")
  package static let certificateFile = Flag.file("cert", "client certificate for mutual TLS (PEM)")
  package static let keyFile = Flag.file("key", "private key of the client certificate (PEM)")
  package static let serverName = Flag.text(
    "server-name", "verify the server's certificate against this name instead of the endpoint's host name")
  package static let user = Flag.secret(
    .account, "user",
    "user to log in as, in the form NAME or NAME:PASSWORD; prompts for the password if none is specified")
  package static let password = Flag.secret(.password, "password", "password for --user")
  package static let token = Flag.secret(
    .password, "auth-jwt-token", "log in with this JWT instead of a user and a password")
  package static let dialTimeout = Flag.duration(
    "dial-timeout", default: .seconds(2), "timeout for connecting; if specified, also waits for a starting server")
  package static let keepAliveTime = Flag.duration(
    "keepalive-time", default: .seconds(2), "send a keepalive ping after the connection has been idle for this long")
  package static let keepAliveTimeout = Flag.duration(
    "keepalive-timeout", default: .seconds(6),
    "close the connection if a keepalive ping gets no response within this time")
  package static let skipsVerification = Flag.bool(
    "insecure-skip-tls-verify", "do not verify the server's certificate (insecure; for testing only)")
  package static let allowsPlaintext = Flag.bool("insecure-transport", default: true, "allow connections without TLS")
  package static let insecureDiscovery = Flag.bool(
    "insecure-discovery", default: true, "accept discovered endpoints that do not use TLS")
  package static let discoveryDomain = Flag.text(
    "discovery-srv", short: "d", "discover the endpoints from this domain's DNS SRV records"
  ).withPlaceholder("DOMAIN")
  package static let discoveryName = Flag.text(
    "discovery-srv-name", "cluster name to look up, if the domain has SRV records for several clusters")
  package static let requestLimit = Flag.ignored("max-request-bytes", of: "etcdctl")
  static let responseLimit = Flag.ignored("max-recv-bytes", of: "etcdctl")
  package static let debug = Flag.bool("debug", "print every remote request on standard error")

  package static let connection = Flag.list(
    endpoints, context, local, ssh, caFile, certificateFile, keyFile, serverName, user, password, token, dialTimeout,
    keepAliveTime, keepAliveTimeout, requestLimit, responseLimit, skipsVerification, allowsPlaintext, insecureDiscovery,
    discoveryDomain, discoveryName, debug)

  /// The flags that authenticate the client or the server.
  package static let identity = Flag.list(caFile, certificateFile, keyFile, serverName, user, password, token)
  package static let security = identity + [skipsVerification.flag]

  /// The flags that select a cluster by its machine.
  package static let host = Flag.list(local, ssh)

  /// The flags that select an existing cluster.
  package static let remote = Flag.list(endpoints, context, discoveryDomain) + host

  /// The flags that start an embedded node.
  package static let embedded = Flag.list(dataDirectory, snapshot, replay, listen, nodeCount, configFile)

  package static let all = everywhere + connection

  /// The flags that an environment variable can set. `--local` and `--ssh` are excluded, because a script that uses
  /// ETCDCTL_LOCAL for its own purposes must not be sent to another cluster.
  package static let withVariable = all.filter { flag in
    !(host + Flag.list(showSecrets, help)).contains { $0.name == flag.name }
  }

  // MARK: Only on the program's command line

  package static let file = Flag.file("file", short: "f", "run the commands in a file; may be repeated")
  package static let line = Flag.bytes("command", short: "c", "run this command line; may be repeated").withPlaceholder(
    "LINE")
  package static let keepGoing = Flag.bool("keep-going", "continue the script after a command fails")
  package static let readOnly = Flag.bool("readonly", "reject all commands that could modify the cluster")
  package static let dataDirectory = Flag.file(
    "data-dir", "start an embedded node that stores its data in this directory")
  package static let snapshot = Flag.file(
    "from-snapshot", "start an embedded node from a copy of a snapshot or data directory"
  ).withPlaceholder("PATH")
  package static let salvage = Flag.bool("salvage", "read the intact parts of a damaged snapshot or data directory")
  package static let replay = Flag.file(
    "replay", "recover compacted history by replaying a member's WAL; add --from-snapshot to start from a backup"
  ).withPlaceholder("DATA-DIR")
  package static let until = Flag.text(
    "until", "stop --replay at this revision, or for Kubernetes at a time such as 14:05"
  ).withPlaceholder("REV")
  package static let version = Flag.bool("version", "print the version")
  package static let nodeCount = Flag.integer("nodes", "start an embedded cluster of 1, 3, 5 or 7 nodes")
  package static let listen = Flag.text(
    "listen", "let other clients connect to the embedded node at this URL, HOST:PORT or port"
  )
  .withPlaceholder("URL")
  package static let configFile = Flag.file(
    "config-file", "configure the embedded node's TLS, limits and compaction with this etcd YAML file")

  /// The flags that set up the session. They precede the command.
  package static let launch = Flag.list(
    file, line, keepGoing, readOnly, dataDirectory, snapshot, salvage, replay, until, version, nodeCount, listen,
    configFile)

  // MARK: For scripts (some commands define their own flags with these names)

  package static let variable = Flag.bytes(
    "variable", short: "v", "set a script variable; without =VALUE, copy the environment variable NAME; may be repeated"
  ).withPlaceholder("NAME=VALUE")
  package static let strict = Flag.bool(
    "strict", "also refuse a program that never uses its node, and at the prompt an unset $NAME in a document")
  package static let warningsAsErrors = Flag.text(
    "warnings-as-errors",
    "fail at any warning, before the action that it is about; with =all, also at a note about a possible mistake"
  ).withPlaceholder("all").withValueIfOmitted("true")
  package static let echo = Flag.bool("echo", "print each line of a script on standard error before it runs")
  package static let check = Flag.bool(
    "check", "check a script for errors without running it or connecting to a cluster")
  package static let dryRun = DryRun.described("show the changes that a script would make, without making them")
  package static let runsKeptPrograms = Flag.bool(
    "run-let", "during --dry-run, run the programs for `let`, `| put` and `| each`, and checks such as `| jq -e`")
  package static let atomic = Flag.bool("atomic", "apply all writes of a script or command in a single transaction")
  package static let batch = Flag.bool(
    "batch", "speed up a script by sending consecutive `put` and `del` commands in batches")
  package static let stay = Flag.bool(
    "stay", "open a prompt after the script; without a terminal, keep serving clients at the --listen address")

  package static let alsoForSingleCommands = Flag.list(strict, warningsAsErrors, atomic)
  package static let onlyForScripts = Flag.list(echo, check, dryRun, runsKeptPrograms, atomic, batch)
  package static let script = Flag.list(variable, strict, warningsAsErrors, stay) + onlyForScripts

  package static let program = launch + script
  /// The launch flags that may also follow a command. The others are errors there, as in `put KEY VALUE --version 3`.
  package static let afterCommand = embedded + Flag.list(keepGoing, readOnly, salvage, until) + alsoForSingleCommands

  // MARK: Groups for help

  package typealias Group = (title: String, flags: [Flag])

  package static let commonGroup: Group = ("Flags for every command", everywhere)

  package static let connectionGroups: [Group] = [
    ("Connection flags", Flag.list(endpoints, local, ssh, context, discoveryDomain, discoveryName, insecureDiscovery)),
    ("TLS flags", Flag.list(caFile, certificateFile, keyFile, serverName, skipsVerification, allowsPlaintext)),
    ("Authentication flags", Flag.list(user, password, token)),
    (
      "Advanced connection flags",
      Flag.list(dialTimeout, keepAliveTime, keepAliveTimeout, requestLimit, responseLimit, debug)
    ),
  ]

  private static let programGroups: [Group] = [
    ("Embedded node flags", Flag.list(dataDirectory, nodeCount, listen, configFile, snapshot, salvage, replay, until)),
    ("Script flags", Flag.list(file, line, keepGoing) + script),
    ("Other flags", Flag.list(readOnly, version)),
  ]

  /// Contains each flag of ``all`` and ``program`` once.
  package static let groups = [commonGroup] + connectionGroups + programGroups
}
