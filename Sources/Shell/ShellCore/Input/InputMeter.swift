import Platform
import ShellLanguage

/// Counts input that has to be held in memory as a whole, and refuses it before the memory runs out.
package struct InputMeter {
  /// An estimate of the memory that a line or key takes apart from its bytes.
  private static let itemOverhead = 256

  private let name: String
  private let limit: SizeLimit
  private let remedy: String
  private var size = 0

  package init(_ name: String, limit: SizeLimit = .document, remedy: String = "split the input into smaller parts") {
    self.name = name
    self.limit = limit
    self.remedy = remedy
  }

  /// Counts bytes that are appended to one buffer.
  package mutating func add(bytes count: Int) throws(ShellError) {
    size += count
    if size <= limit.bytes { return }
    throw ShellError(
      "\(name) is too large to read into memory",
      cause: "the limit is \(limit), based on the memory available to etch", remedy: remedy,
      status: ExitStatus.invalidInput)
  }

  /// Counts a line or key that is stored separately.
  package mutating func addItem(bytes count: Int) throws(ShellError) { try add(bytes: count + Self.itemOverhead) }
}
