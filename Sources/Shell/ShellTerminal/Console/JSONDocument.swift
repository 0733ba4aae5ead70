import ShellOutput
import Synchronization

/// Joins the reports of one command into one JSON document. Rows are written as they come, so they take no memory.
///
///     [ROW,ROW]                       a list
///     {FIELDS}                        a result
///     {"rows":[ROW,ROW],FIELDS}       a result with rows
package final class JSONDocument: Sendable {
  private let console: Console
  private let isArray: Bool
  private let state = Mutex<(hasRows: Bool, result: Record?)>((false, nil))

  package init(on console: Console, isArray: Bool) {
    self.console = console
    self.isArray = isArray
  }

  package var isBegun: Bool { state.withLock { $0.hasRows || $0.result != nil } }

  package func add(row json: some Sequence<UInt8>) {
    state.withLock { state in
      let opening = isArray ? "[" : "{\"rows\":["
      console.write(Array((state.hasRows ? "," : opening).utf8) + json)
      state.hasRows = true
    }
  }

  /// Sets the command's result. If there already is a result, the earlier one is written as a row.
  package func add(result: Record) {
    if isArray { return add(row: result.json) }
    if let earlier = state.withLock({ exchange(&$0.result, with: result) }) { add(row: earlier.json) }
  }

  /// Closes the document. If the command failed (`isComplete` is false), no misleading empty list is written.
  package func end(isComplete: Bool) {
    let (hasRows, result) = state.withLock { $0 }
    if isArray {
      if hasRows || isComplete { console.write(hasRows ? "]\n" : "[]\n") }
    } else if hasRows {
      // The object is already open, so drop the result's opening brace.
      let fields = (result ?? [:]).jsonLine.dropFirst()
      let hasFields = fields.first != UInt8(ascii: "}")
      console.write(Array((hasFields ? "]," : "]").utf8) + fields)
    } else if let result {
      console.write(result.jsonLine)
    }
  }
}
