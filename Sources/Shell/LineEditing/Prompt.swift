/// The prompt of a line. SGR sequences (colours) are allowed in all parts; other control characters are removed.
public struct Prompt: Sendable, Equatable {
  public var text: String
  /// Shown at the right end of the row if there is room.
  public var rightText: String
  /// Shown before each further line of an entry.
  public var continuation: String
  /// True if the line is a command, not an answer. Only commands are highlighted and can open in an external editor.
  public var isForCommand: Bool
  /// True for a question. Keys typed before it appears are dropped, so that they can't be taken for the answer.
  public var isQuestion = false

  public init(question: String) {
    self.init(question)
    isQuestion = true
  }

  public init(_ text: String, rightText: String = "", continuation: String = "> ", isForCommand: Bool = false) {
    self.text = text
    self.rightText = rightText
    self.continuation = continuation
    self.isForCommand = isForCommand
  }
}

/// The initial text of a line, for ``LineEditor/readLine(prompt:start:)``.
public struct LineStart: Sendable, Equatable {
  public var text: String
  /// True if the line is entered at once, as if the user had pressed Enter. Otherwise the user can edit it, and keys
  /// that were typed ahead are discarded.
  public var isEntered: Bool
  /// True if the user did not ask for this text, and so may begin another command without noticing it.
  private(set) var isOffer = false

  public init(_ text: String, isEntered: Bool) {
    self.text = text
    self.isEntered = isEntered
  }

  /// Text that the user can enter or edit. If the first key is a letter, it replaces the text.
  public static func offer(_ text: String) -> LineStart {
    var start = LineStart(text, isEntered: false)
    start.isOffer = true
    return start
  }
}

/// The result of reading a line.
public enum Input: Sendable, Equatable {
  /// A line, or several separated by newlines, if it was continued or pasted.
  case line(String)
  /// The user wants to edit this line in another program. Read the result with ``LineEditor/readLine(prompt:start:)``.
  case editor(String)
  /// Ctrl-C was pressed.
  case interrupted
  /// Ctrl-D was pressed on an empty line, or the terminal was closed.
  case endOfFile
}
