import ShellLanguage

/// The redirections that etch applies itself, so that they don't begin a text for the system shell.
package struct Streams: Sendable, Equatable {
  package enum Output: Sendable { case unchanged, discarded, toErrors }

  package var output = Output.unchanged
  package var discardsErrors = false

  package init() {}

  package var isEmpty: Bool { self == Streams() }

  /// The same for a program.
  package var systemText: String {
    let forOutput = [.discarded: " >/dev/null", .toErrors: " >&2"][output] ?? ""
    return forOutput + (discardsErrors ? " 2>/dev/null" : "")
  }

  /// Reads a command's last words. Nil if the words are not all such redirections.
  init?(_ words: ArraySlice<Word>) {
    for word in words {
      guard word.isBare else { return nil }
      switch word.text {
      case ">/dev/null", "1>/dev/null": output = .discarded
      case "2>/dev/null": discardsErrors = true
      case "&>/dev/null":
        output = .discarded
        discardsErrors = true
      case "2>&1" where output == .discarded: discardsErrors = true
      case ">&2" where !discardsErrors, "1>&2" where !discardsErrors: output = .toErrors
      default: return nil
      }
    }
  }

  /// The position from which the words are such redirections; their end if there are none.
  package static func start(in words: ArraySlice<Word>) -> Int {
    guard words.last?.bytes.prefix(2).contains(UInt8(ascii: ">")) == true else { return words.endIndex }
    return words.indices.dropFirst().suffix(2).first { Streams(words[$0...]) != nil } ?? words.endIndex
  }
}

extension [Word] {
  /// Makes one word of `> /dev/null`, unless it is a part of the system shell's text, or an argument follows.
  package func joiningNullDevices() -> [Word] {
    guard contains(where: { $0.bytes.last == UInt8(ascii: ">") }) else { return self }
    var result: [Word] = []
    var rest = self[...]
    while var word = rest.popFirst() {
      if !result.isEmpty, word.isBare, [">", "1>", "2>", "&>"].contains(word.text), let file = rest.first, file.isBare,
        file.text == "/dev/null;" || (file.text == "/dev/null" && Self.endsCommand(rest.dropFirst(), after: word))
      {
        rest.removeFirst()
        word.bytes += file.bytes
        word.followingText = nil
        if !file.span.isEmpty, !word.span.isEmpty { word.span = word.span.lowerBound..<file.span.upperBound }
      } else if [.pipe, .write, .append].contains(word.sign), result.last?.bytes.last != UInt8(ascii: ")") {
        return result + [word] + rest
      }
      result.append(word)
    }
    return result
  }

  private static func endsCommand(_ rest: ArraySlice<Word>, after sign: Word) -> Bool {
    guard let next = rest.first else { return true }
    guard next.isBare else { return false }
    if sign.text == "2>", [.pipe, .write].contains(next.sign) { return true }
    return ["&&", "||", ";", "2>", "2>&1", "2>&1;", "2>/dev/null", "2>/dev/null;"].contains(next.text)
  }
}
