import Testing

@testable import EtcdShell
@testable import ShellHelp
@testable import ShellCore
@testable import ShellLanguage

@Suite("help shows the section for a pasted error or a title")
struct HelpSectionTests {
  /// Each line has an error, and advice that the answer must contain.
  private static let errors = """
    Error: etcdserver: mvcc: database space exceeded => fix nospace
    etcdserver: mvcc: required revision has been compacted => --auto-compaction-retention
    etcdserver: mvcc: required revision is a future revision => restored
    Error: context deadline exceeded => --command-timeout
    etcdserver: request timed out, possibly due to previous leader failure => quorum
    rpc error: code = Unavailable desc = etcdserver: no leader => election
    etcdserver: leader changed => health 1m
    etcdserver: request is too large => --max-request-bytes
    grpc: received message larger than max (5242880 vs. 4194304) => bigkeys
    etcdserver: too many operations in txn request => --max-txn-ops
    etcdserver: too many requests => hotkeys
    etcdserver: requested lease not found => lease grant
    etcdserver: permission denied => role grant-permission
    user name is empty => --user NAME
    etcdserver: authentication failed, invalid user ID or password => user passwd
    etcdserver: invalid auth token => expired
    etcdserver: unhealthy cluster => member remove
    etcdserver: Peer URLs already exists => member replace
    x509: certificate signed by unknown authority => --cacert
    x509: certificate has expired or is not yet valid => clocks
    x509: certificate is valid for 10.0.0.1, not 127.0.0.1 => --server-name
    remote error: tls: bad certificate => --cert
    tls: first record does not look like a TLS handshake => https://
    context deadline exceeded: dial tcp 127.0.0.1:2379: connect: connection refused => --listen-client-urls
    request cluster ID mismatch (got 1a want 2b) => --initial-cluster-state
    member 8e9e05c52164694d has already been bootstrapped => --data-dir
    {"level":"warn","msg":"apply request took too long","took":"212ms"} => health 1m
    leader failed to send out heartbeat on time => disk
    walpb: crc mismatch => corrupt
    """

  private func help(_ query: some StringProtocol) throws -> String {
    try HelpPage(table: .standard).text(for: query.split(separator: " ").map { Word(String($0)) })
  }

  @Test(arguments: errors.split(separator: "\n"))
  func pastedError(line: Substring) throws {
    let parts = line.split(separator: " => ")
    let text = try help(parts[0])
    #expect(text.contains(parts[1]) && !text.contains("Related commands"), "\(text)")
  }

  @Test("No error on the page hides a later one")
  func order() throws {
    #expect(!KnownError.all.isEmpty)
    for error in KnownError.all {
      for text in error.texts { #expect(try help(text).hasPrefix(error.heading + "\n"), "\(text)") }
    }
  }

  @Test(arguments: [
    ("Rotating the CA", "Add the new CA"), ("restoring individual keys", "--with backup.db"),
    ("forgot root password", "user passwd root"), ("I forgot my root password", "user passwd root"),
  ])
  func title(query: String, content: String) throws { #expect(try help(query).contains(content)) }

  @Test(
    "A section that only mentions the words is listed, and not printed",
    arguments: [
      ("remove node", "member remove"), ("delete node", "member list"), ("keep data", "serving"),
      ("license", "kubernetes"), ("colors", ":set"), ("multi line", "put"),
    ])
  func onlyListed(query: String, answer: String) throws {
    let text = try help(query)
    #expect(text.hasPrefix("Related ") && text.contains("\n  help \(answer) "), "\(text)")
  }

  @Test(arguments: [
    ("exit codes", "Error handling and exit codes"), ("slow requests", "Slow requests and high latency"),
    ("run script", "Running a script"), ("dry run", "Previewing changes with a dry run"),
    ("replace text in many keys", "Replacing text"), ("change one JSON field", "Editing a value"),
    ("keys that expire soon", "Finding keys"), ("keys without a lease", "Finding keys"),
    ("save output", "Saving output"), ("clipboard", "Saving output"),
  ])
  func wordsOfHeading(query: String, heading: String) throws { #expect(try help(query).hasPrefix(heading)) }

  @Test("A link to a section names the command that shows only that section")
  func link() throws {
    let text = try help("crc mismatch").split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(text.contains("(help clusters replacing a member)"))
  }
}
