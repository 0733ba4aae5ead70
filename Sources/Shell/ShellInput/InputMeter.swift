import Platform
import ShellLanguage

/// Estimates how much memory it takes to load and parse an input that cannot be streamed, and rejects the input before
/// the memory runs out.
///
/// The estimates are a little above the measured peaks, which include the room that growing arrays keep in reserve.
package struct InputMeter {
  /// How many copies of a text exist while it is split into lines, validated and parsed.
  private static let copiesOfText = 6
  private static let bytesPerValue = 200
  private static let bytesPerItem = 900

  private let name: String
  private let limit: SizeLimit
  private let remedy: String
  private var size = 0

  package init(_ name: String, limit: SizeLimit = .document, remedy: String = "split the input into smaller parts") {
    self.name = name
    self.limit = limit
    self.remedy = remedy
  }

  package var refusal: ShellError {
    ShellError(
      "\(name) is too large to read into memory", cause: limit.refusalCause, remedy: remedy,
      status: ExitStatus.invalidInput)
  }

  /// The number of values that still fit within the limit.
  package var roomForValues: Int { (limit.bytes - size) / Self.bytesPerValue }

  /// Counts bytes that are appended to one buffer.
  package mutating func add(bytes count: Int) throws(ShellError) {
    size += count
    if size > limit.bytes { throw refusal }
  }

  /// Counts bytes that are going to be parsed.
  package mutating func add(text count: Int) throws(ShellError) { try add(bytes: count * Self.copiesOfText) }

  /// Counts the scalars, lists and maps of a document, apart from their text.
  package mutating func add(values count: Int) throws(ShellError) { try add(bytes: count * Self.bytesPerValue) }

  /// Counts a line, key or change that is stored separately.
  package mutating func addItem(bytes count: Int = 0) throws(ShellError) { try add(bytes: count + Self.bytesPerItem) }

  /// Counts a key-value pair by its sizes. The factors allow for the copies made by lookups, renaming and sorting.
  package mutating func add(key: Int, value: Int) throws(ShellError) { try addItem(bytes: 5 * key + 2 * value) }
}
