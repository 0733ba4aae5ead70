import Platform
import CEditline

/// The user's settings for libedit, in the file named by EDITRC or in ~/.editrc.
///
/// The lines are passed to libedit one by one, because `bind -v` and `bind -e` reset all keys, and etch must restore
/// its defaults before the next line can override them. If a line binds a key such as Up, the key's escape sequence is
/// replaced by its ``KeyBinding`` character, which is what libedit receives for that key.
enum Editrc {
  static func source(into line: OpaquePointer, of program: String) {
    guard let path = path(), let bytes = SystemCalls.contents(of: path, limit: .small) else { return }
    for text in String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline) {
      let command = text.drop { $0 == " " || $0 == "\t" }
      guard !command.isEmpty, command.first != "#" else { continue }
      run(String(command), in: line, of: program)
    }
  }

  private static func path() -> String? {
    if let named = getenv("EDITRC") { return String(cString: named) }
    return getenv("HOME").map { String(cString: $0) + "/.editrc" }
  }

  private static func run(_ command: String, in line: OpaquePointer, of program: String) {
    let tokenizer = tok_winit(nil)
    defer { tok_wend(tokenizer) }
    var count: Int32 = 0
    var words: UnsafeMutablePointer<UnsafePointer<wchar_t>?>?
    guard tok_wstr(tokenizer, wide(translated(command)), &count, &words) == 0, count > 0, let words else { return }
    let texts = (0..<Int(count)).map { text(words[$0]!) }
    // Skip `edit`, because after `edit off` libedit would insert the `KeyBinding` characters as text.
    guard let name = name(in: texts[0], for: program), name != "edit" else { return }
    el_wparse(line, count, words)
    let options = texts.dropFirst().prefix { $0.hasPrefix("-") }
    if name == "bind", options.contains(where: { $0.hasPrefix("-v") || $0.hasPrefix("-e") }) {
      KeyBinding.bindAll(line)
    }
  }

  /// Returns `bind` for `bind` or `etch:bind`, and nil for `mysql:bind`. The prefix is a regex for the program's name.
  private static func name(in word: String, for program: String) -> Substring? {
    guard let colon = word.firstIndex(of: ":") else { return word[...] }
    guard colon != word.startIndex, let programs = try? Regex(String(word[..<colon])), program.contains(programs)
    else { return nil }
    return word[colon...].dropFirst()
  }

  private static func text(_ word: UnsafePointer<wchar_t>) -> String {
    let characters = UnsafeBufferPointer(start: word, count: wcslen(word))
    return String(decoding: characters.map { UInt32(truncatingIfNeeded: $0) }, as: UTF32.self)
  }

  /// Rewrites a line for etch: keys such as `"^[[A"` and `-k up` become ``KeyBinding`` characters, and libedit's slow
  /// or unsafe commands become their replacements from ``KeyBinding/defaults``.
  private static func translated(_ command: String) -> String {
    command
      .replacing("em-inc-search-", with: "etch-search-")
      .replacing(#/(?:etch-)?(vi-(?:search-|repeat-search-|redo))/#) { "etch-\($0.1)" }
      .replacing(#/\sed-command\b/#, with: " ed-unassigned")
      .replacing(#/-k\s+"?(up|down|left|right|home|end|delete)"?/#) { match in
        character(of: namedKeys[String(match.1)]) ?? String(match.0)
      }
      .replacing(#/(?:\^\[|\\[eE]|\\033)([O\[][0-9;]*[A-Z~])/#) { match in  // ESC as ^[, \e or \033, then a key.
        var decoder = KeyDecoder()
        decoder.feed([0x1b] + match.1.utf8)
        return character(of: decoder.next()) ?? String(match.0)
      }
  }

  private static func character(of key: Key?) -> String? {
    key.flatMap(KeyBinding.init).map { String(UnicodeScalar($0.rawValue)) }
  }

  /// The key names that `bind -k` accepts, which libedit takes from terminfo.
  private static let namedKeys: [String: Key] = [
    "up": .up, "down": .down, "left": .left, "right": .right, "home": .home, "end": .end, "delete": .delete,
  ]
}
