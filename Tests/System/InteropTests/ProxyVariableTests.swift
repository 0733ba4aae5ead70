import Foundation
import TestSupport
import Testing

/// The endpoints have a name that only the test's proxy can reach.
@Suite("HTTPS_PROXY and NO_PROXY", .needsEtcd35, .timeLimit(.minutes(2)))
struct ProxyVariableTests {
  private func run(
    _ program: String, _ arguments: [String], _ variables: TestEnvironment.Changes
  ) async throws -> Program.Output {
    try await Program.run(program, arguments, environment: variables)
  }

  @Test("They choose the same way as for etcdctl")
  func rules() async throws {
    let (server, proxy) = (try await RealEtcd.start(), try await ConnectProxy())
    let (url, port) = ("http://\(proxy.address)", server.clientPort)
    let cases: [(host: String, variables: [String: String], usesProxy: Bool)] = [
      (unknownHost, ["HTTPS_PROXY": url], true),
      (unknownHost, ["https_proxy": proxy.address], true),
      (unknownHost, ["HTTP_PROXY": url], false),
      (unknownHost, ["HTTPS_PROXY": url, "NO_PROXY": "other, INVALID"], false),
      (unknownHost, ["HTTPS_PROXY": url, "no_proxy": "*"], false),
      (unknownHost, ["HTTPS_PROXY": url, "NO_PROXY": "*.invalid:\(port)"], false),
      (unknownHost, ["HTTPS_PROXY": url, "NO_PROXY": "invalid:1,valid,.\(unknownHost)"], true),
      ("localhost", ["HTTPS_PROXY": url], false),
      ("127.0.0.1", ["HTTPS_PROXY": url], false),
    ]
    for (host, variables, usesProxy) in cases {
      let works = usesProxy || host != unknownHost
      let arguments = ["--endpoints", "http://\(host):\(port)", "put", "a", "1"]
      for program in [RealEtcd.program("etcdctl")!, Program.etch] {
        // etcdctl tries until its time is over.
        let output = try await run(program, arguments + (works ? [] : ["--command-timeout", "300ms"]), variables)
        #expect((output.text == "OK\n") == works, "\(program) \(host) \(variables): \(output)")
        #expect(proxy.takeRequests() == (usesProxy ? ["CONNECT \(host):\(port) HTTP/1.1"] : []), "\(variables)")
      }
    }
  }

  @Test("The URL's password goes to the proxy, and is never shown")
  func password() async throws {
    let server = try await RealEtcd.start()
    let proxy = try await ConnectProxy(requiring: "Basic " + Data("ann:s3cret@/".utf8).base64EncodedString())
    let put = ["--endpoints", "\(unknownHost):\(server.clientPort)", "put", "a", "1"]
    let right = "http://ann:s3cret%40%2F@\(proxy.address)"
    for program in [RealEtcd.program("etcdctl")!, Program.etch] {
      #expect(try await run(program, put, ["HTTPS_PROXY": right]).text == "OK\n")
    }
    let down = ["--endpoints", "\(unknownHost):\(FreePort.pick())", "put", "a", "1"]
    for (url, arguments, cause) in [
      (
        "http://ann:s3cret@\(proxy.address)", put, "\(proxy.address) (set in HTTPS_PROXY) refused the user and password"
      ),
      (proxy.address, put, "requires a user and password"),
      (right, down, "could not connect to the endpoint (HTTP status 503)"),
      ("http://ann:s3cret@127.0.0.1:\(FreePort.pick())", put, "can't be reached: connection refused"),
      ("http://ann:s3cret/@\(proxy.address)", put, "HTTPS_PROXY is not the URL of a proxy"),
      ("socks5://ann:s3cret@\(proxy.address)", put, "HTTPS_PROXY is not the URL of a proxy"),
    ] {
      let output = try await run(Program.etch, ["--debug"] + arguments, .defaultTimeouts.adding(["HTTPS_PROXY": url]))
      #expect(output.status != 0 && output.errorText.contains(cause), "\(url): \(output)")
      #expect(!(output.text + output.errorText).contains("s3cret"))
    }
  }

  @Test("The certificate must name the endpoint; the proxy's address doesn't count")
  func certificate() async throws {
    let certificates = TestCertificates.shared
    let server = try await RealEtcd.start(.v35, .init(server: certificates.server))
    let proxy = try await ConnectProxy()
    let put = [
      "--endpoints", "https://\(unknownHost):\(server.clientPort)", "--cacert", certificates.authority.certificate,
      "put", "a", "1",
    ]
    let refused = try await run(Program.etch, put, .defaultTimeouts.adding(["HTTPS_PROXY": proxy.address]))
    #expect(refused.errorText.contains("is valid for localhost, 127.0.0.1, not for"), "\(refused)")
    let named = try await run(Program.etch, ["--server-name", "localhost"] + put, ["HTTPS_PROXY": proxy.address])
    #expect(named.text == "OK\n", "\(named)")
  }
}
