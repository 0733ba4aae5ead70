import EtcdAPI
import Platform
import ShellOutput
import Synchronization

/// Collects the output of the command in `let NAME = COMMAND`, to become the variable's value.
package final class KeptResult: Console.Sink {
  private struct State {
    var output: [UInt8] = []
    var value: [UInt8]?
    var revision: Int64?  // The revision that the command read or wrote, which is stored with the variable.
    var isFull = false
    /// The length of the output of the loop's finished items.
    var itemsEnd = 0
  }

  package static let limit = SizeLimit.capturedOutput

  private let state = Mutex(State())
  private let errors: Console
  /// True if a program's unfinished last line gets no newline.
  let isExact: Bool

  /// - Parameter errors: prints what isn't a result.
  package init(errors: Console, isExact: Bool = false) {
    self.errors = errors
    self.isExact = isExact
  }

  /// The printed output, including its last newline.
  package var output: [UInt8] { state.withLock { $0.output } }

  /// The value that was captured with `take`, if any; otherwise the printed output without the last newline.
  package var value: [UInt8] {
    state.withLock { state in
      if let value = state.value { return value }
      return state.output.last == UInt8(ascii: "\n") ? Array(state.output[..<(state.output.count - 1)]) : state.output
    }
  }

  package var revision: Int64? { state.withLock { $0.revision } }

  package var isFull: Bool { state.withLock { $0.isFull } }

  package func write(_ bytes: [UInt8], toErrors: Bool) {
    if toErrors { return errors.writeError(String(decoding: bytes, as: UTF8.self)) }
    state.withLock { state in
      let finalNewline = bytes.last == UInt8(ascii: "\n") ? 1 : 0  // It won't be part of the value.
      if state.output.count + bytes.count - finalNewline > Self.limit.bytes { state.isFull = true }
      if !state.isFull { state.output += bytes }
    }
  }

  /// Turns the result of a loop's item into a line of the output, so that the next item doesn't replace it.
  package func endItem() {
    let value = state.withLock { state in
      state.revision = nil
      if state.value != nil { state.output.removeSubrange(state.itemsEnd...) }
      return state.value.take()
    }
    if let value { write(value + [UInt8(ascii: "\n")], toErrors: false) }
    state.withLock { $0.itemsEnd = $0.output.count }
  }

  /// Takes a key's value, byte for byte.
  package func take(_ kv: KeyValue) {
    state.withLock {
      $0.value = [UInt8](kv.value)
      $0.revision = kv.modRevision
    }
  }

  /// Records a response's revision. In the simple format, a put's revision or a new lease's ID becomes the value.
  package func take(_ output: CommandOutput, in format: OutputFormat) {
    let (text, revision): (String?, Int64?) =
      switch output {
      case .put(let response): ("\(response.header.revision)", response.header.revision)
      case .deleteRange(let response): (nil, response.header.revision)
      case .txn(let response): (nil, response.header.revision)
      case .range(let response, _, _): (nil, response.kvs.count == 1 ? response.kvs[0].modRevision : nil)
      case .leaseGrant(let response): (leaseText(response.id), nil)
      default: (nil, nil)
      }
    state.withLock { state in
      state.revision = revision
      state.value = format == .simple ? text.map { Array($0.utf8) } : nil
    }
  }
}
