import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTerminal
@testable import ShellTestSupport

@Suite(.timeLimit(.minutes(5))) struct ConnectionInteropTests {
  @Test(
    "A bare address uses plain text unless a flag asks for TLS, and http:// always does",
    .needsEtcd35)
  func transport() async throws {
    let etcd = try await RealEtcd.start(.v35)
    for (address, flags, isPlaintext) in [
      (etcd.clientAddress, "", true),
      (etcd.clientAddress, "--insecure-transport=true", true),
      (etcd.clientAddress, "--insecure-skip-tls-verify", true),
      // Zero means no limit.
      (etcd.clientAddress, "--dial-timeout=0", true),
      (etcd.clientAddress, "--insecure-transport=false", false),
      (etcd.clientAddress, "--insecure-transport=false --insecure-skip-tls-verify", false),
      ("http://\(etcd.clientAddress)", "--insecure-transport=false", true),
      ("https://\(etcd.clientAddress)", "--insecure-skip-tls-verify", false),
    ] {
      let line = "--endpoints=\(address) \(flags)"
      let arguments = ["etcdctl"] + line.split(separator: " ").map(String.init) + ["get", "/none"]
      var (status, errors) = (Int32(0), "")
      // On a busy machine, etcd may not respond within the dial timeout, which says nothing about its protocol.
      try await eventually(orElse: "\(line): \(errors)") {
        (status, errors) = try await run(arguments)
        return !errors.contains("sent nothing") && !errors.contains("timed out")
      }
      #expect(status == (isPlaintext ? 0 : 1), "\(line): \(errors)")
      #expect(errors.contains("remedy: use http") == !isPlaintext, "\(line): \(errors)")
      let real = try await Program.run(
        RealEtcd.program("etcdctl")!,
        Array(arguments.dropFirst()) + ["--command-timeout=\(isPlaintext ? "30s" : "500ms")"])
      #expect(real.status == status, "\(line): etcdctl leaves with \(real.status)")
    }
  }

  @Test("--debug logs each call with its endpoint and result", .needsEtcd35)
  func debug() async throws {
    let etcd = try await RealEtcd.start(.v35)
    let flags = ["etch", "--endpoints", etcd.clientURL, "--command-timeout=60s", "--debug"]
    let put = try await run(flags + ["put", "/a", "1"])
    #expect(put.status == 0)
    #expect(put.errors.contains(/^debug: KV\/Put at http:\/\/127.+ took [0-9.]+ (µs|ms|s)\n$/), "\(put.errors)")
    let revoke = try await run(flags + ["lease", "revoke", "1"])
    #expect(
      revoke.errors.contains(
        /^debug: Lease\/LeaseRevoke at http.+ failed after [0-9.]+ (µs|ms|s): etcdserver: requested lease not found\n/),
      "\(revoke.errors)")
  }

  private func run(_ arguments: [String]) async throws -> (status: Int32, errors: String) {
    let launch = try Launch(
      arguments: arguments.map { Array($0.utf8) }, environment: [:], isInteractive: true)
    let sink = CapturedSession.Sink()
    let console = Console(sink: sink)
    guard case .oneShot(let words) = launch.mode else { preconditionFailure("no one-shot: \(arguments)") }
    let shell = Shell(localNodes: .forTests)
    let node = try launch.connection.open(console)
    let session = shell.session(node, launch, console, .oneShot, CapturedSession.NoInput())
    defer { console.flush() }
    do {
      try await session.run(Statement(words: words))
      await session.end()
      return (0, sink.errors)
    } catch {
      await session.end()
      return (Shell.report(error, console, .etch), sink.errors)
    }
  }
}
