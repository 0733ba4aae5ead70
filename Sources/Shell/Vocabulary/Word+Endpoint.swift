import ShellLanguage

extension Word {
  /// True for `HOST:PORT`, a URL, an IPv4 address and `localhost`, alone or first in a comma-separated list.
  package var looksLikeEndpoint: Bool {
    let first = String(decoding: bytes.prefix(300), as: UTF8.self).prefix { $0 != "," }  // The word may be very long.
    if ["http://", "https://", "unix://", "unixs://"].contains(where: first.hasPrefix) { return true }
    let numbers = first.split(separator: ".")
    if first == "localhost" || (numbers.count == 4 && numbers.allSatisfy { UInt8($0) != nil }) { return true }
    guard let colon = first.lastIndex(of: ":"), !first.contains(where: "/=".contains) else { return false }
    return UInt16(first[colon...].dropFirst()) != nil
  }
}
