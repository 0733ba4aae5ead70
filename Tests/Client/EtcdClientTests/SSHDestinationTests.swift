import EtcdAPI
import EtcdClient
import Testing

@Suite struct SSHDestinationTests {
  @Test(arguments: ["cp1", "ops@cp-1.example", "ops@corp@cp1", "::1", "ssh://ops@cp1:2222", "ssh://[::1]:2222"])
  func sharesOneTunnel(destination: String) throws {
    let tunnel = try SSHTunnel.to(destination)
    #expect(try SSHTunnel.to(destination) == tunnel)
    #expect(try SSHTunnel.to("other") != tunnel)
  }

  @Test(arguments: ["", "-v", "ops@-v", "ssh://-v", "@cp1", "ops@", "cp1 -p 22", "a;b", "$(a)", "a\nb", "cp1:22"])
  func refuses(destination: String) {
    #expect(throws: EtcdError.self) { try SSHTunnel.to(destination) }
  }
}
