import EtcdAPI
import Testing

@Suite("URLs in etcd's flags and members")
struct EtcdURLTests {
  @Test(
    "URLs are parsed and formatted like etcd's",
    arguments: [
      ("http://10.0.0.1:2379", "10.0.0.1", 2379, "10.0.0.1:2379"), ("https://[::1]:80", "::1", 80, "[::1]:80"),
      (" HTTP://localhost:1 ", "localhost", 1, "localhost:1"), ("unix://localhost:1", "localhost", nil, "localhost:1"),
      ("unix:///run/etcd.sock", "", nil, "/run/etcd.sock"),
    ] as [(String, String, UInt16?, String)])
  func addresses(_ text: String, _ host: String, _ port: UInt16?, _ address: String) throws {
    let url = try EtcdURL(text)
    #expect(url.host == host)
    #expect(url.port == port)
    #expect(url.address == address)
    #expect(url.text == "\(url.scheme)://\(address)")
  }

  @Test(
    "Invalid URLs are refused with etcd's messages",
    arguments: [
      ("", "URL scheme must be http, https, unix, or unixs: "),
      ("ftp://a:1", "URL scheme must be http, https, unix, or unixs: ftp://a:1"),
      (":1", #"parse ":1": missing protocol scheme"#),
      ("127.0.0.1:1", #"parse "127.0.0.1:1": first path segment in URL cannot contain colon"#),
      ("http://a", #"URL address does not have the form "host:port": http://a"#),
      ("http:/a:1", #"URL address does not have the form "host:port": http:/a:1"#),
      ("http://::1:80", #"URL address does not have the form "host:port": http://::1:80"#),
      ("http://[::1]", #"URL address does not have the form "host:port": http://[::1]"#),
      ("http://[::1", #"parse "http://[::1": missing ']' in host"#),
      ("http://a:b", #"parse "http://a:b": invalid port ":b" after host"#),
      ("unix://localhost:m1", #"parse "unix://localhost:m1": invalid port ":m1" after host"#),
      ("http://a:1/", "URL must not contain a path: http://a:1/"),
      // etcd accepts these two, but can't use them.
      ("http://a:99999", "URL has no port from 0 to 65535: http://a:99999"),
      ("http://a:", "URL has no port from 0 to 65535: http://a:"),
    ])
  func noAddresses(_ text: String, _ problem: String) {
    #expect(refusal { () throws(EtcdError) in _ = try EtcdURL(text) } == problem)
    #expect(refusal { () throws(EtcdError) in _ = try EtcdURL.peerURLs(["http://a:1", text]) } == problem)
  }

  @Test("A member needs at least one URL, and all must be readable by etcd 3.5")
  func members() throws {
    #expect(try EtcdURL.peerURLs(["http://b:1", "unix://a:1", "http://a:1"]).map(\.address) == ["a:1", "b:1", "a:1"])
    #expect(refusal { () throws(EtcdError) in _ = try EtcdURL.peerURLs([String]()) } == "no valid URLs given")
    #expect(
      refusal { () throws(EtcdError) in _ = try EtcdURL.peerURLs(["unix:///run/etcd.sock"]) }
        == #"URL address does not have the form "host:port": unix:///run/etcd.sock"#)
  }

  @Test("Initial members are sorted, and each has all of its URLs")
  func initialMembers() throws {
    let cluster = try InitialCluster("b=http://10.0.0.3:1,a=http://10.0.0.1:1,b=http://10.0.0.2:1")
    #expect(
      cluster.initialMembers == [
        InitialMember(name: "a", peerURLs: ["http://10.0.0.1:1"]),
        InitialMember(name: "b", peerURLs: ["http://10.0.0.2:1", "http://10.0.0.3:1"]),
      ])
    try cluster.check("a", advertising: EtcdURL.list("http://10.0.0.1:1"))
    try cluster.check("b", advertising: EtcdURL.list("http://10.0.0.3:1,http://10.0.0.2:1"))
  }

  @Test(
    "An invalid initial cluster is refused with etcd's messages",
    arguments: [
      ("a=http://a:1", "http://a:1", #"couldn't find local name "x" in the initial cluster configuration"#),
      (
        "x=http://a:1,x=http://b:1", "http://a:1",
        "--initial-cluster has x=http://b:1 but missing from --initial-advertise-peer-urls=http://a:1"
      ),
      (
        "x=http://a:1", "http://a:1,http://b:1",
        "--initial-advertise-peer-urls has http://b:1 but missing from --initial-cluster=x=http://a:1"
      ),
      ("x=http://a:1,b=http://a:1", "http://a:1", "initial cluster b=http://a:1,x=http://a:1 has duplicate url"),
    ])
  func noClusters(_ text: String, _ advertised: String, _ problem: String) {
    #expect(
      refusal { () throws(EtcdError) in
        try InitialCluster(text).check("x", advertising: EtcdURL.list(advertised))
      } == problem)
  }

  private func refusal(_ body: () throws(EtcdError) -> Void) -> String? {
    do throws(EtcdError) {
      try body()
      return nil
    } catch { return error.message }
  }
}
