import CryptoExtras
import EtcdAPI
import Foundation
import TestSupport
import Testing

@testable import EtcdServer
@testable import ServerTestSupport

@Suite(.timeLimit(.minutes(5))) struct WebTokenTests {
  private let folder = TemporaryFolder()

  private func tokens(_ method: String, privateKey: String?, publicKey: String? = nil, ttl: String = "10m") throws
    -> WebTokens
  {
    var settings = ["sign-method": method, "ttl": ttl]
    for (name, text) in [("priv-key", privateKey), ("pub-key", publicKey)] {
      guard let text else { continue }
      let path = "\(folder.path)/\(name)-\(UInt64.random(in: 0 ... .max))"
      try text.write(toFile: path, atomically: true, encoding: .utf8)
      settings[name] = path
    }
    return try WebTokens(settings)
  }

  @Test("Tokens of every signing method can be verified with the public key until they expire")
  func methods() throws {
    for (method, privateKey, publicKey) in SigningKeys.all + [
      ("HS256", "s", ""), ("HS384", "s", ""), ("HS512", "s", ""),
    ] {
      let ours = try tokens(method, privateKey: privateKey)
      let token = try ours.issue(to: "alice", revision: 7, now: 1000)
      let verifier = publicKey.isEmpty ? ours : try tokens(method, privateKey: nil, publicKey: publicKey)
      let claims = try #require(verifier.verify(token, now: 1600.9), "\(method)")
      #expect(claims.username == "alice")
      #expect(claims.revision == 7)
      #expect(verifier.verify(token, now: 1601) == nil)
      if !publicKey.isEmpty {
        #expect(throws: EtcdError(.unknown, "auth: token signing attempted with verify-only key")) {
          try verifier.issue(to: "alice", revision: 7, now: 1000)
        }
      }
    }
  }

  @Test("Forged tokens are refused")
  func forgeries() throws {
    let ours = try tokens("HS256", privateKey: "secret")
    let token = try ours.issue(to: "alice", revision: 7, now: 1000)
    let parts = token.split(separator: ".").map(String.init)
    let root = Data(#"{"exp":9000,"revision":7,"username":"root"}"#.utf8).base64URL
    let none = Data(#"{"alg":"none","typ":"JWT"}"#.utf8).base64URL
    let other = try tokens("HS256", privateKey: "other").issue(to: "alice", revision: 7, now: 1000)
    for forged in [
      "", ".", "..", "a.b.c", "\(parts[0]).\(root).\(parts[2])", "\(none).\(root).", "\(none).\(root).\(parts[2])",
      "\(parts[0]).\(parts[1])", "\(token).", other,
    ] {
      #expect(ours.verify(forged, now: 1001) == nil, "\(forged)")
    }
    #expect(ours.verify(token, now: 1001) != nil)
  }

  @Test("Tokens from other issuers are accepted if they have the right key and claims")
  func foreign() throws {
    let ours = try tokens("HS256", privateKey: "secret")
    let signature = try WebTokenSignature(.hs256, privateKey: Data("secret".utf8), publicKey: nil)
    func token(_ claims: String) throws -> String {
      let signed = "\(Data(#"{"typ":"JWT","alg":"HS256","kid":"1"}"#.utf8).base64URL).\(Data(claims.utf8).base64URL)"
      return "\(signed).\(try signature.sign(Data(signed.utf8)).base64URL)"
    }
    #expect(ours.verify(try token(#"{"username":"bob","revision":3}"#), now: 5)?.username == "bob")
    #expect(ours.verify(try token(#"{"username":"bob","revision":3,"nbf":6}"#), now: 5) == nil)
    #expect(ours.verify(try token(#"{"username":"bob","revision":3,"exp":4}"#), now: 5) == nil)
    #expect(ours.verify(try token(#"{"username":"bob"}"#), now: 5) == nil)
    #expect(ours.verify(try token(#"{"revision":3}"#), now: 5) == nil)
    #expect(ours.verify(try token("[]"), now: 5) == nil)
  }

  @Test("The public key may be in a certificate, as in etcd")
  func certificate() throws {
    let pair = TestCertificates.shared.server
    let issuer = try WebTokens(["sign-method": "ES256", "priv-key": pair.key, "pub-key": pair.certificate])
    let verifier = try WebTokens(["sign-method": "ES256", "pub-key": pair.certificate])
    let token = try issuer.issue(to: "alice", revision: 7, now: 1000)
    #expect(verifier.verify(token, now: 1001)?.username == "alice")
  }

  @Test("Invalid keys and keys that don't match are refused")
  func badKeys() throws {
    let (_, _, publicKey) = SigningKeys.all[0]
    let stranger = try _RSA.Signing.PrivateKey(keySize: .bits2048)
    let mismatch = try #require(throws: EtcdError.self) {
      try tokens("RS256", privateKey: stranger.pemRepresentation, publicKey: publicKey)
    }
    #expect(mismatch.cause == "public and private keys don't match")
    #expect(throws: EtcdError.self) { try tokens("RS256", privateKey: "no key") }
    #expect(throws: EtcdError.self) { try tokens("ES256", privateKey: nil, publicKey: publicKey) }
    #expect(throws: EtcdError.self) { try WebTokens(["sign-method": "HS256", "priv-key": folder.path + "/missing"]) }
  }
}
