import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// How many keys or files `--prune` may delete.
struct DeletionLimit {
  static let flag = Flag.text(
    "max-delete",
    """
    fail without changing anything if --prune would delete more than this number or percentage; unless etch asks for \
    confirmation, the default is 50%, or one deletion
    """
  ).withPlaceholder("N|N%")

  private enum Maximum {
    case count(Int)
    case percent(Int)
  }

  private let maximum: Maximum?

  init(_ arguments: some Arguments) throws(ShellError) {
    guard let text = arguments.given(Self.flag) else {
      maximum = nil
      return
    }
    let word = arguments.word(of: Self.flag)
    guard arguments[KeyFileFlags.prunes] else { throw .badArguments("--max-delete requires --prune", at: word) }
    if let count = Int(text), count >= 0 {
      maximum = .count(count)
    } else if text.hasSuffix("%"), let percent = Int(text.dropLast()), (0...100).contains(percent) {
      maximum = .percent(percent)
    } else {
      throw .badArguments(
        "invalid value \"\(Quoting.shown(Array(text.utf8)))\" for --max-delete",
        remedy: "expected a whole number such as 10, or a percentage from 0% to 100%", at: word)
    }
  }

  /// Throws if the limit is exceeded. The default limit only warns if a person reviews the deletions.
  ///
  /// - Parameters:
  ///   - total: the number of keys or files in the target before the change.
  ///   - noun: `key` or `file`.
  func check(_ deletions: ChangeSet.Sample, of total: Int, noun: String, for invocation: Invocation) throws(ShellError)
  {
    let share = "\(deletions.count) of \(total) \(noun)\(total == 1 ? "" : "s")"
    let allowedCount =
      switch maximum {
      case .count(let count): count
      case .percent(let percent): total * percent / 100
      case nil: max(total / 2, 1)
      }
    guard deletions.count > allowedCount else { return }
    if maximum == nil {
      if deletions.count == total, invocation[KeyFileFlags.allowsEmpty] { return }  // That flag permits exactly this.
      if invocation.asksForConfirmation || invocation.isDiff {
        return try invocation.warn("--prune deletes \(share); an unattended run needs --max-delete for more than half")
      }
    }
    let limit = maximum == nil ? "is more than half" : "exceeds --max-delete \(invocation[Self.flag])"
    let permission = maximum == nil ? "allow the deletions with --max-delete \(deletions.count)" : "raise --max-delete"
    throw ShellError(
      "--prune would delete \(share), which \(limit)",
      cause: "the source does not contain \(deletions.listed)",
      remedy: "nothing was changed; check that the source is complete, or \(permission)",
      status: ExitStatus.invalidInput)
  }
}
