import Documents
import Essentials
import EtcdAPI
import ShellLanguage

/// Reads and writes a `.env` file. Variables aren't expanded.
///
///     export PORT=8080          # a comment
///     MOTD="two\nlines"         \n \r \t \" \\ \$ \` are escapes
///     DIR='C:\new'              no escapes in single quotes
struct EnvFile {
  private var rest: ArraySlice<UInt8>
  private var line = 1
  /// True if the line begins with `export`, and so is meant for a shell.
  private var isExported = false
  /// True once an unquoted value has had one of Java's escapes.
  private var hasJavaEscape = false

  private static let newline = UInt8(ascii: "\n")
  /// How shells write a single quote within single quotes.
  private static let quoteInQuotes = Array(#"'\''"#.utf8)
  private static let escapes = Dictionary(uniqueKeysWithValues: zip("nrt\"\\$`".utf8, "\n\r\t\"\\$`".utf8))

  /// - Parameter mayBeProperties: true if neither the file's name nor the user has said what its format is.
  static func keys(in bytes: [UInt8], mayBeProperties: Bool, _ text: inout KeyFileText) throws(ShellError) -> [KeyValue]
  {
    var file = EnvFile(rest: bytes[...])
    var list = KeyList()
    while !file.rest.isEmpty {
      let line = file.line
      if let name = try file.name(text) {
        try list.add(Data(name), Data(file.value(&text)), line: line, lastWins: true, &text)
      }
      try text.checkNoMark(in: file.restOfLine, line: file.line)  // In a comment or an unquoted value.
      file.skip(file.restOfLine.count + 1)
    }
    // No shell variable has a dot in its name.
    if mayBeProperties, file.hasJavaEscape || list.keys.contains(where: { $0.key.contains(UInt8(ascii: ".")) }) {
      var trial = text.silenced
      guard (try? PropertiesFile.keys(in: bytes, &trial)) == list.keys else {
        throw text.error(
          "\(text.name) could be a .env file or a Java properties file",
          cause: "these formats read its quotes, comments, spaces or backslashes differently",
          remedy: "pass --format env or --format properties")
      }
    }
    return list.keys
  }

  private var restOfLine: ArraySlice<UInt8> { rest.prefix { $0 != Self.newline } }

  private mutating func skip(_ count: Int) {
    line += rest.prefix(count).count { $0 == Self.newline }
    rest = rest.dropFirst(count)
  }

  /// Reads up to the `=`; nil if the line is empty or a comment.
  private mutating func name(_ text: KeyFileText) throws(ShellError) -> ArraySlice<UInt8>? {
    rest = TextFile.withoutMark(rest)
    guard let first = restOfLine.trimmed.first, first != UInt8(ascii: "#") else { return nil }
    let beforeEquals = restOfLine.prefix { $0 != UInt8(ascii: "=") }
    var words = beforeEquals.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
    for word in words { try text.checkEdges(of: word.trimmingPrefix("export".utf8), line: line) }
    isExported = words.count == 2 && words[0].elementsEqual("export".utf8)
    if isExported { words.removeFirst() }
    guard words.count == 1, beforeEquals.count < restOfLine.count else {
      throw text.flaw("is not NAME=VALUE", line: line)
    }
    skip(beforeEquals.count + 1)
    let isQuoted = words[0].count > 1 && words[0].first == words[0].last && "\"'".utf8.contains(words[0].first!)
    return isQuoted ? words[0].dropFirst().dropLast() : words[0]
  }

  private mutating func value(_ text: inout KeyFileText) throws(ShellError) -> [UInt8] {
    let typed = restOfLine
    let restBefore = rest
    let startLine = line
    let quote = typed.trimmed.first.flatMap { "\"'".utf8.contains($0) ? $0 : nil }
    let value: [UInt8]
    if let quote {
      skip(typed.trimmed.startIndex - rest.startIndex + 1)
      value = try readQuoted(by: quote, &text)
    } else {
      // A # begins a comment only after whitespace.
      let comment = typed.indices.dropFirst().first { typed[$0] == UInt8(ascii: "#") && typed[$0 - 1] <= 0x20 }
      value = Array(typed[..<(comment ?? typed.endIndex)].trimmed)
      try checkUnquoted(value, &text)
    }
    let source = quote == nil ? value : Array(restBefore[..<rest.startIndex])  // As typed, with its escapes.
    let hasVariable = source.indices.dropLast().contains { index in
      let isEscaped = quote != nil && source[..<index].last == UInt8(ascii: "\\")
      let next = source[index + 1]
      let startsExpansion = next >= UInt8(ascii: "A") || next == UInt8(ascii: "(")  // Roughly $NAME, ${ or $(.
      return source[index] == UInt8(ascii: "$") && !isEscaped && startsExpansion
    }
    if hasVariable, quote != UInt8(ascii: "'") {
      try text.warn(
        "has a $ in a value; the value is stored literally, without expanding variables", kind: "$", line: startLine)
    }
    return value
  }

  /// Warns about or rejects a value that a shell or Java would read differently.
  private mutating func checkUnquoted(_ value: [UInt8], _ text: inout KeyFileText) throws(ShellError) {
    guard value.contains(where: "=\\';`".utf8.contains) else { return }  // A quick test before the regexes.
    let typed = String(decoding: value, as: UTF8.self)
    let shellSyntax = [
      ("$'…'", typed.hasPrefix("$'") && typed.hasSuffix("'")),
      ("backticks", typed.hasPrefix("`")),
      ("a backslash before a space", typed.contains(#"\ "#)),
      ("a final semicolon", isExported && typed.hasSuffix(";")),
    ]
    if let (syntax, _) = shellSyntax.first(where: \.1) {
      throw text.flaw(
        "has \(syntax) in an unquoted value", cause: "a shell reads this as syntax, but other programs read it as text",
        remedy: "put the intended value in quotes", line: line)
    }
    if typed.contains(/\s[A-Za-z_]\w*=/) {
      if isExported {
        throw text.flaw(
          "sets more than one variable",
          remedy: "put each variable on its own line, or quote the value", line: line)
      }
      try text.warn("has two assignments; the second is stored as part of the first value", kind: "=", line: line)
    }
    if typed.contains(#"\\"#) { hasJavaEscape = true }
    if typed.contains(/\\([:=]|u[0-9a-fA-F]{4}|$)/) {  // Java's \:, \=, \uXXXX or line continuation.
      hasJavaEscape = true
      try text.warn(
        "has a backslash, which is stored literally; use --format properties to interpret Java escapes", kind: "Java",
        line: line)
    }
  }

  private mutating func readQuoted(by quote: UInt8, _ text: inout KeyFileText) throws(ShellError) -> [UInt8] {
    let startLine = line
    var value: [UInt8] = []
    while let byte = rest.first {
      if byte == quote {
        guard rest.starts(with: Self.quoteInQuotes) else { break }
        value.append(quote)
        skip(Self.quoteInQuotes.count)
        continue
      }
      let isEscape = byte == UInt8(ascii: "\\") && quote == UInt8(ascii: "\"")
      let escaped = isEscape ? rest.dropFirst().first.flatMap { Self.escapes[$0] } : nil
      if let escaped, escaped < 0x20 {
        try text.notePossibleMistake(
          #"has \n, \r or \t in double quotes, which is read as an escape; use single quotes to prevent this"#,
          kind: "\\", line: line)
      }
      value.append(escaped ?? byte)
      skip(escaped == nil ? 1 : 2)
    }
    guard !rest.isEmpty else { throw text.flaw("has a quote that is never closed", line: startLine) }
    skip(1)
    if let next = restOfLine.trimmed.first, next != UInt8(ascii: "#") {
      let hasEscapedQuote = quote == UInt8(ascii: "'") && value.last == UInt8(ascii: "\\")
      throw text.flaw(
        "has text after a closing quote", cause: line > startLine ? "the quote was opened on line \(startLine)" : nil,
        remedy: hasEscapedQuote ? "a backslash escapes nothing in single quotes, so use double quotes" : nil, line: line
      )
    }
    return value
  }
}

extension EnvFile {
  /// Renders the keys as lines that a shell can also read, without running or expanding anything.
  static func text(of keys: [KeyValue]) -> [UInt8] {
    var text: [UInt8] = []
    for kv in keys {
      text += kv.key
      text += "=".utf8
      text += quoted(Array(kv.value))
      text.append(newline)
    }
    return text
  }

  /// True if the name is a valid shell variable name.
  static func isVariable(_ name: Data) -> Bool {
    guard let first = name.first else { return false }
    let startsWithDigit = ("0"..."9").contains(Unicode.Scalar(first))
    return !startsWithDigit && name.allSatisfy(isWordByte)
  }

  /// True if the name contains no shell metacharacter.
  static func isShellSafe(_ name: Data) -> Bool { name.allSatisfy { isWordByte($0) || "./-".utf8.contains($0) } }

  /// True if the value is written with a backslash on whose meaning shells and dotenv libraries disagree.
  static func needsShellQuoting(_ value: Data) -> Bool {
    let text = quoted(Array(value))
    return zip(text, text.dropFirst()).contains { $0 == UInt8(ascii: "\\") && "\"'\\$`".utf8.contains($1) }
  }

  private static func isWordByte(_ byte: UInt8) -> Bool {
    switch Unicode.Scalar(byte) {
    case "a"..."z", "A"..."Z", "0"..."9", "_": true
    default: false
    }
  }

  private static func quoted(_ value: [UInt8]) -> [UInt8] {
    if value.allSatisfy({ isWordByte($0) || "./-:,@%+".utf8.contains($0) }) { return value }
    if !value.contains(where: "'\r".utf8.contains) { return "'".utf8 + value + "'".utf8 }
    let escaped = value.flatMap { byte -> [UInt8] in
      if byte == UInt8(ascii: "\r") { return Array(#"\r"#.utf8) }
      return "\"\\$`".utf8.contains(byte) ? [UInt8(ascii: "\\"), byte] : [byte]
    }
    return "\"".utf8 + escaped + "\"".utf8
  }
}
