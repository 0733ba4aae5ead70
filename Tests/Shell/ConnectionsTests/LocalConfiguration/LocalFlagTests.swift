import Foundation
import TestSupport
import Testing

@Suite("--local", .timeLimit(.minutes(5)))
struct LocalFlagTests {
  private let machine = StagedMachine()
  private let unusedURL = "http://127.0.0.1:\(FreePort.pick())"

  private func startSecureServer() async throws -> RealEtcd {
    let certificates = TestCertificates.shared
    return try await RealEtcd.start(.etch, .init(server: certificates.server, clientAuthority: certificates.authority))
  }

  private func expectRefusal(_ arguments: [String] = ["--local", "get", "a"], saying parts: String...) async throws {
    let output = try await machine.etch(arguments)
    #expect(output.status == 128 && parts.allSatisfy(output.errorText.contains), "\(output)")
  }

  @Test("Every distribution's files lead to its server, and etch names the file")
  func distributions() async throws {
    let server = try await startSecureServer()
    defer { server.kill() }
    for distribution in Distribution.allCases {
      let machine = StagedMachine()
      // People install Debian's package just to get etcdctl.
      try machine.write("## ETCD_NAME=\"default\"\n", to: "/etc/default/etcd")
      let file = try distribution.stage(on: machine, url: server.clientURL)
      // k0s always uses port 2379.
      let endpoints = distribution == .k0s ? ["--endpoints", server.clientURL] : []
      let output = try await machine.etch(["put", "--local", "/a", "1"] + endpoints)
      #expect(output.text == "OK\n" && output.errorText.contains("using \(file) ("), "\(distribution): \(output)")
    }
  }

  @Test("Flags win over the configuration, which wins over environment variables")
  func precedence() async throws {
    let server = try await startSecureServer()
    defer { server.kill() }
    try Distribution.kubeadm.stage(on: machine, url: server.clientURL)
    let variables = ["ETCDCTL_ENDPOINTS": unusedURL, "ETCDCTL_CACERT": machine.root.file("missing")]
    #expect(try await machine.etch(["--local", "-c", "put a 1"], variables: variables).text == "OK\n")
    #expect(try await machine.etch(["-c", "put a 2"], variables: ["ETCDCTL_LOCAL": "auto"]).status == 128)

    try FileManager.default.removeItem(atPath: machine.root.file("etc/kubernetes/pki/apiserver-etcd-client.key"))
    try await expectRefusal(saying: "apiserver-etcd-client.key", "does not exist", "--cert and --key")
    let client = TestCertificates.shared.client
    let output = try await machine.etch(["--local", "--cert", client.certificate, "--key", client.key, "get", "a"])
    #expect(output.text == "a\n1\n", "\(output)")
  }

  @Test("etch doesn't guess between two files, use one that others can write, or run one")
  func refusals() async throws {
    try await expectRefusal(saying: "found no etcd configuration", "/etc/etcd.env", "/manifests/etcd.yaml")
    let first = try machine.write("ETCDCTL_ENDPOINTS=\(unusedURL)", to: "/etc/etcd.env")
    let second = try machine.write("ETCD_LISTEN_CLIENT_URLS=\(unusedURL)", to: "/etc/default/etcd")
    try await expectRefusal(saying: "found 2", first, second, "--local=FILE")
    try await expectRefusal(["--local", first], saying: "--local=\(first)")
    try await expectRefusal(["--local=", "get", "a"], saying: "must be followed by a file name")
    try await expectRefusal(["--local", "--nodes", "1"], saying: "cannot be combined")
    try await expectRefusal(["--ssh", "", "-c", "echo"], saying: "not a valid SSH destination")

    try machine.write("ETCDCTL_ENDPOINTS=\(unusedURL)", to: "/etc/etcd.env", mode: 0o606)
    try await expectRefusal(saying: "other users can write")
    try machine.write("ETCDCTL_ENDPOINTS=$(touch \(machine.root.file("ran")))", to: "/etc/etcd.env")
    try await expectRefusal(saying: "it runs a command")
    #expect(!FileManager.default.fileExists(atPath: machine.root.file("ran")))
  }

  @Test("Without the flag, etch points to it; contexts and pasted commands know it")
  func atPrompt() async throws {
    let server = try await startSecureServer()
    defer { server.kill() }
    let status = ["--endpoints", server.clientAddress, "status"]
    #expect(try await !machine.etch(status, variables: .defaultTimeouts).text.contains("--local"))
    try Distribution.kubeadm.stage(on: machine, url: server.clientURL)
    let report = try await machine.etch(status, variables: .defaultTimeouts).text
    #expect(report.contains("use --local") && report.contains("health is unknown"), "\(report)")

    try machine.write("context node --local --readonly\n", to: "/.etchrc")
    let terminal = try machine.prompt()
    try terminal.wait(for: "type connect --local")
    try terminal.wait(for: "etch:memory>")
    let pki = machine.root.file("etc/kubernetes/pki/etcd")
    let steps = [
      ("sudo etch --local member list", "run:"),
      ("connect --local", "read-only context node"),
      ("sudo etch --local member list", "node-a"),
      ("etcdctl --cacert \(pki)/ca.crt --cert \(pki)/server.crt --key \(pki)/server.key member list", "node-a"),
      ("etch --ssh cp1.invalid --local member list", "connect --ssh cp1.invalid --local"),
      ("use node", "connected to node"),
    ]
    for (line, expected) in steps {
      terminal.type(line + "\r")
      try terminal.wait(for: expected)
      try terminal.wait(for: "> ")
    }
  }

  @Test("If the machine's own member is down, the error leads to another")
  func stoppedMember() async throws {
    let settings = """
      ETCD_NAME=cp1
      ETCD_LISTEN_CLIENT_URLS=\(unusedURL)
      ETCD_INITIAL_CLUSTER=cp1=https://127.0.0.3:2380,cp2=https://127.0.0.2:2380
      """
    try machine.write(settings, to: "/etc/etcd.env")
    let other = unusedURL.replacing("127.0.0.1", with: "127.0.0.2")
    let output = try await machine.etch(["--local", "get", "a"], variables: .defaultTimeouts)
    #expect(output.errorText.contains("add `--endpoints \(other)`"), "\(output)")
    let health = try await machine.etch(["--local", "health"], variables: .defaultTimeouts)
    #expect(health.status != 0 && health.text.contains("health is unknown"), "\(health)")
    let terminal = try machine.prompt(["--local"], variables: .defaultTimeouts)
    try terminal.wait(for: "type `connect \(other)`")
    try terminal.wait(for: "local:")
  }

  @Test("Another member stands in for a stopped one only if TLS verifies it")
  func fallback() async throws {
    let server = try await startSecureServer()
    defer { server.kill() }
    try machine.install(ca: "/ca.crt", TestCertificates.shared.client, as: "/client")
    let settings = """
      ETCD_NAME=cp1
      ETCD_LISTEN_CLIENT_URLS=\(server.clientURL.replacing("127.0.0.1", with: "127.0.0.3"))
      ETCD_INITIAL_CLUSTER=cp1=https://127.0.0.3:2380,cp2=https://127.0.0.2:2380,cp3=https://127.0.0.1:2380
      ETCDCTL_CACERT=/ca.crt
      ETCDCTL_CERT=/client.crt
      ETCDCTL_KEY=/client.key
      """
    try machine.write(settings, to: "/etc/etcd.env")
    let output = try await machine.etch(["--local", "put", "a", "1"], variables: .defaultTimeouts)
    #expect(output.text == "OK\n" && output.errorText.contains("using \(server.clientURL)"), "\(output)")
    for words in [["defrag"], ["endpoint", "health"], ["-c", "defrag"], ["--insecure-skip-tls-verify", "del", "a"]] {
      let output = try await machine.etch(["--local", "--command-timeout", "1s"] + words)
      #expect(output.status != 0 && !output.errorText.contains("using https"), "\(output)")
    }
  }

  @Test(
    "A wrong guess gets the right line",
    arguments: [
      ("--local context save prod", "~/.etchrc: context prod --local"),
      ("--local context prod", "~/.etchrc: context prod --local"),
      ("context use prod", "`use NAME`"), ("--local status", "--ssh HOST"), ("-J bastion", "ProxyJump"),
      ("--endpoints ssh://cp1 get a", "--ssh cp1"), ("--trace -- true", "monitor &"),
      ("snapshot save a --keep 2", "help recipes"),
    ])
  func remedy(line: String, expected: String) async throws {
    let output = try await machine.etch(line.split(separator: " ").map(String.init))
    #expect(output.status != 0 && output.errorText.contains(expected), "\(output)")
  }

  @Test("kubeadm's certificates are found after the manifests were moved away")
  func withoutManifests() async throws {
    let server = try await startSecureServer()
    defer { server.kill() }
    let pki = "/etc/kubernetes/pki/etcd"
    try machine.install(ca: "\(pki)/ca.crt", TestCertificates.shared.client, as: "\(pki)/healthcheck-client")
    let output = try await machine.etch(["--local", "--endpoints", server.clientURL, "put", "a", "1"])
    #expect(output.text == "OK\n", "\(output)")
  }

  @Test("Wrong guesses at how to save the flags are corrected")
  func guesses() async throws {
    try await expectRefusal(["-c", "context add prod --local"], saying: "add `context NAME`", "~/.etchrc")
    try await expectRefusal(["-c", "context list"], saying: "run `use`")
    #expect(try await machine.etch(["context", "list"]).errorText.contains("`etch -c COMMAND"))
    let output = try await machine.etch(["-c", "echo"], variables: ["ETCH_LOCAL": "1", "ETCDCTL_SSH": "cp1"])
    #expect(output.errorText.contains("ETCDCTL_SSH is ignored; pass --ssh"), "\(output)")
    #expect(output.errorText.contains("ETCH_LOCAL is ignored; pass --local"), "\(output)")
  }

  @Test("The file's user logs in, and a suggested command repeats --local instead of what it found")
  func suggestion() async throws {
    let server = try await RealEtcd.start(.etch, .init(arguments: ["--bcrypt-cost", "4"]))
    defer { server.kill() }
    _ = try await machine.etch(["--endpoints", server.clientURL, "-c", "user add root:hunter2", "-c", "auth enable"])
    let file = try machine.write("ETCDCTL_ENDPOINTS=\(server.clientURL)\nETCDCTL_USER=root:hunter2", to: "/my.env")
    let output = try await machine.etch(
      ["--local=\(file)", "member", "restart", "-y", "--", "false"], variables: .defaultTimeouts)
    #expect(output.errorText.contains("etch '--local=\(file)' --user root member restart"), "\(output)")
  }
}
