import ShellLanguage

/// Reads one flag, and its value if it takes one.
package struct FlagReader {
  package let flags: [Flag]
  let commandName: String?

  package init(flags: [Flag], commandName: String?) {
    self.flags = flags
    self.commandName = commandName
  }

  package func read(_ words: ArraySlice<Word>, _ position: inout Int, into values: inout FlagValues) throws(ShellError)
  {
    let word = words[position]
    position += 1
    if word.bytes[1] == UInt8(ascii: "-") {
      try readLong(word, words, &position, &values)
    } else {
      try readShort(word, words, &position, &values)
    }
  }

  private func readLong(
    _ word: Word, _ words: ArraySlice<Word>, _ position: inout Int, _ values: inout FlagValues
  ) throws(ShellError) {
    let body = word.bytes.dropFirst(2)
    let equals = body.firstIndex(of: UInt8(ascii: "="))
    let name = String(decoding: body[..<(equals ?? body.endIndex)], as: UTF8.self)
    guard let flag = flags.first(where: { $0.name == name }) else { throw unknown(word, name) }
    if let equals {
      try values.set(flag, to: Array(body[(equals + 1)...]), word: word)
    } else if flag.kind == .bool {
      values.switchOn(flag, word: word)
    } else {
      try takeNext(flag, word, "--\(name)", words, &position, &values)
    }
  }

  /// Reads `-w json`, `-wjson`, `-w=json`, and several shorthands in one word, of which the last may take a value.
  private func readShort(
    _ word: Word, _ words: ArraySlice<Word>, _ position: inout Int, _ values: inout FlagValues
  ) throws(ShellError) {
    var rest = word.bytes.dropFirst()
    while let byte = rest.popFirst() {
      let letter = Character(Unicode.Scalar(byte))
      guard let flag = flags.first(where: { $0.shorthand == letter }) else {
        let isNumber = (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
        throw ShellError(
          "unknown shorthand flag: '\(Quoting.shown([byte]))' in \(word.shown)",
          remedy: isNumber || commandName != nil
            ? "for a key or value that begins with a dash, put -- before it" : nil, at: word)
      }
      if rest.first == UInt8(ascii: "=") {
        try values.set(flag, to: Array(rest.dropFirst()), word: word)
        return
      }
      if flag.kind == .bool {
        values.switchOn(flag, word: word)
      } else if rest.isEmpty {
        try takeNext(flag, word, "'\(letter)' in \(word.shown)", words, &position, &values)
      } else {
        try values.set(flag, to: Array(rest), word: word)
        return
      }
    }
  }

  private func takeNext(
    _ flag: Flag, _ word: Word, _ shown: String, _ words: ArraySlice<Word>, _ position: inout Int,
    _ values: inout FlagValues
  ) throws(ShellError) {
    guard position < words.endIndex else {
      throw ShellError(
        "flag needs an argument: \(shown)", remedy: "--\(flag.name) \(flag.placeholder)", at: word)
    }
    try values.set(flag, to: words[position].bytes, word: words[position])
    position += 1
  }

  private func unknown(_ word: Word, _ name: String) -> ShellError {
    let shown = Quoting.shown(Array("--\(name)".utf8))
    if let flag = GlobalFlags.connection.first(where: { $0.name == name }) {
      let otherWay =
        switch name {
        case GlobalFlags.endpoints.flag.name: ", or connect to other nodes with: connect ENDPOINTS"
        case GlobalFlags.context.flag.name: ", or switch with: use CONTEXT"
        case _ where GlobalFlags.identity.contains { $0.name == name }: ", or give it to: connect ENDPOINTS"
        default: ", or in a context: see `help contexts`"
        }
      return ShellError(
        "--\(flag.name) cannot be set for a single command here", remedy: "set it when starting etch" + otherWay,
        at: word)
    }
    let near = NearMiss.best(for: name, among: flags.map(\.name)) ?? V2GlobalFlags.successor(of: name)?.name
    return ShellError(
      "unknown flag: \(shown)",
      remedy: near.map { "did you mean --\($0)?" }
        ?? commandName.map {
          "`help \($0)` lists its flags; for a key or value that begins with a dash, put -- before it"
        },
      at: word)
  }
}
