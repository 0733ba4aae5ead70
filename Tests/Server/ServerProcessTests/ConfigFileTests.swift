import Documents
import EtcdAPI
import Logging
import TestSupport
import Testing

@testable import ServerProcess

@Suite("The server's config file", .timeLimit(.minutes(5)))
struct ConfigFileTests {
  /// The keys and the style of etcd's own sample file.
  private static let sample = """
    # A node.

    name: 'node-a'   # in quotes
    data-dir:
    wal-dir:
    snapshot-count: 10000
    heartbeat-interval: 100
    election-timeout: 1000
    quota-backend-bytes: 0
    listen-peer-urls: http://localhost:2380
    listen-client-urls: http://localhost:2379,http://127.0.0.1:2378
    max-snapshots: 5
    max-wals: 5
    cors:
    initial-advertise-peer-urls: http://localhost:2380
    advertise-client-urls: http://localhost:2379
    discovery:
    discovery-fallback: 'proxy'
    discovery-proxy:
    discovery-srv:
    initial-cluster: "node-a=http://localhost:2380"
    initial-cluster-token: 'etcd-cluster'
    initial-cluster-state: 'new'
    strict-reconfig-check: false
    enable-pprof: true
    proxy: 'off'
    proxy-failure-wait: 5000

    client-transport-security:
      # Indented by two.
      cert-file: /etc/a.pem
      key-file:
      client-cert-auth: false
      trusted-ca-file: "ca \\"x\\".pem"
      auto-tls: false

    peer-transport-security:
      cert-file: /etc/peer.pem
      client-cert-auth: true
      allowed-cn: peer
      allowed-hostname:

    self-signed-cert-validity: 1
    log-level: debug
    logger: zap
    log-outputs: [stderr]
    force-new-cluster: false
    auto-compaction-mode: periodic
    auto-compaction-retention: "1"
    cipher-suites: [
      TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
      TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
    ]
    tls-min-version: 'TLS1.2'
    tls-max-version: 'TLS1.3'
    """

  private func read(_ text: String) throws -> (FlagValues, unknown: [String]) { try read(Array(text.utf8)) }

  private func read(_ bytes: [UInt8]) throws -> (FlagValues, unknown: [String]) {
    var unknown: [String] = []
    let values = try ConfigFileReader.read(bytes, name: "etcd.yml") { _, message, metadata in
      unknown.append("\(message) \(metadata["key"]!) \(metadata["place"]!)")
    }
    return (values, unknown)
  }

  private func refusal(_ text: String) -> String? {
    do {
      _ = try read(text)
      return nil
    } catch { return (error as? EtcdError)?.message }
  }

  @Test("All keys of etcd's sample file are read")
  func sample() throws {
    let (values, unknown) = try read(Self.sample)
    #expect(unknown == [])
    #expect(values["name"] == "node-a")
    #expect(values["data-dir"] == nil)
    #expect(
      values.uncheckedSettings.listenClientURLs.map(\.text) == ["http://127.0.0.1:2378", "http://localhost:2379"])
    #expect(values["cert-file"] == "/etc/a.pem")
    #expect(values["trusted-ca-file"] == "ca \"x\".pem")
    #expect(values["peer-cert-file"] == "/etc/peer.pem")
    #expect(values["peer-cert-allowed-cn"] == "peer")
    #expect(values.uncheckedSettings.peers.requiresCertificate)
    #expect(!values.uncheckedSettings.clients.requiresCertificate)
    #expect(values["auto-compaction-retention"] == "1")
    #expect(values.uncheckedSettings.cipherSuites.count == 2)
    #expect(values.uncheckedSettings.log.outputs == ["stderr"])
    #expect(values.source(of: FlagTable.flag("name")!) == .configFile)
  }

  @Test("The file can be JSON")
  func json() throws {
    let (values, unknown) = try read(
      """
      {"name": "a\\u00e9\\ud83d\\ude00", "client-transport-security": {"client-cert-auth": true, "cert-file": null},
       "log-outputs": ["stdout", "a.log"], "max-txn-ops": 7}
      """)
    #expect(unknown == [])
    #expect(values["name"] == "aé😀")
    #expect(values.uncheckedSettings.clients.requiresCertificate)
    #expect(values["cert-file"] == nil)
    #expect(values.uncheckedSettings.log.outputs == ["stdout", "a.log"])
    #expect(values.uncheckedSettings.node.maxTxnOps == 7)
  }

  @Test("Allowed names are a list, and one of them may contain a comma")
  func allowedNames() throws {
    func names(_ value: String) throws -> [String] {
      try read("peer-transport-security:\n  allowed-cn: \(value)").0.uncheckedSettings.peers.allowedCommonNames ?? []
    }
    #expect(try names("[a, 'Example, Inc.']") == ["a", "Example, Inc."])
    #expect(try names("Example, Inc.") == ["Example, Inc."])
    // It would allow every name.
    #expect(throws: EtcdError.self) { try names("['']") }

    var flags = FlagValues()
    flags.set(FlagTable.flag("peer-cert-allowed-cn")!, to: "a,b", from: .commandLine)
    #expect(flags.uncheckedSettings.peers.allowedCommonNames == ["a", "b"])
  }

  @Test("Every key by which etcd keeps a certificate out has its effect")
  func limitsOfCertificates() throws {
    let (values, unknown) = try read(
      """
      client-transport-security: {cert-file: a, key-file: b, allowed-cn: [joe], crl-file: clients.der}
      peer-transport-security: {cert-file: a, key-file: b}
      ClientTLSInfo: {CRLFile: clients.der, AllowedHostname: a.example}
      PeerTLSInfo: {CRLFile: peers.der, AllowedCN: "a,b", CertFile: overwritten}
      """)
    #expect(unknown == ["unrecognized key in the configuration file PeerTLSInfo.CertFile etcd.yml:4:53"])
    let (settings, logger) = (try ServerSettings(values), LogLines().logger)
    let (clients, peers) = (try settings.clientTLS(logger), try settings.peerTLS(logger))
    #expect(clients?.allowedCommonNames == ["joe"] && clients?.allowedHostnames == ["a.example"])
    #expect(clients?.revocationFile == "clients.der")
    #expect(peers?.revocationFile == "peers.der" && peers?.allowedCommonNames == ["a,b"])
  }

  @Test("A list below its key may be indented or not")
  func blockLists() throws {
    for text in ["log-outputs:\n- stdout\n- a\nname: b", "log-outputs:\n  - stdout\n  - 'a'\nname: b\n"] {
      let (values, _) = try read(text)
      #expect(values.uncheckedSettings.log.outputs == ["stdout", "a"])
      #expect(values["name"] == "b")
    }
  }

  @Test("A duration is a number of nanoseconds, as in etcd, or in the notation of the flag")
  func durations() throws {
    #expect(try read("grpc-keepalive-min-time: 5000000000").0.uncheckedSettings.limits.minPingInterval == .seconds(5))
    #expect(try read("grpc-keepalive-min-time: 5s").0.uncheckedSettings.limits.minPingInterval == .seconds(5))
  }

  @Test("All of YAML's words for true and false are read")
  func truth() throws {
    #expect(try read("force-new-cluster: yes").0.uncheckedSettings.node.forcesNewCluster)
    #expect(try !read("pre-vote: Off").0.uncheckedSettings.node.hasPreVote)
  }

  @Test("A file without content has no settings", arguments: ["", "\n", "# nothing\n", "---\n", "---\n# x\n..."])
  func empty(_ text: String) throws {
    #expect(try read(text).0 == FlagValues())
  }

  @Test("An unknown key is ignored, and logged with its position")
  func unknownKey() throws {
    let (values, unknown) = try read("name: a\nnmae: b\nclient-transport-security:\n  nope: 1\n")
    #expect(values["name"] == "a")
    #expect(
      unknown == [
        "unrecognized key in the configuration file nmae etcd.yml:2:1",
        "unrecognized key in the configuration file client-transport-security.nope etcd.yml:4:3",
      ])
  }

  @Test(
    "Errors contain line and column",
    arguments: [
      ("name: a\nmax-txn-ops: x", #"etcd.yml:2:14: invalid value "x" for max-txn-ops: parse error"#),
      ("name: *a", "etcd.yml:1:7: no value above has the anchor &a"),
      ("name: |a", "etcd.yml:1:8: did not find expected comment or line break while scanning a block scalar"),
      (
        "data-dir: >\n  a\n",
        """
        etcd.yml:1:11: the value of data-dir has a line break; to remove a trailing line break, use >- instead of \
        > or |
        """
      ),
      ("name: !a b", "etcd.yml:1:7: the tag !a is unknown; a value that begins with ! needs quotes"),
      ("name: a\n\twal-dir: b", "etcd.yml:2:1: the line is indented with a tab; use spaces"),
      ("name: a\nName: b", "etcd.yml:2:1: Name is given twice"),
      ("name: 'a", "etcd.yml:1:7: the quote is never closed"),
      (
        "name: \"a\\q\"",
        "etcd.yml:1:9: this is not a valid escape; within single quotes, a backslash stands for itself"
      ),
      ("log-outputs: [a, b", "etcd.yml:1:14: the [ is never closed"),
      ("name: [a]", "etcd.yml:1:7: name takes one value, not a list"),
      (
        "name: a\n  data-dir: b",
        "etcd.yml:2:11: a key can't begin here: check the indentation, or put a value with a colon in quotes"
      ),
      (
        "name: a # b\n  c",
        "etcd.yml:2:3: expected a key: check the indentation, and that nothing follows a closing quote"
      ),
      ("name:a\ndata-dir: b", "etcd.yml:1:1: a space is missing after the colon in name:a"),
      ("data-dir: b\nname:a", "etcd.yml:2:1: a space is missing after the colon in name:a"),
      ("name:a", "etcd.yml:1:1: a space is missing after the colon in name:a"),
      ("# a\nETCD_NAME=a\nETCD_DATA_DIR=b", "etcd.yml:2:1: the file has environment variables instead of YAML"),
      ("name: a\u{1}", "etcd.yml:1:8: control characters (1) aren't allowed"),
      ("name: 'a' b", "etcd.yml:1:11: expected a key: check the indentation, and that nothing follows a closing quote"),
      ("just words", "etcd.yml:1:1: expected a YAML mapping of settings"),
      ("- a", "etcd.yml:1:1: expected a YAML mapping of settings"),
      ("name a", "etcd.yml:1:1: expected a YAML mapping of settings"),
      ("name: a\nwords", "etcd.yml:2:1: expected a colon and a space after the key words"),
      ("name: a\n---\nname: b", "etcd.yml:3:1: only one document is supported"),
      (
        "client-transport-security: a",
        "etcd.yml:1:28: client-transport-security must be a mapping; indent its settings on the following lines"
      ),
      ("name:\n  first: a", "etcd.yml:2:3: name takes one value, not a mapping"),
    ])
  func refusals(_ text: String, _ expected: String) {
    #expect(refusal(text) == expected)
  }

  @Test("A hash starts a comment only after a space, and a colon ends a key only before one")
  func plainScalars() throws {
    let (values, _) = try read("name: a#b:c # d\ndata-dir: 'it''s' # e")
    #expect(values["name"] == "a#b:c")
    #expect(values["data-dir"] == "it's")
  }

  @Test("Line breaks of Windows and old Macs are read", arguments: ["\r\n", "\r"])
  func lineEnds(_ end: String) throws {
    let (values, _) = try read(["name: a", "log-outputs:", "  - stdout", ""].joined(separator: end))
    #expect(values["name"] == "a")
    #expect(values.uncheckedSettings.log.outputs == ["stdout"])
  }

  @Test("The file can be in UTF-8 or UTF-16")
  func encodings() throws {
    let text = "name: ä"
    let little = text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
    let big = text.utf16.flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] }
    for bytes in [[0xef, 0xbb, 0xbf] + Array(text.utf8), [0xff, 0xfe] + little, [0xfe, 0xff] + big] {
      #expect(try read(bytes).0["name"] == "ä")
    }
    #expect(throws: EtcdError.self) { try read(Array("name: ".utf8) + [0xe4]) }
    #expect(throws: EtcdError.self) { try read(little) }
  }

  @Test("As in etcd, the case of keys is ignored")
  func capitals() throws {
    let (values, unknown) = try read("Name: a\nDATA-DIR: b\nClient-Transport-Security:\n  Auto-TLS: true")
    #expect(unknown == [])
    #expect(values["name"] == "a")
    #expect(values["data-dir"] == "b")
    #expect(values.uncheckedSettings.clients.isGenerated)
  }

  /// The expected values are those that etcd 3.5.1 logs for the same files.
  @Test(
    "A value can span several lines",
    arguments: [
      ("name: a\n  b", "a b"), ("name:\n  a\n\n  b\n", "a\nb"), ("name: 'a\n  b'", "a b"), ("name: 'a\n\n  b'", "a\nb"),
      ("name: \"a,\\\n    b\"", "a,b"), ("name: >-\n  a,\n  b\n", "a, b"), ("name: |-\n  a\n  b\n", "a\nb"),
      ("name: >\n  a\n", "a\n"), ("name: |+\n  a\n\n\n", "a\n\n\n"), ("name: >\n  a\n    b\n  c\n", "a\n  b\nc\n"),
      ("name: >2\n   a\n", " a\n"), ("name: >-\n  a\n\n  b\ndata-dir: c", "a\nb"),
    ])
  func severalLines(_ text: String, _ expected: String) throws {
    #expect(try Document(configuration: text)["name"]?.string == expected)
  }

  @Test("As in etcd, the last of two equal keys counts, and tags are read")
  func repeated() throws {
    let (values, warnings) = try read("name: a\nname: !!str 007")
    #expect(values["name"] == "007")
    #expect(
      warnings == ["ignored key in the configuration file, because it is repeated later in the file name etcd.yml:1:1"])
  }

  @Test(
    "A file that is not YAML is refused, as by etcd",
    arguments: [
      "name: a\n\t# b\n\t\ndata-dir: b", "%FOO\nname: a", "--- name: a", "log-outputs:\n- \tb\nname: a",
      "data-dir: &x.y a\nname: *x.y", "name: a\ndata-dir: \"\\ud83d\\ude00\"", "# \u{92}\nname: a # \u{92}",
    ])
  func invalidYAML(text: String) {
    #expect(throws: (any Error).self) { try read(text) }
  }

  @Test("--initial-cluster can span several lines", arguments: [">-", ">", "|", ""])
  func longCluster(_ style: String) throws {
    let (values, _) = try read("initial-cluster: \(style)\n  a=http://a:1,\n  b=http://b:1\nname: b")
    #expect(try InitialCluster(values.uncheckedSettings.initialCluster).initialMembers.map(\.name) == ["a", "b"])
    #expect(values["name"] == "b")
  }

  @Test("Anchors, aliases and merge keys are read")
  func anchors() throws {
    let (values, unknown) = try read(
      """
      name: &name a
      initial-cluster-token: *name
      client-transport-security: &tls
        cert-file: a.pem
        client-cert-auth: false
      peer-transport-security:
        <<: *tls
        client-cert-auth: true
      """)
    #expect(unknown == [])
    #expect(values["initial-cluster-token"] == "a")
    #expect(values["peer-cert-file"] == "a.pem")
    #expect(!values.uncheckedSettings.clients.requiresCertificate)
    #expect(values.uncheckedSettings.peers.requiresCertificate)
  }

  @Test(
    "All of YAML's notations for numbers are read",
    arguments: [("8e9", 8_000_000_000), ("0x10", 16), ("010", 8), ("1_000", 1000), ("1000.0", 1000), ("08", 8)])
  func numbers(_ text: String, _ expected: Int) throws {
    #expect(try read("snapshot-count: \(text)").0.uncheckedSettings.node.snapshotCount == expected)
    #expect(refusal("snapshot-count: 1000.5")?.hasSuffix("for snapshot-count: parse error") == true)
  }

  @Test("Random text never crashes the reader")
  func hostileText() {
    let pieces = [
      "a", ":", " ", "\n", "-", "[", "]", "{", "}", ",", "'", "\"", "#", "\\", "\t", "---", "  ", "u00", "é", "|", ">",
      "&",
      "*", "<<", "\r",
    ]
    var random = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<TestTier.count(everyday: 300, merge: 3000) {
      let text = (0..<Int.random(in: 0..<12, using: &random)).map { _ in pieces.randomElement(using: &random)! }
        .joined()
      _ = refusal(text)
    }
  }

  @Test("A file that is no configuration is refused quickly")
  func wrongFile() async throws {
    let folder = TemporaryFolder()
    let large = try folder.write(String(repeating: "x", count: 2 << 20), to: "large.yml")
    let output = try await Program.run(Program.etch, ["serve", "--config-file", large])
    #expect(output.status == 1 && output.errorText.contains("the file is larger than 1 MiB"), "\(output)")
    for opening in ["[", "{a: ", "- "] {
      let text = "name: " + (opening == "- " ? "\n" : "") + String(repeating: opening, count: 100_000)
      #expect(refusal(text)?.contains("more than 100 mappings and lists are nested here") == true, "\(opening)")
    }
    // A log, for example.
    let factor = try await growth(from: 300) { _ = refusal(String(repeating: "one two three\n", count: $0)) }
    #expect(factor < 30)
  }
}
