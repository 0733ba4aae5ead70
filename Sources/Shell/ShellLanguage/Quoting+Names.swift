extension Quoting {
  /// Escapes the name of a key, directory or file, so that typing the result selects exactly that name.
  /// Backslashes are preferred to quotes, so that the user can keep typing after the name.
  ///
  ///     /docs/Release\ Notes/      /svc/\[::1]:80      /u/web\@7      /users/ann@example.com
  ///
  /// - Parameter isKey: true if a final slash belongs to a single key, and doesn't stand for a directory.
  public static func name(_ bytes: some Collection<UInt8>, isKey: Bool = false) -> String {
    let slash = UInt8(ascii: "/")
    let name = Array(bytes)
    if name.isEmpty || (isKey && name.last == slash) { return quoted(name, always: true) }
    guard let text = String(validating: name, as: UTF8.self), isPrintable(text), Typography.lookalike(in: name) == nil
    else {
      let isDirectory = name.last == slash  // Its slash stays outside the quotes, or it would name a single key.
      return isDirectory ? quoted(name.dropLast(), always: true) + "/" : quoted(name, always: true)
    }
    var escaped: [UInt8] = []
    for (index, byte) in name.enumerated() {
      if needsEscape(at: index, in: name) { escaped.append(UInt8(ascii: "\\")) }
      escaped.append(byte)
    }
    return String(decoding: escaped, as: UTF8.self)
  }

  /// A key at a revision: `/app/port@812`.
  public static func name(_ key: some Collection<UInt8>, at revision: Int64, isKey: Bool = true) -> String {
    "\(name(key, isKey: isKey))@\(revision)"
  }

  private static func needsEscape(at index: Int, in name: [UInt8]) -> Bool {
    switch Unicode.Scalar(name[index]) {
    case " ", "'", "\"", "\\", "$", "`", "*", "?", "[", "|", "<", ">": true
    case "#", "{": index == 0
    case "&": name.allSatisfy { $0 == UInt8(ascii: "&") }
    case ";": index == name.count - 1
    case "@": mayBeRevision(name[(index + 1)...])
    default: false
    }
  }

  /// True for `now`, and for what looks like `812`, `-3`, `5m` or `10:00`.
  private static func mayBeRevision(_ text: ArraySlice<UInt8>) -> Bool {
    String(decoding: text, as: UTF8.self).wholeMatch(of: /now|-?[0-9][0-9:.dhmnsuµ]*/) != nil
  }
}
