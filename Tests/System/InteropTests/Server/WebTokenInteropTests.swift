import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct WebTokenInteropTests {
  private let folder = TemporaryFolder()

  @Test(
    "Signatures of OpenSSL are accepted, but not in part", .needsOpenSSL, arguments: ["HS", "RS", "PS"],
    [256, 384, 512])
  func openSSL(kind: String, bits: Int) async throws {
    let (key, file) = (SigningKeys.all[0].privateKey, folder.file("key"))
    try key.write(toFile: file, atomically: true, encoding: .utf8)
    let padding = kind == "PS" ? ["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] : []
    let arguments = ["dgst", "-sha\(bits)", "-binary"] + (kind == "HS" ? ["-hmac", key] : ["-sign", file]) + padding
    let theirs = Data(try await Program.run("openssl", arguments, input: Array("a.b".utf8)).stdout)
    let ours = try WebTokenSignature(.init(rawValue: "\(kind)\(bits)")!, privateKey: Data(key.utf8), publicKey: nil)
    #expect(ours.verify(theirs, of: Data("a.b".utf8)))
    for part in [theirs.dropLast(), Data()] { #expect(!ours.verify(part, of: Data("a.b".utf8))) }
  }
}
