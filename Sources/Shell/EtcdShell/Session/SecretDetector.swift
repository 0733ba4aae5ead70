import ShellLanguage

/// Finds lines with a password, which must not go into the history. That includes mistyped commands, which fail but still
/// contain the password.
///
///     --password x   --user joe:x   ETCDCTL_USER=joe:x   a flag or a variable
///     http://joe:x@host                                  an address
///     login joe:x    user add joe x                      a command that takes a password
///     lgin joe:x                                         no command at all
///     let password = echo x                              a variable whose name says it
enum SecretDetector {
  /// Flags with a password.
  static let passwords = ["password", "new-user-password", "dest-password", "auth-jwt-token"]
  /// Flags, and a variable, with an account: `joe:x`.
  static let users = ["user", "username", "dest-user", "ETCDCTL_USER"]
  /// Commands that can run another program's command line.
  private static let runners = ["!", "lock", "watch"]
  private static let flagsWithValue = Set(
    GlobalFlags.all.filter { $0.kind != .bool }.flatMap { flag in
      ["--\(flag.name)"] + (flag.shorthand.map { ["-\($0)"] } ?? [])
    })

  static func holdsSecret(_ text: String, settings: Settings = Settings()) -> Bool {
    guard let statements = try? Tokenizer.statements(in: text) else {
      // A line with a syntax error may contain a password, too.
      return text.split(separator: "\n").contains { holdsSecret(pieces(String($0))) }
    }
    return statements.contains { statement in
      let words = settings.expanded(statement.words).map(\.text)
      return holdsSecret(words.first == "!" ? words.flatMap(pieces) : words)
    }
  }

  /// Splits a text for another shell roughly into words.
  private static func pieces(_ text: String) -> [String] { text.split { " \t\"'".contains($0) }.map(String.init) }

  private static func holdsSecret(_ words: [String]) -> Bool {
    let names = names(in: words)
    // After `--` come a key and a value, which may look like anything, or a program with its own flags.
    let runsProgram = names.first.map(runners.contains) ?? false
    return words.contains(where: isAddressWithPassword)
      || flagsHoldSecret(runsProgram ? words[...] : words.prefix { $0 != "--" }) || commandTakesSecret(names[...])
  }

  /// The words that are neither flags nor their values: the command and its arguments.
  static func names(in words: [String]) -> [String] {
    zip([""] + words, words).filter { !flagsWithValue.contains($0) && !$1.hasPrefix("-") }.map(\.1)
  }

  private static func flagsHoldSecret(_ words: ArraySlice<String>) -> Bool {
    zip(words, words.dropFirst() + [""]).contains { word, next in
      // After the last of these, the password is on the next line.
      if word.contains("PASSWORD=") || word == "--interactive=false" { return true }
      guard word.hasPrefix("-") || word.hasPrefix("ETCDCTL_") else { return false }
      let name = word.drop { $0 == "-" }.prefix { $0 != "=" }
      let value = word.contains("=") ? word : next
      let isPassword = name.contains("pass") && !name.hasPrefix("no-") || isNear(name, passwords)
      return isPassword && !value.isEmpty || isNear(name, users) && isAccount(value)
    }
  }

  static func commandTakesSecret(_ names: ArraySlice<String>) -> Bool {
    // The case of a command's name doesn't matter at the prompt.
    guard let first = names.first?.lowercased() else { return false }
    let rest = names.dropFirst()
    let table = CommandTable.standard
    func isCommand(_ word: String) -> Bool {
      let name = word.lowercased()
      return table[name] != nil || !table.family(name).isEmpty
    }
    // `login joe x` is invalid, but contains the password.
    switch first {
    case "login": return rest.contains(where: isAccount) || rest.count > 1
    case "user":
      let second = rest.first?.lowercased() ?? ""
      let takesPassword = ["add", "passwd"].contains(second) || table["user \(second)"] == nil
      return rest.contains(where: isAccount) || takesPassword && rest.count > 2
    case "let":
      let isAssignment = rest.count > 1 || rest.contains { $0.contains("=") }
      return isAssignment && isSecretName(rest.first!) || commandTakesSecret(rest.dropFirst(2))
    case _ where runners.contains(first):
      return rest.indices.contains { index in
        ["etcdctl", "etch"].contains(where: rest[index].hasSuffix) && commandTakesSecret(rest[(index + 1)...])
      }
    case _ where table[first]?.parameters.contains { $0.kind == .command } == true:
      // `repeat 2 1s login joe:x`
      return commandTakesSecret(rest[(rest.firstIndex(where: isCommand) ?? rest.startIndex)...])
    case _ where isCommand(first): return false
    default:
      return names.contains(where: isAccount) || isNear(first[...], ["login", "user"]) && rest.count > 1
        || first.contains("=") && isSecretName(first)
    }
  }

  /// True for the name of a variable that probably holds a password: `dbPassword`, `api_token`.
  static func isSecretName(_ word: String) -> Bool {
    let name = word.prefix { $0 != "=" }.lowercased()
    return ["pass", "secret", "token"].contains(where: name.contains)
  }

  /// `name:secret`, but not `http://host`.
  static func isAccount(_ word: String) -> Bool {
    let secret = word.drop { $0 != ":" }.dropFirst()
    return !secret.isEmpty && !secret.hasPrefix("//")
  }

  /// `http://name:secret@host`
  private static func isAddressWithPassword(_ word: String) -> Bool {
    word.split(separator: "://").dropFirst().contains { $0.drop { $0 != ":" }.contains("@") }
  }

  /// True if one of the names was probably meant. Unlike in ``NearMiss/best(for:among:)``, a prefix isn't enough:
  /// `--dest` is no password.
  private static func isNear(_ typed: Substring, _ names: [String]) -> Bool {
    names.contains { name in
      let (typed, name) = (Array(typed.utf8), Array(name.utf8))
      let allowed = max(1, min(typed.count, name.count) / 3)
      return abs(typed.count - name.count) <= allowed && NearMiss.distance(typed, name) <= allowed
    }
  }
}
