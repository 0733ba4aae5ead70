import Documents
import EtcdAPI
import Keyspace
import TestSupport
import Testing

@testable import Connections
@testable import ShellCore

@Suite("The files that --local reads", .timeLimit(.minutes(5)))
struct ConfigurationFileTests {
  private static let url = "https://127.0.0.1:7"

  private func cluster(_ text: String) throws -> ConfiguredCluster {
    let values = ConfigurationValues(file: try ConfigurationFile(Array(text.utf8)), path: "/etc/file", root: "")
    return try ConfiguredCluster(values, at: ConfigurationLocation(path: values.path))
  }

  private static let spellings: [String] = [
    "ETCD_LISTEN_CLIENT_URLS=URL_\nETCD_TRUSTED_CA_FILE=/my pki/ca",
    "# it's here\n  export ETCDCTL_ENDPOINTS='URL_' # this one\nexport ETCDCTL_CACERT=\"/my pki/ca\"\n",
    "#!/bin/sh\nset -a\nD=/my\\ pki; export ETCDCTL_ENDPOINTS=URL_ ETCDCTL_CACERT=\"${D}/ca\"\n",
    "; old\nETCD_LISTEN_CLIENT_URLS = \"https://0.0.0.0:7\"\nETCD_TRUSTED_CA_FILE= '/my pki/ca'\n",
    "DAEMON_ARGS=\"--debug --listen-client-urls URL_ \\\n  -trusted-ca-file='/my pki/ca'\"\n",
    "--listen-client-urls\nhttps://[::]:7\n--trusted-ca-file \"/my pki/ca\"\n",
    "[Service]\nEnvironment=\"ETCD_TRUSTED_CA_FILE=/my pki/ca\"\nExecStart=/bin/etcd \\\n"
      + " --initial-cluster a=b --listen-client-urls URL_\n",
    "---\n# etcd\nlisten-client-urls: 'URL_'\nclient-transport-security:\n  cert-file:\n  trusted-ca-file: /my pki/ca\n",
    #"{"spec": {"containers": [{"args": ["--etcd-servers", "URL_", "--etcd-cafile=/my pki/ca"]}]}}"#,
    """
    spec:
      containers:
      - {name: backup, args: [--data-dir=/backup]}
      - name: etcd
        env: [{name: ADDRESS, value: "URL_"}]
        command: [/bin/sh, -c, "exec etcd --listen-client-urls $(ADDRESS) --trusted-ca-file /certs/ca"]
        volumeMounts: [{name: pki, mountPath: /certs/}]
      volumes: [{name: pki, hostPath: {path: /my pki}}]
    """,
  ]

  @Test("A file gives the same settings however it was written and saved", arguments: spellings)
  func spelling(template: String) throws {
    let text = template.replacing("URL_", with: Self.url)
    for saved in [text, "\u{feff}" + text.replacing("\n", with: "\r\n")] {
      let found = try cluster(saved)
      #expect(found.urls == [Self.url] && found.caFile == "/my pki/ca")
    }
  }

  @Test(
    "A file whose meaning is uncertain is an error",
    arguments: [
      "ETCDCTL_ENDPOINTS=\"a:1", "ETCDCTL_ENDPOINTS=$HOST:1", "ETCDCTL_ENDPOINTS=`hostname`", "ETCDCTL_CERT=/a",
      "ETCD_LISTEN_CLIENT_URLS=a:1", "if true; then\nETCDCTL_ENDPOINTS=a:1\nfi", ". /etc/other", "a: [",
    ])
  func uncertain(text: String) {
    #expect(throws: Document.Flaw.self) { try cluster(text) }
  }

  @Test("The metrics URL is used only for the configured member")
  func metrics() async throws {
    let found = try cluster("--listen-client-urls=http://127.0.0.1:7 --listen-metrics-urls=http://0.0.0.0:8")
    var connection = Connection()
    connection.localConfiguration = try await LocalConfiguration(found, for: connection, reader: LocalFileReader())
    connection.endpoints = ["127.0.0.1:7"]
    #expect(connection.metricsURLs == ["http://127.0.0.1:8"])
    connection.endpoints = ["127.0.0.1:9"]
    #expect(connection.metricsURLs == [])
  }

  @Test("A file is trusted only if no other user can change it")
  func trust() {
    func isTrusted(_ mode: Int, _ owner: String, _ group: String) -> Bool {
      let file = HostFile.regular([], .init(mode: mode, owner: owner, group: group, readers: ["ann"]))
      return (try? LocalFileReader().trustedContents(of: file, at: "file", remedy: "")) != nil
    }
    #expect(isTrusted(0o644, "root", "staff") && isTrusted(0o664, "ann", "ann") && isTrusted(0o600, "etcd", "etcd"))
    #expect(!isTrusted(0o664, "root", "staff") && !isTrusted(0o644, "bob", "bob") && !isTrusted(0o646, "ann", "ann"))
  }

  @Test("One command reads all files on an SSH host, whatever their names")
  func remoteScript() async throws {
    let machine = StagedMachine()
    let text = String(repeating: "a line\n", count: 50)
    let path = try machine.write(text, to: "/it's $HOME; *")
    var commandCount = 0
    var reader = SSHFileReader(destination: "host", report: { Issue.record("\($0)") }) { words in
      commandCount += 1
      let output = try await Program.run(words[0], Array(words.dropFirst()))
      return (Array("Welcome".utf8) + output.stdout, output.errorText)
    }
    let files = try await reader.read([machine.root.file("missing"), path])
    #expect(files[0].isMissing && commandCount == 1)
    #expect(try reader.trustedContents(of: files[1], at: path, remedy: "") == Array(text.utf8))
  }

  @Test("Clusters with the same ID at 127.0.0.1 are told apart by their SSH host")
  func identity() {
    func identity(_ host: String?, peer: String = "localhost") -> ClusterIdentity {
      var connection = Connection()
      connection.sshDestination = host
      var list = MemberListResponse()
      list.header.clusterID = 1
      list.members = [.with { $0.peerUrls = ["http://\(peer):2380"] }]
      var identity = connection.clusterIdentity
      identity.add(list)
      return identity
    }
    #expect(identity("a").isCertainly(identity("root@a")))
    for other in [identity("b"), identity(nil)] {
      #expect(!identity("a").mayBe(other) && !identity("a").isCertainly(other))
    }
    #expect(identity("a", peer: "10.0.0.1").mayBe(identity("b", peer: "10.0.0.1")))
  }
}
