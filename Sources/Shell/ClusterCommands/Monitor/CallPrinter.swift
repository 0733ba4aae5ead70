import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage
import ShellOutput

/// Prints the lines of `monitor`:
///
///     15:24:07.312 127.0.0.1:52344 Range /app/prot -> not found (41 µs)
struct CallPrinter: Sendable {
  /// The maximum output rate at a terminal. Faster output would keep the user from typing.
  static let linesPerSecond = 200

  private let invocation: Invocation

  init(_ invocation: Invocation) throws(ShellError) {
    guard invocation.format == .simple || invocation.printsFields else {
      throw ShellError(
        "monitor cannot print calls as \(invocation.format.rawValue)", remedy: "use `-w simple` or `-w ndjson`",
        status: ExitStatus.unsupported)
    }
    self.invocation = invocation
  }

  var queueCapacity: Int { invocation.personReadsResults ? Self.linesPerSecond : 10_000 }

  /// Prints calls until the task is cancelled, and then prints any calls left in the queue.
  func follow(_ queue: CallQueue) async {
    for await _ in queue.arrivals {
      while invocation.console.isBackedUp, !Task.isCancelled { try? await Task.sleep(for: .milliseconds(100)) }
      let batch = queue.take()
      show(batch)
      if invocation.personReadsResults { try? await Task.sleep(for: .seconds(batch.calls.count) / Self.linesPerSecond) }
    }
    show(queue.take())
  }

  private func show(_ batch: CallQueue.Batch) {
    for call in batch.calls {
      invocation.report(fields(of: call)) { invocation.console.writeLine(line(for: call)) }
    }
    if batch.droppedCount > 0 {
      let lines = batch.droppedCount == 1 ? "1 line" : "\(batch.droppedCount) lines"
      invocation.report(
        "dropped \(lines): calls arrive faster than they are printed", ["dropped": .count(batch.droppedCount)])
    }
    invocation.console.flush()
  }

  private func line(for call: ClientCall) -> String {
    let milliseconds = Int(call.time.timeIntervalSince1970 * 1000)
    let zeroPaddedFraction = String(1000 + milliseconds % 1000).dropFirst()  // Three digits, such as `007`.
    // At a terminal, omit the host of local clients, so that most lines fit in 80 columns.
    let client = invocation.personReadsResults ? call.client.replacing("127.0.0.1:", with: ":") : call.client
    var words = ["\(ClockTime(seconds: milliseconds / 1000)).\(zeroPaddedFraction)", client]
    if invocation.session.node.lab != nil { words.append(call.node) }
    words.append(call.method)
    if call.keys.count > 1, !call.clauses.isEmpty {
      words += call.clauses.map(textWithKeys)  // A transaction on several keys shows each key in its clause.
    } else {
      words += call.keys.map(\.text) + call.arguments
    }
    words += ["->", call.hasFailed ? "error: \(call.result)" : call.result]
    if let duration = call.duration { words.append("(\(Timing.text(duration)))") }
    return words.joined(separator: " ")
  }

  /// Formats a transaction clause, such as `if(/a version=7)` or `then(put /b, del /c)`.
  private func textWithKeys(of clause: ClientCall.Clause) -> String {
    clause.text { step in
      guard let keys = step.keys?.text else { return step.text }
      return clause.keyword == "if" ? "\(keys) \(step.text)" : "\(step.text) \(keys)"
    }
  }

  private func fields(of call: ClientCall) -> Record {
    [
      "time": .text(call.time.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))),
      "client": .text(call.client), "node": .text(call.node), "method": .text(call.method),
      "keys": .records(Records(call.keys)), "arguments": .texts(call.arguments), "ok": .flag(!call.hasFailed),
      "result": .text(call.result), "microseconds": .number(call.duration.map { UInt64($0 / .microseconds(1)) }),
    ]
  }
}
