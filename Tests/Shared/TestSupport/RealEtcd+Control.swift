import Foundation

extension RealEtcd {
  /// Runs this release's etcdctl against this server, with the necessary TLS options.
  ///
  /// - Parameter client: the client certificate; none if nil.
  public func etcdctl(
    _ arguments: String..., client: TestCertificates.Pair? = nil, environment: TestEnvironment.Changes = [:],
    input: [UInt8] = []
  ) async throws -> Program.Output {
    try await etcdctl(arguments, client: client, environment: environment, input: input)
  }

  public func etcdctl(
    _ arguments: [String], client: TestCertificates.Pair? = nil, environment: TestEnvironment.Changes = [:],
    input: [UInt8] = []
  ) async throws -> Program.Output {
    guard let program = RealEtcd.program("etcdctl", release) else {
      throw Program.Failure("\(release) is not installed")
    }
    var options = ["--endpoints", clientURL]
    if usesTLS { options += ["--cacert", TestCertificates.shared.authority.certificate] }
    if let client { options += ["--cert", client.certificate, "--key", client.key] }
    return try await Program.run(program, options + arguments, environment: environment, input: input)
  }

  /// Creates user `root` with the root role and enables authentication.
  public func enableAuthentication(rootPassword: String) async throws {
    for arguments in [
      ["user", "add", "root:\(rootPassword)"], ["role", "add", "root"], ["user", "grant-role", "root", "root"],
      ["auth", "enable"],
    ] {
      let output = try await etcdctl(arguments)
      // Since 3.5 the role must exist first; before, adding it is harmless.
      guard output.status == 0 || output.errorText.contains("already exists") else {
        throw Program.Failure("etcdctl \(arguments.joined(separator: " ")): \(output)")
      }
    }
  }

  /// Adds a user who may read and write the keys with a prefix. Call it after enabling authentication.
  public func addUser(_ name: String, password: String, prefix: String, rootPassword: String) async throws {
    let root = ["--user", "root:\(rootPassword)"]
    for arguments in [
      ["user", "add", "\(name):\(password)"], ["role", "add", name],
      ["role", "grant-permission", "--prefix=true", name, "readwrite", prefix], ["user", "grant-role", name, name],
    ] {
      let output = try await etcdctl(root + arguments)
      guard output.status == 0 else {
        throw Program.Failure("etcdctl \(arguments.joined(separator: " ")): \(output)")
      }
    }
  }

  /// Restarts the server without its data.
  public func wipe() async throws {
    kill()
    try FileManager.default.removeItem(atPath: dataDirectory)
    try await restart()
  }
}
