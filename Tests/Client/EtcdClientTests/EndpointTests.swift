import EtcdAPI
import GRPCWire
import Testing

@testable import EtcdClient

@Suite("Endpoint formats")
struct EndpointTests {
  @Test(
    "All of etcdctl's formats are accepted",
    arguments: [
      ("127.0.0.1:2379", NetworkAddress.host("127.0.0.1", port: 2379), Endpoint.Security.asConfigured),
      ("etcd-1", .host("etcd-1", port: 2379), .asConfigured),
      ("http://10.0.0.1:1234", .host("10.0.0.1", port: 1234), .plaintext),
      ("http://10.0.0.1:1234/", .host("10.0.0.1", port: 1234), .plaintext),
      ("https://etcd.example", .host("etcd.example", port: 2379), .tls),
      ("[::1]:2379", .host("::1", port: 2379), .asConfigured),
      ("http://[fe80::1]:1", .host("fe80::1", port: 1), .plaintext),
      ("::1", .host("::1", port: 2379), .asConfigured),
      ("unix:///run/etcd.sock", .unix(path: "/run/etcd.sock"), .asConfigured),
      ("unix://etcd.sock", .unix(path: "etcd.sock"), .asConfigured),
      ("unix:etcd.sock:0", .unix(path: "etcd.sock:0"), .asConfigured),
      ("HTTP://10.0.0.1:1", .host("10.0.0.1", port: 1), .plaintext),
      ("unix:///a b", .unix(path: "/a b"), .asConfigured),
      ("unixs:///run/etcd.sock", .unix(path: "/run/etcd.sock"), .tls),
    ])
  func forms(text: String, address: NetworkAddress, security: Endpoint.Security) throws {
    let endpoint = try Endpoint(text)
    #expect(endpoint.address == address)
    #expect(endpoint.security == security)
  }

  @Test(
    "The error for an invalid endpoint contains it and the reason",
    arguments: [
      ("", "the host is missing"), ("http://", "the host is missing"), (":2379", "the host is missing"),
      ("host:0", "the port '0' is not a number from 1 to 65535"),
      ("host:65536", "the port '65536' is not a number from 1 to 65535"),
      ("host:client", "the port 'client' is not a number from 1 to 65535"),
      ("ftp://host:1", "the scheme 'ftp' is not http, https, unix or unixs"),
      ("[::1:2379", "the IPv6 address has no closing ']'"), ("[::1]2379", "']' must be followed by ':' and a port"),
      ("unix://", "the path of the socket file is missing"), ("root@host:1", "'root@host' is not a valid host"),
      ("a:1 b:1", "endpoints must be separated by commas, not spaces"),
      ("http://a:1/ http://b:1", "endpoints must be separated by commas, not spaces"),
      ("a:1;b:1", "endpoints must be separated by commas, not semicolons"),
    ])
  func mistakes(text: String, cause: String) {
    #expect(throws: EtcdError.self) { try Endpoint(text) }
    do throws(EtcdError) { _ = try Endpoint(text) } catch {
      #expect(error.message == "'\(text)' is not a valid endpoint")
      #expect(error.cause == cause)
    }
  }

  @Test("The authority contains an IPv6 address in brackets")
  func authority() throws {
    #expect(try Endpoint("[::1]:1").authority == "[::1]:1")
    #expect(try Endpoint("http://host").authority == "host:2379")
    #expect(try Endpoint("unix:x").authority == "localhost")
  }
}
