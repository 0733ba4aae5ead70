import GRPCWire

extension ConnectionFailure {
  init(_ failure: HTTPProxy.Failure, of proxy: HTTPProxy) {
    let name = "the proxy \(proxy) of HTTPS_PROXY"
    let direct = "or add the endpoint's host to NO_PROXY to connect directly"
    switch failure {
    case .unreachable(let error):
      let reason =
        switch error {
        case .refused: "connection refused"
        case .nameNotResolved: "its name can't be resolved"
        case .unreachable(let error): "\(error)"
        default: "no response in time"
        }
      self.init(cause: "\(name) can't be reached: \(reason)", remedy: "correct HTTPS_PROXY, \(direct)")
    case .refused(status: 407):
      self.init(
        cause:
          "\(name) \(proxy.authorization == nil ? "requires a" : "refused the") user and password (HTTP status 407)",
        remedy: "set HTTPS_PROXY to http://USER:PASSWORD@\(proxy), \(direct)")
    case .refused(let status) where status >= 500:
      self.init(
        cause: "\(name) could not connect to it (HTTP status \(status))",
        remedy: "check that etcd runs there and that the proxy can reach it, \(direct)")
    case .refused(let status):
      self.init(
        cause: "\(name) refused to connect to it (HTTP status \(status))",
        remedy: "let the proxy allow CONNECT to this host and port, \(direct)")
    case .silent:
      self.init(
        cause: "\(name) did not connect to it in time", remedy: "allow more time with --dial-timeout, \(direct)")
    case .notHTTP:
      self.init(
        cause: "\(name) did not respond in HTTP",
        remedy: "set HTTPS_PROXY to a proxy that accepts CONNECT without TLS, \(direct)")
    }
  }
}
