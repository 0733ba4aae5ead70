import Foundation

@testable import TestSupport

/// Debian's nginx or HAProxy in front of a server, on a free port of 127.0.0.1. It forwards gRPC without TLS, and has its
/// default limits.
///
/// Its process ends with this object or with the test process.
final class ReverseProxy: Sendable {
  enum Kind: String, Sendable, CaseIterable {
    /// With `grpc_pass`. It refuses requests of more than 1 MiB.
    case nginx
    /// With `proto h2`.
    case haproxy
  }

  let port: UInt16
  private let folder: TemporaryFolder
  private let process: RunningProcess

  /// `127.0.0.1:PORT`
  var clientAddress: String { "127.0.0.1:\(port)" }
  var clientURL: String { "http://\(clientAddress)" }
  var log: String { RunningProcess.log(in: folder) }

  /// Starts the proxy and waits until it listens. Skips the test if it isn't installed.
  ///
  /// - Parameters:
  ///   - server: the port on 127.0.0.1 to forward to.
  ///   - settings: further lines for nginx's `server` block, or for HAProxy's `listen` section.
  static func start(_ kind: Kind, before server: UInt16, settings: String = "") async throws -> ReverseProxy {
    try Peers.need(Program.isInstalled(kind.rawValue), orElse: "\(kind.rawValue) is not installed")
    let proxy = try ReverseProxy(kind, server, settings)
    try await proxy.process.wait { FreePort.isListening(proxy.port) }
    return proxy
  }

  private init(_ kind: Kind, _ server: UInt16, _ settings: String) throws {
    port = FreePort.pick()
    folder = TemporaryFolder("etch-\(kind)")
    let arguments =
      switch kind {
      case .nginx:
        ["-e", "stderr", "-p", folder.path, "-c", try folder.write(Self.nginx(port, server, settings), to: "conf")]
      case .haproxy: ["-db", "-f", try folder.write(Self.haproxy(port, server, settings), to: "conf")]
      }
    process = try RunningProcess(kind.rawValue, arguments, folder: folder)
  }

  deinit { process.end(with: SIGKILL) }

  /// A single process, which writes only to its folder.
  private static func nginx(_ port: UInt16, _ server: UInt16, _ settings: String) -> String {
    """
    daemon off;
    master_process off;
    pid pid;
    events {}
    http {
      access_log off;
      \(["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map { "\($0)_temp_path \($0);" }.joined(separator: " "))
      server {
        listen 127.0.0.1:\(port) http2;
        \(settings)
        location / { grpc_pass grpc://127.0.0.1:\(server); }
      }
    }

    """
  }

  private static func haproxy(_ port: UInt16, _ server: UInt16, _ settings: String) -> String {
    """
    global
      maxconn 100
    listen etcd
      mode http
      timeout connect 5s
      timeout client 1m
      timeout server 1m
      bind 127.0.0.1:\(port) proto h2
      server member 127.0.0.1:\(server) proto h2
      \(settings)

    """
  }
}
