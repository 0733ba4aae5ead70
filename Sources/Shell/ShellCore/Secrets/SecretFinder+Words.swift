import ShellFlags
import ShellLanguage
import ShellOutput
import ShellSyntax

// Finds the secrets among the words of one command. Each function's comment shows the forms that it recognises.
extension SecretFinder {
  // MARK: Flags, environment variables and addresses

  /// - Parameter onlyFlags: true to check only flags, and the word after `--endpoints`.
  func secrets(inSettings items: ArraySlice<Item>, onlyFlags: Bool = false) -> [Secret] {
    items.indices.flatMap { index -> [Secret] in
      let item = items[index]
      let next = items[(index + 1)...].first
      if item.isFlag { return password(inAddress: item) + secrets(inFlag: item, next: next) }
      if onlyFlags, items[..<index].last?.text != "--\(GlobalFlags.endpoints.flag.name)" { return [] }
      return password(inAddress: item) + secrets(inVariable: item)
    }
  }

  /// `--password x`, `-password=x`, `"--user joe:x"`, `-ujoe:x`, `-c 'login joe:x'`, `-vtoken=x`
  private func secrets(inFlag item: Item, next: Item?) -> [Secret] {
    let head = item.text.prefix { $0 != "=" && $0 != " " }
    var name = String(head.unicodeScalars.drop { $0.properties.isDash })
    var start = head.utf8.count < item.word.bytes.count ? head.utf8.count + 1 : nil  // The value's offset.
    let hasAttachedValue = ["-c", "-u", "-v"].contains(where: head.hasPrefix) && name.count > 1
    if hasAttachedValue, !Self.isNear(name, "user") {  // `-user` is a mistyped `--user`, not `-u ser`.
      name = String(name.prefix(1))
      start = 2
    }
    let valueItem = start == nil ? next : item
    guard let valueItem else { return [] }
    // The argument in `date -u +%H:%M` is not an account.
    if name == "u", valueItem.text.hasPrefix("+") { return [] }
    let offset = start ?? 0
    let lastNamePart = String(name.split(separator: "-").last ?? "")
    if name == "u" || lastNamePart == "username" || Self.isNear(lastNamePart, "user") {
      return password(inAccount: valueItem, from: offset)
    }
    if name == "v" || name == GlobalFlags.variable.flag.name { return secrets(inVariable: valueItem, from: offset) }
    if name == "c" || name == GlobalFlags.line.flag.name {
      let line = String(decoding: valueItem.word.bytes[offset...], as: UTF8.self)
      return nested.holdsSecret(line) ? valueItem.secret(from: offset) : []
    }
    // Exempt flags that only sound secret, such as `--key` (a file) and `--initial-cluster-token` (a name).
    let takesPassword =
      Self.isNear(lastNamePart, "password") || (Secrets.isSecretName(name.utf8) && lastNamePart != "auth")
    let isExempt = name.hasPrefix("no-") || name.hasSuffix("cluster-token") || name == GlobalFlags.showSecrets.flag.name
    return takesPassword && !isExempt ? valueItem.secret(from: offset) : []
  }

  /// `ETCDCTL_USER=joe:x`, `DB_PASS=x`
  private func secrets(inVariable item: Item, from start: Int = 0) -> [Secret] {
    guard let (name, value) = item.word.part(start..<item.word.bytes.count).assignment else { return [] }
    let offset = item.word.bytes.count - value.bytes.count
    if name.hasPrefix(GlobalFlags.user.flag.variable) { return password(inAccount: item, from: offset) }
    if name == GlobalFlags.keyFile.flag.variable { return [] }
    let isSecret = name == GlobalFlags.password.flag.variable || Secrets.isSecret(value.data, named: name.utf8)
    return isSecret ? item.secret(from: offset) : []
  }

  /// `http://joe:x@host`
  private func password(inAddress item: Item) -> [Secret] {
    guard item.word.bytes.contains(UInt8(ascii: "@")) else { return [] }
    return item.word.bytes.split(separator: "://".utf8).dropFirst().flatMap { address -> [Secret] in
      guard let colon = address.firstIndex(of: UInt8(ascii: ":")),
        let at = address[colon...].lastIndex(of: UInt8(ascii: "@"))
      else { return [] }
      return item.secret(in: colon + 1..<at)
    }
  }

  // MARK: Accounts

  /// `joe:x`, and also `joe x`, which the command rejects but which still contains the password.
  func secrets(inAccount operands: ArraySlice<Item>) -> [Secret] {
    operands.prefix(1).flatMap { password(inAccount: $0) } + operands.dropFirst().flatMap { $0.secret() }
  }

  /// `logn joe x`, `user ad joe x`, `useradd joe:x`, and redis-cli's `auth joe x`.
  func secrets(inUnknownCommand operands: [Item]) -> [Secret] {
    let name = operands[0].text.lowercased()
    // The word after `auth` is not a password if it resembles a subcommand.
    if name == "auth" {
      let subcommand = NearMiss.best(for: operands.last?.text ?? "", among: ["enable", "disable", "status"])
      return subcommand == nil ? operands.dropFirst().flatMap { $0.secret() } : []
    }
    let accounts = operands.filter { item in
      let user = item.text.prefix { $0 != ":" }
      return !user.isEmpty && !user.contains("/") && !item.text.contains("://")
    }
    let found = accounts.flatMap { password(inAccount: $0) }
    if Self.isNear(name, "login") { return found + secrets(inAccount: operands.dropFirst()) }
    return Self.isNear(name, "user") ? found + secrets(inAccount: operands.dropFirst(2)) : found
  }

  private func password(inAccount item: Item, from start: Int = 0) -> [Secret] {
    item.word.bytes[start...].firstIndex(of: UInt8(ascii: ":")).map { item.secret(from: $0 + 1) } ?? []
  }

  /// True if `typed` is `name` or a misspelling of it. An abbreviation doesn't count.
  private static func isNear(_ typed: String, _ name: String) -> Bool {
    let allowed = max(1, min(typed.utf8.count, name.utf8.count) / 3)
    return abs(typed.utf8.count - name.utf8.count) <= allowed
      && NearMiss.distance(Array(typed.utf8), Array(name.utf8)) <= allowed
  }

  // MARK: Values

  /// The values that a command writes to its key, or compares with it.
  func secretValues(in items: ArraySlice<Item>, operands: [Item], of command: Command) -> [Secret] {
    let documents = items.filter { $0.word.origin == .hereDocument }.flatMap(secretAssignment(in:))
    let takesValue = command.parameters.last?.kind == .value
    // After a mistyped flag, as in `put --tll 60 KEY VALUE`, any argument may be the value.
    let misplaced =
      takesValue && operands.count != 2 ? secretValues(among: items.filter { !$0.text.hasPrefix("--") }) : []
    guard let key = operands.first, command.parameters.first?.isKey == true else { return documents + misplaced }
    var candidates = takesValue ? Array(operands.dropFirst()) : []
    for flag in command.flags where flag.needsValue && flag.name.hasSuffix("value") {
      candidates += arguments(of: flag, in: items)
    }
    return misplaced + candidates.flatMap { secretValue($0, named: fullKey(key)) }
  }

  /// The words that contain the flag's value: the word after `--NAME`, and any `--NAME=VALUE`.
  private func arguments(of flag: Flag, in items: ArraySlice<Item>) -> [Item] {
    Array(items.drop { $0.text != "--\(flag.name)" }.dropFirst().prefix(1))
      + items.filter { $0.text.hasPrefix("--\(flag.name)=") }
  }

  /// Finds secret values where any word may be a key followed by its value, as in a transaction or a mistyped line.
  func secretValues(among items: [Item]) -> [Secret] {
    var key: Item?
    return items.filter { !["=", "!=", "==", "<", ">"].contains($0.text) }.flatMap { item -> [Secret] in
      if ["if", "and", "then", "else", ";"].contains(item.text) || (key == nil && table.beginsCommand(item.text)) {
        key = nil
        return []
      }
      var found = secretAssignment(in: item)
      if key != nil || item.word.origin == .hereDocument { found = secretValue(item, named: key.map(fullKey) ?? []) }
      // Treat this word as the next key, unless the current key names a secret, whose value may still follow.
      if found.isEmpty, !Secrets.isSecretName(key?.word.bytes ?? []) { key = item }
      if Separator(item.word)?.kind == .semicolon { key = nil }
      return found
    }
  }

  func secretValue(_ item: Item, named name: [UInt8]) -> [Secret] {
    if showsValues || item.word.isVariable { return [] }
    if item.word.hasSecretVariable { return item.secret() }
    if showsCommitHashes, Secrets.isPlainCommitHash(item.word.data, named: name) { return [] }
    return Secrets.isSecret(item.word.data, named: name) ? item.secret() : []
  }

  /// The words that were built from a secret variable, except for the names of keys and files.
  func secretVariables(in items: ArraySlice<Item>, operands: [Item], of command: Command) -> [Secret] {
    let tainted = items.filter(\.word.hasSecretVariable)
    if showsValues || tainted.isEmpty { return [] }
    var keys = zip(operands, command.parameters).filter { item, parameter in
      let mayBeKey = parameter.kind == .revision && item.word.bytes.contains(UInt8(ascii: "/"))
      let isName = parameter.isKey || parameter.kind == .directory || parameter.kind == .file || mayBeKey
      return isName && item.word.origin != .hereDocument
    }.map { item, _ in item }
    for flag in command.flags where flag.kind == .key { keys += arguments(of: flag, in: items) }
    if command.syntax == .requests || command.syntax == .comparisons {  // Keys are in `put KEY` and `mod(KEY)`.
      keys = zip(operands, operands.dropFirst()).compactMap { word, next in table.beginsCommand(word.text) ? next : nil
      }
      keys += operands.filter { $0.text.wholeMatch(of: /[a-z]+\([^()]*\)/) != nil }
    }
    return tainted.filter { item in !keys.contains { $0.index == item.index } }.flatMap { $0.secret() }
  }

  /// A word whose content alone reveals a credential, such as `password=x`.
  func secretAssignment(in item: Item) -> [Secret] {
    !showsValues && Secrets.evidence(for: item.word.data, named: []) >= .content ? item.secret() : []
  }

  func fullKey(_ item: Item) -> [UInt8] {
    var word = item.word
    try? variables.replace(in: &word)
    return Viewpoint(directory: directory).key(word.bytes)
  }
}

extension Word {
  /// True if the whole word is `$NAME`.
  var isVariable: Bool { bytes.first == UInt8(ascii: "$") && references.first?.place == bytes.indices }
}
