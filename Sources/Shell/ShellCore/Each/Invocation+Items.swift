import Documents
import Essentials
import GoText
import Keyspace
import ShellFlags
import ShellInput
import ShellLanguage
import ShellTerminal

extension Invocation {
  /// Runs the source of `each` to its end.
  ///
  /// - Returns: the items, and the source's `--exclude` if it has one.
  package func items() async throws -> (items: [Item], exclusions: ListingExclusions?) {
    let list = ItemList(for: self)
    guard inner?.systemLine != nil else {
      let output = Console(sink: DiscardedOutput(errors: session.console), to: .redirection(isPlain: true))
      try await ItemList.$current.withValue(list) { try await runInner(on: output) }
      let listing = try list.take()
      return (listing.items, ListingExclusions(of: listing))
    }
    try checkFormatForFilter(isListing: list.isListing)
    let (result, trace) = try await ItemList.$current.withValue(list) {
      try await captureInner(as: "the list for `each`", ifTooLarge: ItemList.remedyForSize)
        ?? { throw unknownInDryRun("the items of `each`") }()
    }
    if session.script.skippedSteps.hasActingPrograms, let inner,
      inner.command.runsSystemLine || inner.systemLine?.existingFile(with: session.variables) != nil
    {
      session.script.skippedSteps.hasDoubtfulList = true
    }
    willPrint(variables: [trace])  // For a `let` around the whole line.

    let listing = try list.take()
    let items = try Self.items(in: result.output, after: listing, isExact: list.isListing, tracedAs: trace)
    try checkDroppedDirectories(of: listing, keeping: items)
    return (items, ListingExclusions(of: listing))
  }

  /// Splits the programs' output into items.
  ///
  /// - Parameter isExact: true after a listing. Other output may be a file as an editor has saved it.
  private static func items(
    in output: [UInt8], after listing: ItemList.Contents, isExact: Bool, tracedAs trace: TracedValue
  ) throws(ShellError) -> [Item] {
    // The output and the listing have taken memory by now, so measure what is left. Then count the working copies.
    var meter = ItemList.newMeter()
    try meter.add(bytes: isExact ? 0 : output.count)
    try meter.add(text: listing.text.count)
    try meter.add(bytes: listing.items.count * ItemList.overhead)

    let names = try listing.namesForFilter()
    let rows = Set(listing.text.split(separator: UInt8(ascii: "\n")))
    var rest = (isExact ? output : try TextFileReader.text(of: output, name: "the list"))[...]
    var items: [Item] = []
    var number = 0
    while !rest.isEmpty {  // `split` would hold all lines before the meter could refuse them.
      var line = rest.prefix { $0 != UInt8(ascii: "\n") }
      rest = rest.dropFirst(line.count + 1)
      number += 1
      // A filter such as `cut` may leave a space before a name. A line of several words is a table's row.
      let isAsListed =
        isExact
        && (names[Array(line)] != nil || rows.contains(line) || line.trimmed.contains(where: " \t".utf8.contains))
      if !isAsListed { line = try item(inLine: line, number) }
      if line.isEmpty { continue }
      try meter.add(bytes: line.count + ItemList.overhead)
      let bytes = Array(line)
      if let kind = names[bytes] {  // A name that a filter such as `grep` has passed on is still that key.
        items.append(Item(bytes: bytes, kind: kind, trace: trace.part(bytes)))
      } else if !listing.headings.contains(line) {
        let isRow = rows.contains(line) || line.contains(UInt8(ascii: "\t"))
        var item = Item(bytes: bytes, kind: isRow ? .row : .text, trace: trace.part(bytes), line: number)
        if bytes.elementsEqual("null".utf8) {
          item.flaw = .null
          item.trace = nil  // It is no secret, and the error must be able to name it.
        }
        items.append(item)
      }
    }
    return items
  }

  /// Throws if the filter has kept a key and dropped the directory of the same name, which `-r` would change anyway.
  private func checkDroppedDirectories(of listing: ItemList.Contents, keeping items: [Item]) throws(ShellError) {
    let writer = loop?.sample.layers.first { $0.effects.contains(.writesKeys) && $0.flags[Scope.directory] }
    // The loop's sample has the placeholder for its item. A longer name, such as `/cache$k`, is another directory.
    guard let writer, writer.selectingWords.contains(where: { $0.bytes == Item.placeholder.bytes }) else { return }
    var dropped = Set(listing.items.lazy.filter { $0.kind == .directory }.map(\.bytes))
    for item in items { dropped.remove(item.bytes) }
    let slash = [DirectoryPath.separator]
    guard let key = items.first(where: { $0.kind == .key && dropped.contains($0.bytes + slash) }) else { return }
    throw .badArguments(
      """
      -r would extend \(writer.command.name) from the key \(Quoting.shown(key.bytes)) to the directory \
      \(Quoting.shown(key.bytes + slash)), which the filter has left out
      """, cause: "`each` has not run any command",
      remedy: "use two loops: one without -r for the keys, and one with -r for the directories, whose names end in /")
  }

  /// Throws if the session's `-w` or `--hex` decides the items. Those are often meant only for the results, and a filter
  /// for plain text would then select nothing, or garbage.
  private func checkFormatForFilter(isListing: Bool) throws(ShellError) {
    guard let inner, inner.command.needsNode, divertedOutput?.isPlain != true else { return }
    func refusal(reading text: String, adding flags: String) -> ShellError {
      .badArguments(
        "the filter before `each` would read \(text)",
        remedy: "say which text it expects: add \(flags) before the first |",
        at: inner.redirection?.output?.sign)
    }
    let expectsJSON = isListing && inner.systemLine?.readsJSON == true
    if session.format != .simple, !inner.flags.isGiven(GlobalFlags.format), !expectsJSON {
      let format = session.format.rawValue
      throw refusal(reading: "the session's format, \(format)", adding: "`-w simple` or `-w \(format)`")
    }
    if session.isHex, !inner.flags.isGiven(GlobalFlags.hex) {
      throw refusal(reading: "hexadecimal, as the session has --hex", adding: "`--hex=false` or `--hex`")
    }
  }

  /// Returns a program's line without its mark and line end, or nothing if it is blank. Throws for invisible characters
  /// at its edges, because the trimmed line could name another key.
  private static func item(inLine whole: ArraySlice<UInt8>, _ number: Int) throws(ShellError) -> ArraySlice<UInt8> {
    let line = TextFile.withoutMark(whole.last == UInt8(ascii: "\r") ? whole.dropLast() : whole)
    func refusal(_ problem: String, remedy: String) -> ShellError {
      ShellError(
        "line \(number) of the list \(problem)", cause: "`each` has not run any command",
        remedy: "\(remedy); for the exact names of keys, pipe a listing such as `keys` to `each`",
        status: ExitStatus.invalidInput)
    }
    if line.trimmed.isEmpty { return [] }
    guard line.trimmed.count == line.count else {
      throw refusal(
        "begins or ends with white space", remedy: "to trim it, add `| sed 's/^[[:space:]]*//; s/[[:space:]]*$//'`")
    }
    guard String(validating: line, as: UTF8.self) != nil else {
      throw refusal("is not in UTF-8", remedy: "convert it, as with `| iconv -f latin1 -t utf-8`")
    }
    guard let scalar = TextFile.invisibleEdge(of: line) else { return line }
    let code = scalar.value.hexadecimal(digits: 4, uppercase: true)
    throw refusal("begins or ends with the invisible character U+\(code)", remedy: "remove that character")
  }
}

extension ItemList.Contents {
  /// The listed names with their kinds. Throws if a filter could not have passed on one of them.
  fileprivate func namesForFilter() throws(ShellError) -> [[UInt8]: ItemKind] {
    for name in items.map(\.bytes) {
      let isBinary = name.contains(0) || String(validating: name, as: UTF8.self) == nil
      guard isBinary || name.contains(where: "\n\r".utf8.contains) else { continue }
      let problem =
        isBinary
        ? "is not text, so a program may drop it" : "has a line break, so a program would take it for other names"
      throw ShellError(
        "\(Quoting.shown(name)) \(problem)",
        remedy: "pipe the listing directly to `each`, and leave out names with --exclude",
        status: ExitStatus.invalidInput)
    }
    return Dictionary(items.map { ($0.bytes, $0.kind ?? .text) }) { $1 }
  }
}
