import Foundation
import TestSupport
import Testing

@Suite("Instructions follow the way that a member is installed", .timeLimit(.minutes(5)))
struct InstallationTests {
  private let machine = StagedMachine()
  private static let cluster = "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380"

  private var snapshot: String { machine.root.file("backup.db") }
  private var data: String { machine.root.file("var/lib/etcd") }

  init() async throws {
    _ = try await machine.etch([
      "--nodes", "1", "-c", "put /custom/namespaces/kube-system 1", "-c", "snapshot save \(snapshot)",
    ])
  }

  private func restore(_ member: String, into directory: String, _ flags: [String] = []) async throws -> Program.Output
  {
    try await machine.etch(
      ["snapshot", "restore", snapshot, "--member", member, "--data-dir", directory, "--initial-cluster", Self.cluster]
        + flags, variables: ["SUDO_USER": "ann"])
  }

  private func installUnit() throws {
    try machine.write(
      """
      [Unit]
      Description=Ann's etcd
      [Service]
      EnvironmentFile=-/etc/absent
      EnvironmentFile=/etc/etcd.conf
      ExecStart=/bin/etcd --name a --listen-client-urls ${URLS} \\
        --initial-advertise-peer-urls http://10.0.0.1:2380
      """, to: "/etc/systemd/system/etcd.service")
    try machine.write("URLS=http://127.0.0.1:1\nETCD_DATA_DIR=/var/lib/etcd", to: "/etc/etcd.conf")
  }

  @Test("A systemd unit gets its settings from its environment files, and its steps use systemctl")
  func systemd() async throws {
    try installUnit()
    #expect(
      try await machine.etch(["--local", "get", "a"], variables: .defaultTimeouts).errorText.contains(
        "etcd at http://127.0.0.1:1"))
    let steps = try await restore("a", into: data).errorText
    #expect(steps.contains("run: sudo systemctl stop etcd.service"), "\(steps)")
    #expect(steps.contains("run: sudo systemctl start --no-block") && steps.contains("--within 2m\n"), "\(steps)")
  }

  @Test("A dry run prints the steps, and writes nothing", arguments: [[], ["--move-old-data"]])
  func dryRun(flags: [String]) async throws {
    try installUnit()
    let output = try await restore("a", into: data, ["--dry-run"] + flags)
    #expect(output.status == 0 && output.errorText.contains("systemctl stop etcd.service"), "\(output)")
    #expect(!FileManager.default.fileExists(atPath: data))
  }

  @Test("A second restore goes past the first one's revision, and another member's directory is refused")
  func secondRestore() async throws {
    try installUnit()
    #expect(try await restore("b", into: data).errorText.contains("data directory of a, not of b"))
    #expect(try await restore("a", into: data).status == 0)
    let inPlace = try await restore("a", into: data)
    #expect(inPlace.status == 1 && !inPlace.errorText.contains("2000000000"), "the steps must not change")
    let beside = try await restore("a", into: data + "2", ["--warnings-as-errors"])
    #expect(beside.status == 128 && beside.errorText.contains("--bump-revision 2000000000"), "\(beside)")
  }

  @Test("A distribution's own procedure is named instead", arguments: [Distribution.k3s, .rke2])
  func distribution(_ distribution: Distribution) async throws {
    try machine.write("name: a\ndata-dir: /db", to: "/var/lib/rancher/\(distribution)/server/db/etcd/config")
    let text = try await restore("a", into: data).errorText
    #expect(text.contains("in its documentation") && !text.contains("Remaining steps"), "\(text)")
  }

  @Test("--move-old-data keeps the old data, moves only the named member's, and can be repeated")
  func movingOldData() async throws {
    try installUnit()
    func names() throws -> [String] { try FileManager.default.contentsOfDirectory(atPath: data).sorted() }
    #expect(try await restore("a", into: data, ["--bump-revision", "0"]).status == 0)
    let old = try Data(contentsOf: URL(filePath: "\(data)/member/snap/db"))
    #expect(try await restore("b", into: data, ["--move-old-data"]).status == 1 && names() == ["member"])
    for expected in ["moved the old data", "nothing to do"] {
      let output = try await restore("a", into: data, ["--move-old-data"])
      #expect(output.status == 0 && output.errorText.contains(expected), "\(output)")
      #expect(try names() == ["member", "old-data-1"])
    }
    #expect(try Data(contentsOf: URL(filePath: "\(data)/old-data-1/member/snap/db")) == old)
  }

  @Test("Without a configuration, the data itself must show whose it is, and the snapshot is verified first")
  func withoutConfiguration() async throws {
    #expect(try await restore("a", into: data, ["--bump-revision", "0"]).status == 0)
    #expect(try await restore("b", into: data, ["--move-old-data"]).errorText.contains("belongs to a at"))
    try machine.write("damaged", to: "/backup.db")
    #expect(try await restore("a", into: data, ["--move-old-data"]).status != 0)
    #expect(try FileManager.default.contentsOfDirectory(atPath: data) == ["member"])
  }
}
