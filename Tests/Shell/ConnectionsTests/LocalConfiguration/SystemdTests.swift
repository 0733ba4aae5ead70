import Diagnosis
import TestSupport
import Testing

@testable import Connections

@Suite("--local follows a unit as systemd does")
struct SystemdTests {
  private let machine = StagedMachine()

  init() throws {
    try machine.write(
      """
      [Service]
      Environment=ETCD_NAME=packaged ETCD_DATA_DIR=%S/%N/default
      EnvironmentFile=-/etc/default/%p
      ExecStart=/usr/bin/etcd $DAEMON_ARGS
      """, to: "/lib/systemd/system/etcd.service")
    try machine.write("# ETCD_NAME=", to: "/etc/default/etcd")
  }

  private func cluster(in file: String? = nil) async throws -> ConfiguredCluster {
    var search = ConfigurationSearch(reader: LocalFileReader(), root: machine.root.path)
    return try await search.cluster(in: file.map { .file(machine.root.path + $0) } ?? .knownLocations)
  }

  @Test(
    "Any of the service's files leads to all of them",
    arguments: [nil, "/etc/default/etcd", "/lib/systemd/system/etcd.service"])
  func allFiles(file: String?) async throws {
    try machine.write("ETCD_NAME=a\nexport ETCD_DATA_DIR=/ignored", to: "/etc/default/etcd")
    let found = try #require(try await cluster(in: file).installation)
    #expect(found.name == "a" && found.dataDirectory == machine.root.file("var/lib/etcd/default"))
    #expect(found.manager == .systemd(unit: "etcd.service"))
  }

  @Test("The administrator's unit hides the package's, and its environment file")
  func precedence() async throws {
    try machine.write(
      #"""
      [Service]
      WorkingDirectory=/srv
      EnvironmentFile=/etc/etcd/*.conf
      ExecStart=/bin/sh -c "N=$(nproc) etcd --name=\"${UNSET}\" --data-dir=\"${DIR}\" --listen-client-urls=\"${URL}\""
      """#, to: "/etc/systemd/system/etcd.service")
    try machine.write("DIR=data\nURL=http://127.0.0.1:7", to: "/etc/etcd/etcd.conf")
    for unused in ["", "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:8"] {
      try machine.write(unused, to: "/etc/default/etcd")
      let found = try await cluster()
      #expect(
        found.urls == ["http://127.0.0.1:7"] && found.installation?.dataDirectory == machine.root.file("srv/data"))
    }
  }

  @Test("A path with a variable that the unit doesn't set is refused where it is needed")
  func unknownVariable() async throws {
    try machine.write(
      """
      [Service]
      StateDirectory=etcd
      ExecStart=/usr/bin/etcd --name a${UNSET} ${MORE} --data-dir ${STATE_DIRECTORY}/data \\
        --listen-client-urls https://127.0.0.1:1 --trusted-ca-file=${CREDENTIALS_DIRECTORY}/ca.pem
      """, to: "/etc/systemd/system/etcd.service")
    let found = try #require(try await cluster().installation)
    #expect(found.name == "a" && found.dataDirectory == nil)

    let snapshot = machine.root.file("b.db")
    _ = try await etch("--nodes", "1", "-c", "put a 1", "-c", "snapshot save \(snapshot)")
    let restore = ["snapshot", "restore", snapshot, "--member", "node-1", "--dry-run"]
    let refused = try await machine.etch(restore)
    #expect(refused.status != 0 && refused.errorText.contains("cannot evaluate ${STATE_DIRECTORY}/data"), "\(refused)")
    let named = try await machine.etch(restore + ["--data-dir", machine.root.file("data")])
    #expect(named.status == 0, "\(named)")

    let withoutCA = try await machine.etch(["--local", "get", "a"])
    #expect(withoutCA.errorText.contains("cannot evaluate ${CREDENTIALS_DIRECTORY}/ca.pem"), "\(withoutCA)")
    let withCA = try await machine.etch(["--local", "--cacert", "absent.pem", "get", "a"])
    #expect(withCA.errorText.contains("absent.pem") && !withCA.errorText.contains("evaluate"), "\(withCA)")
  }

  @Test("An empty line ends a continued line, and a comment doesn't")
  func continuation() throws {
    let unit = SystemdUnit("[Service]\nExecStart=etcd \\\n# note\n --name a \\\n\nEnvironment=ETCD_DATA_DIR=/d")
    let file = try unit.configuration(with: [])
    #expect(file.flags == ["name": "a"] && file[etcdFlag: "data-dir"] == "/d")
  }

  @Test("Drop-ins apply in order of name, and only within [Service]")
  func dropIns() async throws {
    let steps = [
      ("/lib", "20.conf", "Service", "a", "a"), ("/etc", "10.conf", "Service", "b", "a"),
      ("/run", "20.conf", "Service", "c", "c"), ("/etc", "30.conf", "Unit", "d", "c"),
      ("/etc", "40.conf.bak", "Service", "e", "c"),
    ]
    for (top, file, section, name, expected) in steps {
      try machine.write(
        "[\(section)]\nEnvironment=ETCD_NAME=\(name)", to: "\(top)/systemd/system/etcd.service.d/\(file)")
      #expect(try await cluster().installation?.name == expected)
    }
  }

  /// The expected values are those that systemd 252 passes to a service.
  @Test(
    "Environment files follow systemd's rules",
    arguments: [
      ("a", "a"), ("it's here", "it's here"), ("a;b", "a;b"), ("a # b", "a # b"), ("  a  b  ", "a  b"),
      ("$OTHER", "$OTHER"),
      (#""a" 'b' c"d""#, #"abc"d""#), (#""a\"\b""#, #"a"\b"#), (#"'a\b'"#, #"a\b"#), (#"a\b\ "#, "ab "),
      ("a\\\nb", "ab"),
      ("'a\nb'", "a\nb"), ("a\r", "a"),
    ])
  func environmentSyntax(written: String, expected: String) async throws {
    try machine.write("no assignment\nOTHER=1\nETCD_NAME = \(written)\n;ETCD_NAME=x\n", to: "/etc/default/etcd")
    for file in [nil, "/etc/default/etcd"] {
      #expect(try await cluster(in: file).installation?.settings["name"] == expected)
    }
  }

  @Test("A drop-in for all services applies, but doesn't receive etcd's settings")
  func genericDropIn() async throws {
    try machine.write(
      "[Service]\nUnsetEnvironment=ETCD_NAME\nEnvironmentFile=", to: "/etc/systemd/system/service.d/a.conf")
    let found = try #require(try await cluster().installation)
    #expect(found.name == nil && found.settingsFile?.path.hasSuffix("/etcd.service") == true)
  }

  @Test("etch's own service is used if only it is enabled")
  func ownService() async throws {
    try machine.write("ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:7", to: "/etc/default/etcd")
    try machine.write("[Service]\nExecStart=/usr/bin/etch serve", to: "/lib/systemd/system/etch.service")
    for (enabled, expected) in [("other", "etcd"), ("etch", "etch"), ("etcd", "etcd")] {
      try machine.write("", to: "/etc/systemd/system/multi-user.target.wants/\(enabled).service")
      #expect(try await cluster().installation?.manager == .systemd(unit: "\(expected).service"))
    }
  }

  @Test("An untouched package doesn't hide a static pod, and a copy of the pod's manifest is noticed")
  func staticPod() async throws {
    try Distribution.kubeadm.stage(on: machine, url: "https://127.0.0.1:7")
    #expect(try await cluster().installation?.duplicateManifests == [])
    let manifest = "etc/kubernetes/manifests/etcd.yaml"
    let copy = try machine.write(machine.root.read(manifest), to: "/\(manifest).backup")
    #expect(try await cluster().installation?.duplicateManifests == [copy])
  }
}
