import GRPCWire

extension ConnectionFailure {
  init(_ failure: HTTPProxy.Failure, of proxy: HTTPProxy) {
    let name = "the proxy \(proxy) (set in HTTPS_PROXY)"
    let direct = "or add the endpoint's host to NO_PROXY to connect directly"
    switch failure {
    case .unreachable(let error):
      let reason =
        switch error {
        case .refused: "connection refused"
        case .nameNotResolved: "its host name can't be resolved"
        case .unreachable(let error): "\(error)"
        default: "the connection timed out"
        }
      self.init(cause: "\(name) can't be reached: \(reason)", remedy: "correct HTTPS_PROXY, \(direct)")
    case .refused(status: 407):
      self.init(
        cause:
          "\(name) \(proxy.authorization == nil ? "requires a" : "refused the") user and password (HTTP status 407)",
        remedy: "set HTTPS_PROXY to http://USER:PASSWORD@\(proxy), \(direct)")
    case .refused(let status) where status >= 500:
      self.init(
        cause: "\(name) could not connect to the endpoint (HTTP status \(status))",
        remedy: "check that etcd is running at the endpoint and that the proxy can reach it, \(direct)")
    case .refused(let status):
      self.init(
        cause: "\(name) refused to connect to the endpoint (HTTP status \(status))",
        remedy: "configure the proxy to allow CONNECT requests to this host and port, \(direct)")
    case .silent:
      self.init(
        cause: "\(name) timed out while connecting to the endpoint",
        remedy: "allow more time with --dial-timeout, \(direct)")
    case .notHTTP:
      self.init(
        cause: "\(name) sent a response that is not HTTP",
        remedy: "set HTTPS_PROXY to a proxy that accepts CONNECT without TLS, \(direct)")
    }
  }
}
