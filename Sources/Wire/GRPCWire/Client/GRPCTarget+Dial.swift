import NIOCore
import NIOPosix
import Platform

extension GRPCTarget {
  /// Opens a connection to the server: directly, or through the tunnel or proxy. It has no TLS yet.
  ///
  /// - Parameter timeout: the time limit for connecting. A proxy gets the same time again for its response.
  public func dial(on loop: any EventLoop, timeout: Duration) -> EventLoopFuture<any Channel> {
    if let tunnel { return tunnel.connect(to: address, on: loop, timeout: timeout) }
    let connected = (proxy?.address ?? address).connect(on: loop, timeout: TimeAmount(timeout), resolver: resolver)
    guard let proxy else { return connected }
    let opened = loop.makePromise(of: (any Channel).self)
    connected.whenComplete { result in
      do {
        try result.get().pipeline.syncOperations.addHandler(
          TunnelOpener(for: self, at: proxy, timeout: timeout, opened: opened))
      } catch {
        opened.fail(GRPCConnectionError.proxy(proxy, .unreachable(GRPCConnectionError(dialling: error))))
      }
    }
    return opened.futureResult
  }
}

extension GRPCConnectionError {
  /// Converts an error of ``GRPCTarget/dial(on:timeout:)``.
  init(dialling error: any Error) {
    switch error {
    case let error as NIOConnectionError:
      if let first = error.connectionErrors.first {
        self = Self(dialling: first.error)
      } else {
        self = .nameNotResolved(host: error.host, error.dnsAError ?? error.dnsAAAAError ?? error)
      }
    case let error as IOError where error.errnoCode == ECONNREFUSED: self = .refused
    case ChannelError.connectTimeout: self = .timedOut(isConnected: false)
    case let error as GRPCConnectionError: self = error
    default: self = .unreachable(error)
    }
  }
}
