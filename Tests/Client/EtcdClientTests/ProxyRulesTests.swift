import GRPCWire
import Testing

@testable import EtcdClient

/// The rules for addresses that a test can't connect to.
struct ProxyRulesTests {
  @Test(arguments: [
    ("192.0.2.1", "", true), ("192.0.2.1", "192.0.2.1", false), ("192.0.2.1", "192.0.2.1:2379", false),
    ("192.0.2.1", "192.0.2.1:1", true), ("192.0.2.1", "2.1", true), ("192.0.2.127", "192.0.2.0/25", false),
    ("192.0.2.128", "192.0.2.0/25", true), ("192.0.2.1", "192.0.2.0/33,::/0", true), ("127.8.8.8", "", false),
    ("::1", "", false), ("2001:db8::1", "2001:DB8:0::1", false), ("2001:db8::1", "[2001:db8::1]:2379", false),
    ("2001:db8::1", "2001:db8::/32", false), ("2001:db8::1", "2001:db8::2", true),
  ])
  func exceptions(host: String, exceptions: String, usesProxy: Bool) throws {
    let rules = ProxyRules { ["HTTPS_PROXY": "http://[::1]:3128/", "NO_PROXY": exceptions][$0] }
    #expect(try rules.proxy(for: .host(host, port: 2379))?.address == (usesProxy ? .host("::1", port: 3128) : nil))
  }

  @Test(
    "The password of an https:// proxy is refused, because it would be sent without TLS",
    arguments: [("HTTPS://joe:pw@proxy", true), ("https://proxy", false), ("http://joe:pw@proxy:443", false)])
  func clearPassword(url: String, isRefused: Bool) throws {
    let address = NetworkAddress.host("etcd.example", port: 2379)
    #expect(((try? ProxyRules { ["HTTPS_PROXY": url][$0] }.proxy(for: address)) == nil) == isRefused)
    #expect(try ProxyRules(allowsClearPassword: true) { ["HTTPS_PROXY": url][$0] }.proxy(for: address) != nil)
  }

  @Test("An invalid proxy doesn't matter where it isn't used")
  func unused() throws {
    let rules = ProxyRules { ["HTTPS_PROXY": "http://:"][$0] }
    #expect(try rules.proxy(for: .unix(path: "etcd.sock")) == nil)
    #expect(try rules.proxy(for: .host("localhost", port: 2379)) == nil)
    #expect(throws: (any Error).self) { try rules.proxy(for: .host("etcd.example", port: 2379)) }
  }
}
