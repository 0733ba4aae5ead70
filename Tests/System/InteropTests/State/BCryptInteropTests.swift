import Foundation
import TestSupport
import Testing

@testable import AccessControl

struct BCryptInteropTests {
  private typealias Crypt = @convention(c) (UnsafePointer<CChar>, UnsafePointer<CChar>) -> UnsafePointer<CChar>?

  private static let crypt = dlopen("libcrypt.so.1", RTLD_NOW).flatMap { dlsym($0, "crypt") }
    .map { unsafeBitCast($0, to: Crypt.self) }

  /// Nil if the library is missing or has no bcrypt.
  private static func libcrypt(_ password: String, setting: String) -> String? {
    crypt?(password, setting).map { String(cString: $0) }.flatMap { $0.count == 60 ? $0 : nil }
  }

  @Test("libcrypt computes the same hashes, for passwords of every length")
  func sameAsLibcrypt() throws {
    let hasBcrypt = Self.libcrypt("", setting: "$2a$04$CCCCCCCCCCCCCCCCCCCCC.") != nil
    try Peers.need(hasBcrypt, orElse: "needs a libcrypt with bcrypt")
    var random = SeededGenerator(seed: TestSeed.make())
    for length in 0...72 {
      var password = ""
      while password.utf8.count < length {
        let character = "aZ9 $\u{7f}éя語😀".randomElement(using: &random)!
        if password.utf8.count + character.utf8.count <= length { password.append(character) }
      }
      let hash = String(decoding: try BCrypt.hash(password, cost: 4), as: UTF8.self)
      #expect(Self.libcrypt(password, setting: hash) == hash, "\(password)")
    }
  }
}
