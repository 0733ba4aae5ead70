import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct EmbeddedConfigurationInteropTests {
  private let folder = TemporaryFolder()

  @Test("A Python client with mutual TLS outlives the leader", .needsPython("etcd3"))
  func pythonClient() async throws {
    try folder.write(
      """
      import os, subprocess
      os.environ["PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION"] = "python"
      import etcd3
      files = {name: os.environ["ETCDCTL_" + variable]
               for name, variable in [("ca_cert", "CACERT"), ("cert_cert", "CERT"), ("cert_key", "KEY")]}
      clients = [etcd3.client("127.0.0.1", url.split(":")[2], timeout=30, **files)
                 for url in os.environ["ETCH_ENDPOINTS"].split(",")]
      clients[0].put("order", "paid")
      subprocess.run([os.environ["ETCH"], "lab", "kill", "leader"], check=True, capture_output=True)
      subprocess.run([os.environ["ETCH"], "assert", "value(order)", "=", "paid", "--within", "60s"], check=True)
      for client in clients:
          try:
              print(client.get("order")[0].decode())
          except etcd3.exceptions.ConnectionFailedError:
              print("down")
      """, to: "client.py")
    let output = try await folder.runConfigured(
      #""$ETCH" --nodes 3 --config-file etcd.yml -- python3 client.py"#, with: TestCertificates.mutualTLSConfiguration)
    #expect(output.text.split(separator: "\n").suffix(3).sorted() == ["down", "paid", "paid"], "\(output)")
  }

  @Test("Probes succeed only after the seed", .needsProgram("curl"))
  func readiness() async throws {
    try folder.write(
      #"for path in livez readyz health; do curl -so /dev/null -w '%{http_code} ' "$ETCH_ENDPOINTS/$path"; done"#,
      to: "probe")
    let output = try await folder.runConfigured(#""$ETCH" -c '!sh probe > seed' -- sh probe; cat seed"#)
    #expect(output.text == "200 200 200 200 503 503 ", "\(output)")
  }
}
