private let plainPunctuation = Set("-_.,:/+".utf8)

/// Quotes an argument so that etch and a POSIX shell both read exactly these bytes, and expand nothing.
///
/// Unprintable bytes need `$'…'`. A shell without that syntax, such as dash, gets wrong bytes but runs nothing.
public func shellQuoted(_ bytes: some Collection<UInt8>) -> String {
  guard let text = String(validating: bytes, as: UTF8.self), text.unicodeScalars.allSatisfy(\.isPrintable) else {
    return "$'" + bytes.map(escapedUnlessPlain).joined() + "'"
  }
  if !bytes.isEmpty, bytes.allSatisfy(isPlain) { return text }
  // Iterate over scalars, because a quote followed by a combining mark is one `Character` and would not be escaped.
  let pieces = text.unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }
  return "'" + pieces.joined() + "'"
}

private func isPlain(_ byte: UInt8) -> Bool {
  switch Unicode.Scalar(byte) {
  case "a"..."z", "A"..."Z", "0"..."9": true
  default: plainPunctuation.contains(byte)
  }
}

private func escapedUnlessPlain(_ byte: UInt8) -> String {
  if isPlain(byte) { return String(Unicode.Scalar(byte)) }
  return "\\x" + byte.hexadecimal(digits: 2)
}
