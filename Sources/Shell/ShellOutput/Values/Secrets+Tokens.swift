// Recognises the texts that a program has generated, such as an API key.
extension Secrets {
  static let shortestToken = 12
  private static let publicKeyPrefixes = [
    "-----BEGIN CERTIFICATE", "-----BEGIN PUBLIC KEY", "ssh-rsa ", "ssh-ed25519 ", "ecdsa-sha2-",
  ]

  /// True for 20 or more letters of both cases and digits, unless most form words, as in `AmazonS3ReadOnlyAccess`.
  static func hasRandomToken(_ text: [UInt8]) -> Bool {
    let hasToken = text[...].hasRun(ofAtLeast: 20, \.isAlphanumeric) { run in
      // Fewer than 60% of the characters belong to lowercase words.
      run.isMixed && run.split { !$0.isSmall }.filter { $0.count >= 3 }.joined().count * 5 < run.count * 3
    }
    return hasToken && !publicKeyPrefixes.contains { text.starts(with: $0.utf8) }
  }

  /// Unlike `hasRandomToken`, this also matches hashes, UUIDs and shorter mixed-case passwords.
  ///
  /// - Parameter limit: the number of characters to search.
  static func hasGeneratedToken(_ bytes: ArraySlice<UInt8>, within limit: Int = .max) -> Bool {
    if bytes.count < shortestToken { return false }
    // One byte stands for each character. Those outside ASCII are part of no token.
    let isASCII = bytes.allSatisfy { $0 < 0x80 }
    let text =
      isASCII
      ? bytes.prefix(limit) : String(decoding: bytes, as: UTF8.self).prefix(limit).map { $0.asciiValue ?? 0 }[...]
    func isRandom(_ run: ArraySlice<UInt8>) -> Bool {
      // Half of all random letters are capitals, unlike those of `maxIdleConnectionsPerHost`.
      let isCamelCase = run.allSatisfy(\.isLetter) && (1...run.count / 4).contains(run.count(where: \.isCapital))
      return run.contains(where: \.isLetter) && Set(run).count >= 8 && !isCamelCase
    }
    return text.hasRun(ofAtLeast: 32, \.isHexDigitOrDash) { $0.contains(where: \.isLetter) }
      || text.hasRun(ofAtLeast: 20, \.isAlphanumeric, where: isRandom)
      || text.hasRun(ofAtLeast: shortestToken, \.mayBeInPassword, where: \.isMixed)
  }
}

extension ArraySlice<UInt8> {
  fileprivate var isMixed: Bool {
    contains(where: \.isSmall) && contains(where: \.isCapital) && contains(where: \.isDigit)
  }

  /// Tests the runs of bytes that are `isPart`. Unlike `split`, it spends nothing on the many short ones.
  @inline(__always)
  fileprivate func hasRun(ofAtLeast length: Int, _ isPart: (UInt8) -> Bool, where isWanted: (Self) -> Bool) -> Bool {
    var start = startIndex
    for end in indices where !isPart(self[end]) {
      if end - start >= length, isWanted(self[start..<end]) { return true }
      start = end + 1
    }
    return endIndex - start >= length && isWanted(self[start...])
  }
}

extension UInt8 {
  var isLetter: Bool { (self | 0x20).isSmall }
  var isSmall: Bool { self >= UInt8(ascii: "a") && self <= UInt8(ascii: "z") }
  var isCapital: Bool { self >= UInt8(ascii: "A") && self <= UInt8(ascii: "Z") }
  fileprivate var isDigit: Bool { self >= UInt8(ascii: "0") && self <= UInt8(ascii: "9") }
  fileprivate var isAlphanumeric: Bool { isLetter || isDigit }
  fileprivate var isHexDigitOrDash: Bool {
    isDigit || (isLetter && self | 0x20 <= UInt8(ascii: "f")) || self == UInt8(ascii: "-")
  }

  fileprivate var mayBeInPassword: Bool {
    switch Unicode.Scalar(self) {
    case "+", "/", "_", "-", "!", "#", "$", "%", "&", "*", "@": true
    default: isAlphanumeric
    }
  }
}
