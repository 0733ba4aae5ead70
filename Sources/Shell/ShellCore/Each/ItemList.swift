import Essentials
import Keyspace
import ShellInput
import ShellLanguage
import ShellOutput
import ShellTerminal
import Synchronization

/// A value for the variable of a loop.
package struct Item: Sendable {
  /// The item for checks.
  package static let placeholder = Item(bytes: InsertedValue.placeholder.bytes, kind: .text)

  package let bytes: [UInt8]
  /// Nil for a word in the list of a `for`, which is an ordinary value.
  let kind: ItemKind?
  /// The evidence that the item is secret, and the keys that it was computed from.
  var trace: TracedValue?
  /// The item's position in a program's output or a variable; nil for a typed word, and for a name from a listing.
  var line: Int?

  var gaps: [Int] = []  // See `InsertedValue`.
  var flaw: InsertedValue.Flaw?

  package init(number: Int) { self.init(bytes: Array("\(number)".utf8), kind: nil) }

  init(bytes: [UInt8], kind: ItemKind?, trace: TracedValue? = nil, line: Int? = nil) {
    self.bytes = bytes
    self.kind = kind
    self.trace = trace
    self.line = line
  }

  /// False for a program's line or a variable's value, which may contain a password.
  package func isShown(in session: Session) -> Bool { line == nil || session.settings.showsSecrets }

  package func shown(in session: Session) -> String {
    isShown(in: session) ? Quoting.shown(bytes) : "line \(line ?? 0) of the list"
  }
}

extension ItemKind {
  /// The kind of a name in a listing's saved text, which a filter may have shortened. Nil unless it is a directory.
  init?(ofDirectoryInText name: [UInt8]) {
    guard name.last == DirectoryPath.separator else { return nil }
    self = name.first == DirectoryPath.separator ? .directory : .text
  }
}

/// Collects the names that a command lists for `each`. They are never read back from the command's output, which has
/// other text too, and can't separate names that contain line breaks.
final class ItemList: Sendable {
  struct Contents {
    var items: [Item] = []
    /// The patterns of `--exclude`, the prefix that was read, and the keys that they have left out.
    var exclusions: [KeyPattern] = []
    var prefix = Data()
    var excluded: KeySet = []
    /// The text that the listing has given to a filter, and the lines of it that are headings.
    var text: [UInt8] = []
    var headings: [ArraySlice<UInt8>] = []
  }

  private struct State {
    var contents = Contents()
    var meter = newMeter()
    var refusal: ShellError?
  }

  @TaskLocal static var current: ItemList?

  /// The memory for an item apart from its bytes, with the room that a growing array keeps in reserve.
  static let overhead = 256
  /// A listing's text and the filter's output grow together, and each may take three times its size meanwhile.
  private static let copiesOfText = 6

  static let remedyForSize = "list fewer items, also before any filter"

  /// Counts against the memory that is free now.
  static func newMeter() -> InputMeter {
    InputMeter("the list for `each`", limit: .remaining(), remedy: remedyForSize)
  }

  private let state = Mutex(State())

  /// The output of the whole line, which the filters would print to without `| each`.
  let finalOutput: Console?
  /// False if the source is another command, such as `get KEY` or a program.
  let isListing: Bool

  init(for invocation: Invocation) {
    finalOutput = invocation.divertedOutput
    isListing = invocation.inner.map { $0.command.listsItems?($0.flags) == true } ?? false
  }

  func add(_ item: Item) { add(bytes: item.bytes.count + Self.overhead) { $0.items.append(item) } }

  func record(exclusions: [KeyPattern], under prefix: Data) {
    state.withLock { state in
      state.contents.exclusions = exclusions
      state.contents.prefix = prefix
    }
  }

  func add(excluded key: Data) { add(bytes: key.count + Self.overhead) { $0.excluded.insert(HashedKey(key)) } }

  func add(text: [UInt8]) { if isListing { add(bytes: text.count * Self.copiesOfText) { $0.text += text } } }

  /// Records that the first lines of a text are headings.
  func add(headings count: Int, of text: [UInt8]) {
    let lines = text.split(separator: UInt8(ascii: "\n"), maxSplits: count).prefix(count)
    add(bytes: 0) { $0.headings += lines.map { Array($0)[...] } }
  }

  private func add(bytes: Int, _ change: (inout Contents) -> Void) {
    state.withLock { state in
      guard state.refusal == nil else { return }
      do throws(ShellError) {
        try state.meter.add(bytes: bytes)
        change(&state.contents)
      } catch {
        state.refusal = error
      }
    }
  }

  /// Returns the contents, and empties the list. Throws if they didn't fit in memory.
  func take() throws(ShellError) -> Contents {
    let (contents, refusal) = state.withLock { (exchange(&$0.contents, with: Contents()), $0.refusal) }
    if let refusal { throw refusal }
    return contents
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
}
