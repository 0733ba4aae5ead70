import LineEditing

/// A view that fills the screen. A pure value: keys and answers go in, requests and lines come out.
///
///     keys, size, time, answers  ->  handle  ->  requests
///                                    lines   ->  the screen
package protocol ScreenView: Sendable {
  associatedtype Request: Sendable
  associatedtype Answer: Sendable

  /// Takes an input, and returns the requests that it leads to. Their answers are further inputs.
  mutating func handle(_ input: ScreenInput<Answer>) -> [Request]

  /// True when the user has left the view.
  var isFinished: Bool { get }

  /// The lines of the screen, from its top.
  var lines: [ScreenLine] { get }
}

package enum ScreenInput<Answer: Sendable>: Sendable {
  case key(Key)
  case size(columns: Int, rows: Int)
  /// The time since the view was opened. Comes every second.
  case time(Duration)
  case answer(Answer)
}
