import Platform
import Synchronization

/// Keeps what a command writes, for a view that shows it.
package final class CollectedText: Console.Sink {
  private let written = Mutex<(all: [UInt8], errors: [UInt8])>(([], []))

  package init() {}

  /// Everything, in the order in which it was written.
  package var all: String { written.withLock { String(decoding: $0.all, as: UTF8.self) } }

  /// The first line on standard error; nil if there is none.
  package var firstError: String? {
    written.withLock { String(decoding: $0.errors, as: UTF8.self) }.split(separator: "\n").first.map(String.init)
  }

  package var isFull: Bool { written.withLock { $0.all.count >= SizeLimit.standard.bytes } }

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    if isFull { return }
    written.withLock {
      $0.all += bytes
      if toErrors { $0.errors += bytes }
    }
  }
}
