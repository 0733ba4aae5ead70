import GoText

/// Reads a file that a unit names in `EnvironmentFile=`; see systemd.exec(5). Unlike a shell, systemd expands nothing,
/// skips what it doesn't understand, and recognises quotes only before any unquoted text.
struct SystemdEnvironment {
  private(set) var variables: [String: String] = [:]
  private var rest: Substring

  init(_ text: String) {
    rest = text[...]
    while !rest.isEmpty {
      rest = rest.drop(while: \.isWhitespace)
      let line = rest.prefix { !$0.isNewline }
      guard !line.hasPrefix("#"), !line.hasPrefix(";"), let equals = line.firstIndex(of: "=") else {
        rest = rest[line.endIndex...]
        continue
      }
      rest = rest[equals...].dropFirst()
      let name = line[..<equals].trimmingWhitespace()
      let value = readValue()
      if name.wholeMatch(of: /[A-Za-z_][A-Za-z0-9_]*/) != nil { variables[String(name)] = value }
      readClientSettings(in: line)
    }
  }

  /// Parses an ETCDCTL_ assignment with shell syntax, because users load these variables by sourcing the file.
  private mutating func readClientSettings(in line: Substring) {
    guard line.starts(with: /(export\s+)?ETCDCTL_/) else { return }
    var file = ConfigurationFile(variables: variables)
    if (try? file.readEnvironment(String(line))) != nil { variables = file.variables }
  }

  private mutating func readValue() -> String {
    var value = ""
    while true {
      rest = rest.drop { $0 == " " || $0 == "\t" }
      guard let quote = rest.first, quote == "'" || quote == "\"" else { return value + readUnquoted() }
      rest.removeFirst()
      value += readText(quotedBy: quote)
    }
  }

  private mutating func readText(quotedBy quote: Character) -> String {
    var text = ""
    while let character = rest.popFirst(), character != quote {
      if character == "\\", quote == "\"", let next = rest.first, "\"\\`$\n".contains(next) {
        rest.removeFirst()
        if next != "\n" { text.append(next) }
      } else {
        text.append(character)
      }
    }
    return text
  }

  private mutating func readUnquoted() -> String {
    var text = ""
    var trailingSpaces = 0
    while let character = rest.popFirst(), !character.isNewline {
      trailingSpaces = character.isWhitespace ? trailingSpaces + 1 : 0
      if character != "\\" {
        text.append(character)
      } else if let next = rest.popFirst(), !next.isNewline {
        text.append(next)
      }
    }
    return String(text.dropLast(trailingSpaces))
  }
}
