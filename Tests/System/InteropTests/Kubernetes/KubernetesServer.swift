import Foundation
import Testing

@testable import TestSupport

/// A real kube-apiserver on a real etcd, without controllers or nodes. It keeps custom resources as CBOR, and encrypts
/// service accounts.
final class KubernetesServer: Sendable {
  let etcd: RealEtcd
  private let folder: TemporaryFolder
  private let process: RunningProcess
  private let port: UInt16

  /// - Parameter flags: for kube-apiserver.
  static func start(flags: [String] = []) async throws -> KubernetesServer {
    let server = try KubernetesServer(on: await RealEtcd.start(RealEtcd.newest), flags: flags)
    try await server.process.wait(every: .milliseconds(300)) {
      try await server.run(["get", "--raw", "/readyz"]).status == 0
    }
    return server
  }

  private init(on etcd: RealEtcd, flags: [String]) throws {
    (self.etcd, folder, port) = (etcd, TemporaryFolder("kubernetes"), FreePort.pick())
    let encryption = """
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [serviceaccounts]
        providers: [{aescbc: {keys: [{name: key1, secret: \(Data(count: 32).base64EncodedString())}]}}]
      """
    let key = try folder.write(Program.runBlocking("openssl", ["genrsa", "2048"]).text, to: "accounts.key")
    process = try RunningProcess(
      "kube-apiserver",
      [
        "--etcd-servers=\(etcd.clientURL)", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
        "--secure-port=\(port)", "--endpoint-reconciler-type=none", "--cert-dir=\(folder.path)",
        "--token-auth-file=\(try folder.write("token,admin,1,system:masters\n", to: "tokens"))",
        "--service-account-key-file=\(key)", "--service-account-signing-key-file=\(key)",
        "--service-account-issuer=https://127.0.0.1", "--service-cluster-ip-range=10.0.0.0/24",
        "--disable-admission-plugins=ServiceAccount", "--feature-gates=CBORServingAndStorage=true",
        "--encryption-provider-config=\(try folder.write(encryption, to: "encryption"))",
      ] + flags, folder: folder)
  }

  deinit { process.end(with: SIGKILL) }

  /// Runs kubectl, which must succeed, and returns its output.
  @discardableResult
  func kubectl(_ arguments: String..., input: String = "") async throws -> String {
    let output = try await run(arguments, input: input)
    guard output.status == 0 else { throw Program.Failure("kubectl \(arguments.joined(separator: " ")): \(output)") }
    return output.text
  }

  private func run(_ arguments: [String], input: String = "") async throws -> Program.Output {
    let connection = [
      "--kubeconfig=/dev/null", "--server=https://127.0.0.1:\(port)", "--token=token",
      "--certificate-authority=\(folder.file("apiserver.crt"))", "--cache-dir=\(folder.file("cache"))",
    ]
    return try await Program.run("kubectl", connection + arguments, input: Array(input.utf8), timeout: .seconds(300))
  }
}

extension Trait where Self == ConditionTrait {
  static var needsKubernetes: Self {
    // Not even CI must have them, because Debian has no package.
    .enabled("kube-apiserver and kubectl (conda-forge: kubernetes-server, kubernetes-client) are not installed") {
      Program.isInstalled("kube-apiserver") && Program.isInstalled("kubectl")
    }
  }
}
