import ShellFlags
import ShellLanguage
import ShellOutput

/// Finds lines with a password, which must not go into the history. That includes mistyped commands, which fail but
/// still contain the password.
///
///     --password x   --user joe:x   ETCDCTL_USER=joe:x   a flag or a variable
///     http://joe:x@host                                  an address
///     login joe:x    user add joe x                      a command that takes a password
///     lgin joe:x                                         no command at all
///     let password = echo x                              a variable whose name says it
package struct SecretDetector: Sendable {
  package let table: CommandTable
  /// Flags with a password.
  package let passwords: [String]
  /// Flags, and a variable, with an account: `joe:x`.
  package let users: [String]
  /// The first words of commands that take an account.
  package let accountCommands: [String]

  package init(table: CommandTable) {
    self.table = table
    let flags = GlobalFlags.all + V2GlobalFlags.flags + table.commands.flatMap(\.flags)
    passwords = flags.filter { $0.role == .password }.map(\.name)
    users = flags.filter { $0.role == .account }.map(\.name) + [GlobalFlags.user.flag.variable, "ETCDCTL_USERNAME"]
    accountCommands = table.commands.filter(\.takesAccount).map { String($0.name.prefix { $0 != " " }) }
  }

  /// True for a command that can run another program's command line.
  private func runsPrograms(_ name: String) -> Bool { table[name]?.effects.contains(.runsPrograms) == true }

  private static let flagsWithValue = Set(
    (GlobalFlags.all + [GlobalFlags.listen.flag]).filter(\.needsValue).flatMap { flag in
      ["--\(flag.name)"] + (flag.shorthand.map { ["-\($0)"] } ?? [])
    })

  package func holdsSecret(_ text: String, settings: Settings = Settings()) -> Bool {
    guard let statements = try? Tokenizer.statements(in: text, rule: table.systemLineRule(settings)) else {
      // A line with a syntax error may contain a password, too.
      return text.split(separator: "\n").contains { holdsSecret(Self.pieces(String($0))) }
    }
    return statements.contains { statement in
      let words = settings.expanded(statement.words).map(\.text)
      let endsInSystemLine = words.dropLast().last == "!"
      return holdsSecret(endsInSystemLine ? words.dropLast() + Self.pieces(words[words.count - 1]) : words)
    }
  }

  /// Splits a text for another shell roughly into words.
  static func pieces(_ text: String) -> [String] { text.split { " \t\"'".contains($0) }.map(String.init) }

  func holdsSecret(_ words: [String]) -> Bool {
    let names = Self.names(in: words)
    // After `--` come a key and a value, which may look like anything, or a program with its own flags.
    let runsProgram = names.first.map(runsPrograms) ?? false
    return words.contains(where: Self.isAddressWithPassword)
      || flagsHoldSecret(runsProgram ? words[...] : words.prefix { $0 != "--" }) || commandTakesSecret(names[...])
  }

  /// The words that are neither flags nor their values: the command and its arguments.
  package static func names(in words: [String]) -> [String] {
    zip([""] + words, words).filter { !flagsWithValue.contains($0) && !$1.hasPrefix("-") }.map(\.1)
  }

  private func flagsHoldSecret(_ words: ArraySlice<String>) -> Bool {
    zip(words, words.dropFirst() + [""]).contains { word, next in
      // After the last of these, the password is on the next line.
      if word.contains("PASSWORD=") || word == "--interactive=false" { return true }
      if word.hasPrefix("-u"), Self.isAccount(word) { return true }
      if word.hasPrefix("ETCDCTL_"), word.contains("="), Self.namesPassword(word) { return true }
      guard word.hasPrefix("-") || word.hasPrefix("ETCDCTL_") else { return false }
      let name = word.drop { $0 == "-" }.prefix { $0 != "=" }
      let value = word.contains("=") ? word : next
      let isPassword = name.contains("pass") && !name.hasPrefix("no-") || Self.isNear(name, passwords)
      return isPassword && !value.isEmpty || Self.isNear(name, users) && Self.isAccount(value)
    }
  }

  /// Commands that are nested more deeply are assumed to hold a secret, since following them could exhaust the stack.
  private static let depthLimit = 16

  func commandTakesSecret(_ names: ArraySlice<String>, depth: Int = 0) -> Bool {
    guard depth < Self.depthLimit else { return true }
    // The case of a command's name doesn't matter at the prompt.
    guard let first = names.first?.lowercased() else { return false }
    let rest = names.dropFirst()
    func isCommand(_ word: String) -> Bool {
      let name = word.lowercased()
      return table[name] != nil || !table.family(name).isEmpty
    }
    // `login joe x` is invalid, but contains the password.
    switch first {
    case _ where table[first]?.takesAccount == true: return rest.contains(where: Self.isAccount) || rest.count > 1
    case _ where accountCommands.contains(first):
      let second = rest.first?.lowercased() ?? ""
      let takesPassword = table["\(first) \(second)"]?.takesAccount ?? true
      return rest.contains(where: Self.isAccount) || takesPassword && rest.count > 2
    // redis-cli logs in with `auth USER PASSWORD`.
    case "auth": return rest.first.map { table["auth \($0.lowercased())"] == nil } ?? false
    case _ where table[first]?.syntax == .assignment:
      let isAssignment = rest.count > 1 || rest.contains { $0.contains("=") }
      return isAssignment && Secrets.isSecretName(rest.first!.prefix { $0 != "=" }.utf8)
        || commandTakesSecret(rest.dropFirst(2), depth: depth + 1)
    case _ where runsPrograms(first): return passesSecretToClient(rest, depth: depth)
    case _ where table[first]?.parameters.contains { $0.kind == .command } == true:
      // `repeat 2 1s login joe:x`
      return commandTakesSecret(rest[(rest.firstIndex(where: isCommand) ?? rest.startIndex)...], depth: depth + 1)
    case _ where isCommand(first): return false
    default:
      return names.contains(where: Self.isAccount) || Self.isNear(first[...], accountCommands) && rest.count > 1
        || first.contains("=") && Self.namesPassword(first) || depth == 0 && passesSecretToClient(names, depth: depth)
    }
  }

  /// `sudo etcdctl user add joe x`
  private func passesSecretToClient(_ names: ArraySlice<String>, depth: Int) -> Bool {
    names.indices.contains { index in
      ["etcdctl", "etch"].contains(where: names[index].hasSuffix)
        && commandTakesSecret(names[(index + 1)...], depth: depth + 1)
    }
  }

  /// True for a flag or an environment variable that probably takes a password. `--key` only takes a file name.
  static func namesPassword(_ word: String) -> Bool {
    let name = word.prefix { $0 != "=" }.lowercased()
    return ["pass", "secret", "token"].contains(where: name.contains)
  }

  /// `name:secret`, but not `http://host`.
  static func isAccount(_ word: String) -> Bool {
    let secret = word.drop { $0 != ":" }.dropFirst()
    return !secret.isEmpty && !secret.hasPrefix("//")
  }

  /// `http://name:secret@host`
  package static func isAddressWithPassword(_ word: String) -> Bool {
    word.split(separator: "://").dropFirst().contains { $0.drop { $0 != ":" }.contains("@") }
  }

  /// True if one of the names was probably meant. Unlike in ``NearMiss/best(for:among:)``, a prefix isn't enough:
  /// `--dest` is not a password.
  private static func isNear(_ typed: Substring, _ names: [String]) -> Bool {
    names.contains { name in
      let typed = Array(typed.utf8)
      let name = Array(name.utf8)
      let allowed = max(1, min(typed.count, name.count) / 3)
      return abs(typed.count - name.count) <= allowed && NearMiss.distance(typed, name) <= allowed
    }
  }
}

extension Command {
  fileprivate var takesAccount: Bool { parameters.contains(where: \.isAccount) }
}
