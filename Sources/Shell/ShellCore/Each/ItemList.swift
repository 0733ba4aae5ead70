import Essentials
import ShellInput
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// A value for the variable of `each`.
package struct Item: Sendable {
  /// The item for checks. It is valid as a key, a number, a duration and an ID.
  package static let placeholder = Item(bytes: Array("1".utf8), kind: .text)

  package let bytes: [UInt8]
  let kind: ItemKind
  /// The evidence that the item is secret, and the keys that it was computed from.
  var trace: TracedValue?
}

/// Collects the names that a command lists for `each`. They are never read back from the command's output, which has
/// other text too, and can't separate names that contain line breaks.
final class ItemList: Sendable {
  private struct State {
    var items: [Item] = []
    var meter = InputMeter("the list for `each`", limit: .remaining(), remedy: "select fewer items")
    var refusal: ShellError?
  }

  @TaskLocal static var current: ItemList?

  /// The memory for an item apart from its bytes, with the room that a growing array keeps in reserve.
  private static let overhead = 256

  private let state = Mutex(State())

  func add(_ item: Item) {
    state.withLock { state in
      guard state.refusal == nil else { return }
      do throws(ShellError) {
        try state.meter.add(bytes: item.bytes.count + Self.overhead)
        state.items.append(item)
      } catch {
        state.refusal = error
      }
    }
  }

  /// Returns the items, and empties the list. Throws if they didn't fit in memory.
  func take() throws(ShellError) -> [Item] {
    let (items, refusal) = state.withLock { (exchange(&$0.items, with: []), $0.refusal) }
    if let refusal { throw refusal }
    return items
  }
}

extension Invocation {
  /// True if the command's output goes to `each`, directly or through programs.
  package var feedsLoop: Bool { console.isRedirected && ItemList.current != nil }

  /// Every command that can give items to `each` must report them here or with ``willList(names:)``.
  package func willList(key: Data, isDirectory: Bool = false) {
    if console.isRedirected { ItemList.current?.add(Item(bytes: Array(key), kind: isDirectory ? .directory : .key)) }
  }

  package func willList(names: @autoclosure () -> [String]) {
    guard feedsLoop else { return }
    for name in names() { ItemList.current?.add(Item(bytes: Array(name.utf8), kind: .text)) }
  }

  /// Runs the source of `each` to its end. Returns nil if a dry run has skipped its programs.
  package func items() async throws -> [Item]? {
    let list = ItemList()
    guard inner?.systemLine != nil else {
      let output = Console(sink: DiscardedOutput(errors: session.console), to: .redirection(isPlain: true))
      try await ItemList.$current.withValue(list) { try await runInner(on: output) }
      return try list.take()
    }
    let skippedCountBefore = session.script.skippedSteps.count
    let output = try await ItemList.$current.withValue(list) { try await outputOfPrograms() }
    guard session.script.skippedSteps.count == skippedCountBefore else { return nil }
    willPrint(variables: [output.trace])  // For a `let` around the whole line.

    var listed: [[UInt8]: ItemKind] = [:]
    for name in try list.take() {
      guard !name.bytes.contains(where: "\n\r".utf8.contains) else {
        throw ShellError(
          "\(Quoting.shown(name.bytes)) has a line break, so a program would take it for other names",
          remedy: "pipe the listing directly to `each`, and leave out names with --exclude",
          status: ExitStatus.invalidInput)
      }
      listed[name.bytes] = name.kind
    }
    let byteOrderMark = "\u{FEFF}".utf8
    var rest = output.bytes[...]
    while !rest.isEmpty {  // `split` would hold all lines before the list could refuse them.
      let isFirst = rest.startIndex == 0
      var line = Array(rest.prefix { $0 != UInt8(ascii: "\n") })
      rest = rest.dropFirst(line.count + 1)
      if line.last == UInt8(ascii: "\r") { line.removeLast() }
      if isFirst, line.starts(with: byteOrderMark), listed[line] == nil { line.removeFirst(byteOrderMark.count) }
      // A name that a filter such as `grep` has passed on is still that key.
      if !line.isEmpty { list.add(Item(bytes: line, kind: listed[line] ?? .text, trace: output.trace.part(line))) }
    }
    return try list.take()
  }

  private func outputOfPrograms() async throws -> (bytes: [UInt8], trace: TracedValue) {
    let result = KeptResult(errors: session.console)
    let output = Console(sink: result, to: .redirection())
    let trace = ValueTrace(for: self)
    do {
      try await runInner(on: output, tracedBy: trace)
    } catch  where result.isFull {
      // Ignore this failure: the program was stopped at the size limit, which is reported below.
    }
    output.flush()
    if result.isFull {
      throw ShellError(
        "the list for `each` is larger than \(KeptResult.limit)", remedy: "select fewer items",
        status: ExitStatus.invalidInput)
    }
    return (result.output, trace.result(result.value))
  }
}

extension Item {
  /// The item for a message; nil if it is secret.
  package func shown(as name: String, in session: Session) -> String? {
    let isHidden = trace?.isSecret == true || Secrets.evidence(forVariable: name, holding: Data(bytes)) != .none
    return isHidden && kind == .text && !session.settings.showsSecrets ? nil : Quoting.shown(bytes)
  }
}

extension TracedValue {
  /// A part of the value, which is as secret as the whole. Nil if there is nothing to trace.
  fileprivate func part(_ part: [UInt8]) -> TracedValue? {
    guard !bytes.isEmpty, evidence != .none || !sourceKeys.isEmpty else { return nil }
    return TracedValue(part, evidence: evidence, sourceKeys: sourceKeys)
  }
}
