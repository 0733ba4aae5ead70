import Foundation
import Testing

/// Independent programs to compare with. Tests that need a missing one are skipped, and `.ci/run` then fails.
public enum Peers {
  /// Skips the running test if a peer is missing. Prefer a trait if the test's arguments don't decide what it needs.
  public static func need(_ isThere: Bool, orElse missing: Comment) throws {
    if !isThere { try skip(missing) }
  }

  /// Skips the running test, and prints the reason for `.ci/check-skips`.
  public static func skip(_ missing: Comment) throws -> Never {
    // Swift Testing doesn't report a cancelled case of a parameterised test.
    let name = Test.current.map { $0.displayName ?? $0.name } ?? ""
    FileHandle.standardError.write(Data("➜ Test case of \"\(name)\" skipped: \"\(missing)\"\n".utf8))
    #if compiler(>=6.3)
      try Test.cancel(missing)
    #else
      throw Program.Failure("\(missing), and Swift 6.2 can't skip a test that has started")
    #endif
  }
}

extension Trait where Self == ConditionTrait {
  /// Skips a test, with a message, if a peer is missing.
  public static func needs(_ isThere: @autoclosure @escaping @Sendable () -> Bool, orElse missing: Comment) -> Self {
    .enabled(missing) { isThere() }
  }

  /// For tests that take ``RealEtcd/releases`` as arguments.
  public static var needsEtcd: Self {
    .needs(RealEtcd.is34Installed || RealEtcd.is35Installed, orElse: "neither etcd 3.4 nor etcd 3.5 is installed")
  }

  public static var needsRoot: Self { .enabled(if: geteuid() == 0, "needs root") }

  public static var needsEtcd35: Self { .needs(RealEtcd.is35Installed, orElse: RealEtcd.Release.v35.missing) }

  public static var needsEtcd34: Self { .needs(RealEtcd.is34Installed, orElse: RealEtcd.Release.v34.missing) }

  public static var needsOpenSSL: Self { .needsProgram("openssl") }

  public static var needsNghttpd: Self { .needsProgram("nghttpd", package: "nghttp2-server") }

  public static var needsTmux: Self { .needsProgram("tmux") }

  public static func needsProgram(_ name: String, package: String? = nil) -> Self {
    .needs(
      Program.isInstalled(name), orElse: "\(name)\(package.map { " (package \($0))" } ?? "") is not installed")
  }

  /// A user namespace removes root's privileges. Containers often don't allow one.
  public static var needsUserNamespaces: Self {
    .enabled("unshare cannot make a user namespace here") { Program.hasUserNamespaces }
  }

  /// The thread sanitizer reserves terabytes of address space, so a program can't start under `ulimit -d`.
  public static var limitsMemory: Self {
    .enabled(
      if: ProcessInfo.processInfo.environment["TSAN_OPTIONS"] == nil, "the thread sanitizer needs unlimited memory")
  }

  public static var needsGRPCIO: Self { .needsPython("grpc", ["grpcio"]) }

  /// Requires a Python package.
  ///
  /// - Parameters:
  ///   - module: its name in Python.
  ///   - packages: the packages to install, if their names differ from the module's. Each may have a version, as in
  ///     `etcd3==0.12.0`.
  public static func needsPython(_ module: String, _ packages: [String] = []) -> Self {
    // The etcd3 package needs protobuf's pure-Python parser.
    let script = """
      import os, sys, importlib.metadata
      os.environ["PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION"] = "python"
      import \(module)
      for package in sys.argv[1:]:
          name, _, version = package.partition("==")
          assert importlib.metadata.version(name).startswith(version)
      """
    return .needs(
      (try? Program.runBlocking("python3", ["-c", script] + packages))?.status == 0,
      orElse: "python3 has no \(packages.isEmpty ? module : packages.joined(separator: " with "))")
  }
}

extension Program {
  /// Whether a program can be run with `unshare --map-root-user`, and with its own mounts.
  public static let hasUserNamespaces =
    (try? runBlocking("unshare", ["--map-root-user", "--mount", "true"]))?.status == 0
}
