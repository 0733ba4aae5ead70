import ShellLanguage
import SystemShell

/// What follows a command's arguments: `< FILE`, and then a pipe or an output file.
package struct Redirections: Sendable {
  package struct Input: Sendable {
    package let sign: Word
    package let file: Word?
    /// The words after the file, unless they begin an output.
    package let surplus: ArraySlice<Word>
  }

  /// A `|`, `>` or `>>`, and the rest of the line.
  package struct Output: Sendable {
    package let sign: Word
    package let kind: Operator
    /// The source text after the operator, for the system shell.
    package let text: Word.FollowingText
    /// The same text as etch would split it. The system shell may split it differently.
    package let words: ArraySlice<Word>

    /// True if a further word would be a program or its argument, and not the file of a redirection.
    package var endsInProgram: Bool { kind == .pipe && [nil, .pipe].contains(words.last?.sign) }

    package var line: SystemLine {
      let source = String(
        decoding: (text.words + text.rest).withLineFeeds.drop(while: RequestLine.isBlank), as: UTF8.self)
      return kind == .pipe ? SystemLine(source) : SystemLine(redirection: kind.rawValue, to: source)
    }
  }

  package private(set) var input: Input?
  package var output: Output?

  /// - Parameter words: empty, or the words from an operator on.
  init(_ words: ArraySlice<Word>) {
    if words.isEmpty { return }
    var rest = words
    if rest.first?.sign == .read {
      let sign = rest.removeFirst()
      let file = rest.popFirst()
      let hasOutput = ![nil, .read].contains(rest.first?.sign)
      input = Input(sign: sign, file: file, surplus: hasOutput ? [] : rest)
      if !hasOutput { return }
    }
    guard let sign = rest.popFirst(), let kind = sign.sign else { return }
    let text = sign.followingText ?? .init(words: [UInt8(ascii: " ")] + rest.finalText[...])
    output = Output(sign: sign, kind: kind, text: text, words: rest)
  }

  package var isEmpty: Bool { input == nil && output == nil }

  package var firstOperator: Word? { input?.sign ?? output?.sign }

  package var words: [Word] {
    let inputWords = input.map { [$0.sign] + [$0.file].compactMap(\.self) + $0.surplus } ?? []
    return inputWords + (output.map { [$0.sign] + $0.words } ?? [])
  }
}

extension ArraySlice<UInt8> {
  /// The text without the carriage returns that end its lines: the system shell takes them for a part of a word.
  package var withLineFeeds: ArraySlice<UInt8> {
    guard contains(UInt8(ascii: "\r")) else { return self }
    let kept = indices.filter { index in
      let endsLine = index + 1 == endIndex || self[index + 1] == UInt8(ascii: "\n")
      return self[index] != UInt8(ascii: "\r") || !endsLine
    }
    return kept.map { self[$0] }[...]
  }
}
