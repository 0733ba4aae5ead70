import Keyspace
import ShellFlags
import ShellLanguage
import ShellSyntax
import SystemShell

extension Session {
  /// The items of one word in the list of a `for`.
  ///
  /// - Parameter line: the word as the argument of `true`.
  package func items(in line: Line) async throws -> (items: [Item], exclusions: ListingExclusions?) {
    var parsed = try line.validCommand()
    if let listing = try line.listing(), case .command(var simple) = listing.call {
      var binder = Binder(statement: listing.statement, table: table, expander: expander)
      let source = try binder.bind(list: &simple)
      try await refuseLocalFile(in: source)
      parsed.inner = source
      let found = try await Invocation(parsed, session: self, viewpoint: viewpoint, console: console, etcd: etcd)
        .items()
      if let item = found.items.first(where: {
        $0.kind == .text && $0.line != nil && $0.bytes.contains(where: Self.isBlank)
      }) {
        throw ShellError.badArguments(
          "\(item.shown(in: self)) has white space, so it could be one item or several",
          remedy: "print each item on its own line; for whole lines, write `LISTING | PROGRAM | each NAME COMMAND`",
          at: line.statement.words[1])
      }
      return found
    }
    if let pending = parsed.pending, let filled = try await fill(parsed, pending) { parsed = filled.command }
    return (try Self.items(in: parsed.words[0], typedAs: line.statement.words[1]), nil)
  }

  private static func isBlank(_ byte: UInt8) -> Bool { " \t\n".utf8.contains(byte) }

  /// Splits a word at the white space in its unquoted values, as Bash does.
  private static func items(in word: Word, typedAs typed: Word) throws(ShellError) -> [Item] {
    let value = InsertedValue(word)
    if value.flaw == .lostSegment { throw word.errorForFlaw }
    if value.flaw == .guardedListing {
      throw .badArguments(
        "this list comes from a listing with --exclude or an empty variable, which the loop could not take into account",
        remedy: "put the listing into the loop, as in `for NAME in $(LISTING)`, with one loop for each listing",
        at: typed)
    }
    let isListing = value.flaw == .listing
    let mayBeSecret = !word.valueParts.isEmpty && !word.hasListedName(at: 0)
    var whole = Item(bytes: value.bytes, kind: value.item, trace: value.trace, line: mayBeSecret ? 1 : nil)
    whole.gaps = value.gaps
    whole.flaw = value.flaw
    let text = BashText([typed])
    let quoting = text.variables.map(\.isQuoted) + typed.expansions.map(\.isQuoted)
    // A listed name stays exact.
    guard quoting.contains(false), !typed.isUnquotedJSON, !word.hasListedName(at: 0) else { return [whole] }

    let values = word.valueParts.map { word.bytes[$0] }
    let hasSeveral = values.contains { $0.contains(where: isBlank) }
    if values.contains(where: { $0.contains { $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "?") } }) {
      let remedy =
        hasSeveral || !typed.expansions.isEmpty
        ? "for a program's lines, write `!PROGRAM | each NAME COMMAND`; for keys, write the listing in the loop's $(…)"
        : "put it in double quotes"
      throw .badArguments(
        "a value in the list has a wildcard, which could mean keys or files", remedy: remedy, at: typed)
    }
    let hasQuotes = text.unquoted.count { $0 == UInt8(ascii: "\"") } > quoting.count
    guard hasSeveral else {
      return word.bytes.isEmpty && !hasQuotes ? [] : [whole]
    }
    guard !hasQuotes else {
      throw .badArguments("only a part of this word has quotes", remedy: "quote all of it, or none", at: typed)
    }
    var meter = ItemList.newMeter()
    var items: [Item] = []
    var rest = word.bytes.drop(while: isBlank)
    while !rest.isEmpty {  // `split` would hold all parts before the meter could refuse them.
      let piece = rest.prefix { !isBlank($0) }
      let bytes = Array(piece)
      rest = rest.dropFirst(bytes.count).drop(while: isBlank)
      try meter.add(bytes: bytes.count + ItemList.overhead)
      var item = Item(
        bytes: bytes, kind: isListing ? ItemKind(ofDirectoryInText: bytes) : nil, trace: value.trace?.part(bytes),
        line: mayBeSecret ? items.count + 1 : nil)
      item.gaps = value.gaps.filter { piece.startIndex < $0 && $0 <= piece.endIndex }.map { $0 - piece.startIndex }
      if bytes.elementsEqual("null".utf8), !typed.expansions.isEmpty { item.flaw = .null }
      items.append(item)
    }
    return items
  }
}

extension Line {
  /// For a word in the list of a `for`: the line of a lone, unquoted `$(LISTING)`, which gives exact names. Throws if
  /// another `$(…)` would give keys and values, or lose an `--exclude`.
  package func listing() throws(ShellError) -> Line? {
    guard case .success(let parsed) = command, let pending = parsed.pending else { return nil }
    if let sole = pending.soleSubstitution, statement.words[1].expansions.first?.isQuoted == false {
      let source = try sole.line.validCommand()
      let keepsOutput =
        source.context.streams.output == .unchanged && [nil, .pipe].contains(source.redirection?.output?.kind)
      if source.command.listsItems?(source.flags) == true, sole.kind.pasted == nil, keepsOutput { return sole.line }
      let printsBareLines = source.flags.typed.contains { $0.name == "no-filename" }
      if source.command.name == "grep", source.command.listsItems?(source.flags) == false, !printsBareLines,
        source.redirection == nil
      {
        throw .badArguments(
          "the list would have keys joined to their lines",
          remedy: "add -l for the keys, or --no-filename for the lines; to search files, write `env grep`",
          at: source.words.first)
      }
      let readsRange =
        source.words.count > 1 || source.command.flags.contains { $0.role == .scope && source.flags.isGiven($0) }
      let hasOneKind = source.flags.typed.contains {
        ["keys-only", "print-value-only", "count-only"].contains($0.name)
      }
      if source.command.name == "get", readsRange, !hasOneKind, source.redirection == nil {
        throw .badArguments(
          "the list would have both keys and values", remedy: "add --keys-only", at: source.words.first)
      }
    }
    guard let word = parsed.substitutedLayers.lazy.compactMap({ $0.flags.word(of: Scope.exclusions.flag) }).first else {
      return nil
    }
    throw .badArguments(
      "the loop would not spare the excluded keys", remedy: "write the listing alone in an unquoted $(…)", at: word)
  }
}
