import GoText
import JSONSyntax

/// The path and query of a request, parsed like Go's net/http.
///
///     //health?exclude=NOSPACE&x   path "//health", decoded; query exclude = ["NOSPACE"], x = [""]
struct RequestURL {
  /// The percent-decoded path.
  var path: String
  private var rawQuery: Substring?

  init(_ target: String) {
    var rest = target[...]
    // Strip the scheme and host from an absolute URL, as sent through a proxy.
    if let scheme = rest.range(of: "://"), let slash = rest[scheme.upperBound...].firstIndex(of: "/"),
      !rest.hasPrefix("/")
    {
      rest = rest[slash...]
    }
    let questionMark = rest.firstIndex(of: "?")
    path = Self.percentDecoded(rest[..<(questionMark ?? rest.endIndex)], plusIsSpace: false) ?? String(rest)
    rawQuery = questionMark.map { rest[rest.index(after: $0)...] }
  }

  /// The values of a name, in order. Malformed pairs are ignored.
  func values(_ name: String) -> [String] {
    var values: [String] = []
    for pair in rawQuery?.split(separator: "&") ?? [] {
      let rawName = pair.prefix { $0 != "=" }
      let rawValue = pair[rawName.endIndex...].dropFirst()
      guard Self.percentDecoded(rawName, plusIsSpace: true) == name,
        let value = Self.percentDecoded(rawValue, plusIsSpace: true)
      else { continue }
      values.append(value)
    }
    return values
  }

  /// The path and query to which Go would redirect: without `.`, `..` and doubled slashes. Nil if the path is clean.
  var cleaned: String? {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." {
        _ = parts.popLast()
      } else {
        parts.append(part)
      }
    }
    let clean = "/" + parts.joined(separator: "/") + (path.hasSuffix("/") && !parts.isEmpty ? "/" : "")
    return clean == path ? nil : withQuery(Self.percentEncoded(clean))
  }

  /// Percent-encodes a path like Go. Unencoded, a redirect to `/\host` would send a browser to another host.
  private static func percentEncoded(_ path: String) -> String {
    path.utf8.reduce(into: "") { text, byte in
      let scalar = UnicodeScalar(byte)
      let isASCIILetter = Character(scalar).isLetter && scalar.isASCII
      if isASCIILetter || byte.isDigit || "-_.~$&+,/:;=@".unicodeScalars.contains(scalar) {
        text.unicodeScalars.append(scalar)
      } else {
        text += "%" + byte.hexadecimal(digits: 2, uppercase: true)
      }
    }
  }

  func withQuery(_ path: String) -> String {
    path + (rawQuery.map { "?\($0)" } ?? "")
  }

  private static func percentDecoded(_ text: Substring, plusIsSpace: Bool) -> String? {
    var bytes: [UInt8] = []
    var rest = text.utf8
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "%") {
        guard let high = rest.popFirst()?.hexValue, let low = rest.popFirst()?.hexValue else { return nil }
        bytes.append(UInt8(high << 4 | low))
      } else {
        bytes.append(byte == UInt8(ascii: "+") && plusIsSpace ? UInt8(ascii: " ") : byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension Substring {
  /// The first occurrence of `needle`, like Foundation's method, which this module doesn't import.
  fileprivate func range(of needle: String) -> Range<Index>? {
    var start = startIndex
    while start < endIndex {
      if self[start...].hasPrefix(needle) { return start..<index(start, offsetBy: needle.count) }
      start = index(after: start)
    }
    return nil
  }
}
