import Foundation
import TestSupport
import Testing

@Suite("Configuring embedded nodes", .timeLimit(.minutes(5))) struct EmbeddedConfigurationTests {
  private let folder = TemporaryFolder()

  @Test("Limits apply to every kind of node", arguments: ["", "--nodes 3", "--data-dir d"])
  func limits(flags: String) async throws {
    let output = try await folder.runConfigured(
      #""$ETCH" \#(flags) --config-file etcd.yml -- "$ETCH" txn put a 1 \; put b 2 \; put c 3"#,
      with: "\u{FEFF}# limits\r\nname: default\r\ndata-dir:\r\nmax-txn-ops: 2\r\n")
    #expect(output.status != 0 && output.errorText.contains("too many operations"), "\(output)")
  }

  @Test("With auto-tls, the program trusts the certificate, which is removed afterwards", arguments: ["", "--nodes 3"])
  func generated(flags: String) async throws {
    let output = try await folder.runConfigured(
      #""$ETCH" \#(flags) --config-file etcd.yml -- sh -c 'echo $ETCH_ENDPOINTS; "$ETCH" put a 1'; ls tmp"#,
      with: "client-transport-security:\n  auto-tls: true\n")
    #expect(output.text.hasPrefix("https://127.0.0.1:") && output.text.hasSuffix("\nOK\n"), "\(output)")
  }

  @Test("A client needs the certificate that the program gets")
  func clientCertificate() async throws {
    let output = try await folder.runConfigured(
      #"""
      "$ETCH" --config-file etcd.yml -- sh -c \
        '"$ETCH" put a 1; env -u ETCDCTL_CERT -u ETCDCTL_KEY "$ETCH" get a || echo refused'
      """#, with: TestCertificates.mutualTLSConfiguration)
    #expect(output.text == "OK\nrefused\n", "\(output)")
  }

  @Test(
    "An invalid setting is an error, and the program does not run",
    arguments: [
      ("auto-tls: true", "--listen http://127.0.0.1:0", "https"), ("client-cert-auth: true", "", "no TLS"),
      ("max-txn-ops: many", "", "etcd.yml:1:14"), ("ETCD_NAME=a", "", "instead of YAML"),
      ("", "--max-txn-ops 5", "unknown flag: --max-txn-ops"),
    ])
  func refused(configuration: String, flags: String, explanation: String) async throws {
    let output = try await folder.runConfigured(
      #""$ETCH" --config-file etcd.yml \#(flags) -- echo ran || ls . tmp"#, with: configuration)
    #expect(output.text == ".:\netcd.yml\ntmp\n\ntmp:\n", "\(output)")
    #expect(output.errorText.contains(explanation), "\(output)")
  }

  @Test("An explicit dial timeout waits for a server that starts later")
  func dialTimeout() async throws {
    let output = try await folder.runConfigured(
      #"""
      mkfifo errors
      "$ETCH" --endpoints unix://etcd:1 --dial-timeout 60s put a 1 2> errors &
      exec 3< errors; read -r line <&3; echo "${line%%:*}"
      "$ETCH" --listen unix://etcd:1 -c 'await a --rev 1 --timeout 60s' > /dev/null; wait
      """#)
    #expect(output.text.hasPrefix("waiting\n") && output.status == 0, "\(output)")
    #expect(!output.errorText.contains("Error"), "\(output)")
  }

  @Test("A strict seed and its watch do not fail a passing program")
  func passingProgram() async throws {
    let output = try await folder.runConfigured(
      #"""
      "$ETCH" -c ':set strict on' -- true; echo $?
      "$ETCH" --nodes 1 --command-timeout 1s -c 'watch a &' -- "$ETCH" lab kill node-1 >&2; echo $?
      """#)
    #expect(output.text == "0\n0\n" && output.errorText.contains("may have missed"), "\(output)")
  }

  @Test("A cluster starts from a snapshot, is healed after any faults, and keeps its ports")
  func lab() async throws {
    try folder.write(
      """
      lab pause node-1
      lab kill node-2
      lab partition node-3
      lab heal all
      assert value(a) = 1
      member replace node-1 --yes
      lab heal all
      !"$ETCH" --endpoints "$(cut -d, -f1 before)" get a
      """, to: "faults.etch")
    let output = try await folder.runConfigured(
      #"""
      "$ETCH" --nodes 1 -c 'put a 1' -c 'snapshot save s.db' >&2
      "$ETCH" --nodes 3 --from-snapshot s.db --listen 0 -c '!printenv ETCH_ENDPOINTS > before' -f faults.etch
      """#)
    #expect(output.status == 0 && output.text.hasSuffix("a\n1\n"), "\(output)")
    #expect(output.text.contains("healthy: node-1, node-2, node-3\n"), "\(output)")
  }

  @Test(
    "A surprise is explained",
    arguments: [
      (#""$ETCH" --readonly --data-dir d --listen 0 -c 'echo'"#, "other clients can still change"),
      (#""$ETCH" --listen 0 --dial-timeout 100ms -c 'connect unix://nowhere:1'"#, "connecting stops the embedded node"),
      (#""$ETCH" --max-request-bytes 9 -- true"#, "set `max-request-bytes:`"),
      (#"echo 'enable-pprof: true' > c.yml; "$ETCH" --config-file c.yml -- true"#, "of c.yml: enable-pprof"),
      (
        #"echo 'max-txn-opz: 5' > c.yml; "$ETCH" --config-file c.yml -- true"#,
        "warning: unrecognized key in the configuration file: max-txn-opz"
      ),
      (
        #"echo 'data-dir: d' > c.yml; echo 'put a 1' | "$ETCH" --config-file c.yml --warnings-as-errors"#,
        "this warning is an error"
      ),
      (#"ETCH_ENDPOINTS=a:1 "$ETCH" -c 'put a 1'"#, "set ETCDCTL_ENDPOINTS"),
      (#""$ETCH" --config-file etcd.yml put a 1"#, "`--local=etcd.yml`"),
      (#"echo 'put a 1' | "$ETCH" --config-file etcd.yml --warnings-as-errors"#, "note: --config-file has started"),
      (#"ETCD_QUOTA_BACKEND_BYTES=1 "$ETCH" -- true"#, "ignores ETCD_QUOTA_BACKEND_BYTES"),
      (#""$ETCH" --nodes 1 -c 'put a 1' -c 'export a a.json'"#, "use --format json"),
      (
        #"echo 'quota-backend-bytes: 1' > c.yml; "$ETCH" --config-file c.yml --nodes 1 --keep-going -c 'put a 1' -c 'lab heal all'"#,
        "an alarm makes the cluster refuse writes"
      ),
      (#""$ETCH" snapshot status <(echo x)"#, "save the snapshot to a file"),
      (#"echo 'a: 1' > c.yaml; "$ETCH" --nodes 1 import c.yaml /cfg/"#, "use --into"),
    ])
  func explained(script: String, explanation: String) async throws {
    let output = try await folder.runConfigured(script)
    #expect(output.errorText.contains(explanation), "\(output)")
  }

  @Test("A real server's file gives its limits, but not its directory, ports or log", arguments: ["", "--nodes 3"])
  func serverFile(flags: String) async throws {
    let output = try await folder.runConfigured(
      #""$ETCH" \#(flags) --warnings-as-errors --config-file etcd.yml -- "$ETCH" txn put a 1 \; put b 2; ls"#,
      with: """
        name: infra1
        data-dir: data
        listen-client-urls: http://127.0.0.1:1
        listen-peer-urls: http://127.0.0.1:2
        initial-cluster: infra1=http://127.0.0.1:2,infra2=http://127.0.0.2:2
        initial-cluster-state: existing
        log-outputs: [etcd.log]
        max-txn-ops: 1
        """)
    #expect(output.text == "etcd.yml\ntmp\n" && output.errorText.contains("too many operations"), "\(output)")
    #expect(output.errorText.matches(of: /note: .*data-dir.*listen-client-urls/).count == 1, "\(output)")
  }
}
