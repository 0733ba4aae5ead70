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

  @Test("An untouched package doesn't hide a static pod, and a copy of the pod's manifest is noticed")
  func staticPod() async throws {
    try Distribution.kubeadm.stage(on: machine, url: "https://127.0.0.1:7")
    #expect(try await cluster().installation?.duplicateManifests == [])
    let manifest = "etc/kubernetes/manifests/etcd.yaml"
    let copy = try machine.write(machine.root.read(manifest), to: "/\(manifest).backup")
    #expect(try await cluster().installation?.duplicateManifests == [copy])
  }
}
