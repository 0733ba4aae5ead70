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
    #expect(steps.contains("&& sudo systemctl start --no-block") && steps.hasSuffix("--within 2m\n"), "\(steps)")
  }

  @Test("A second restore goes past the first one's revision, and another member's directory is refused")
  func secondRestore() async throws {
    try installUnit()
    #expect(try await restore("b", into: data).errorText.contains("data directory of a, not of b"))
    #expect(try await restore("a", into: data).status == 0)
    let inPlace = try await restore("a", into: data)
    #expect(inPlace.status == 1 && inPlace.errorText.contains("--bump-revision 2000000000 --mark-compacted &&"))
    let beside = try await restore("a", into: data + "2", ["--warnings-as-errors"])
    #expect(beside.status == 128 && beside.errorText.contains("--bump-revision 2000000000"), "\(beside)")
  }

  @Test("A distribution's own procedure is named instead", arguments: [Distribution.k3s, .rke2])
  func distribution(_ distribution: Distribution) async throws {
    try machine.write("name: a\ndata-dir: /db", to: "/var/lib/rancher/\(distribution)/server/db/etcd/config")
    let text = try await restore("a", into: data).errorText
    #expect(text.contains("\(distribution) server --cluster-reset") && !text.contains("Remaining steps"), "\(text)")
  }
}
