import EtcdAPI

/// How to write for a person at this terminal.
public struct TerminalStyle: Sendable, Equatable {
  /// False with NO_COLOR, TERM=dumb or `:set color off`.
  var color: Bool
  /// Lays out values for reading; false with `:set decode off`.
  package var decodes: Bool
  /// The number of columns; nil if it is unknown.
  var width: Int?

  public init(color: Bool, decodes: Bool = true, width: Int? = nil) {
    self.color = color
    self.decodes = decodes
    self.width = width
  }

  public func paint(_ text: String, _ sgr: String) -> String {
    color && !text.isEmpty && !sgr.isEmpty ? Self.start(sgr) + text + Self.reset : text
  }

  static func start(_ sgr: String) -> String { "\u{1b}[" + sgr + "m" }
  static let reset = "\u{1b}[m"

  package func paint(_ type: Event.EventType) -> String { paint(type.name, type == .delete ? Self.bad : Self.good) }

  // SGR codes for cyan, bold, faint, green, yellow and red.
  public static let key = "36"
  public static let heading = "1"
  public static let dim = "2"
  public static let good = "32"
  public static let warning = "33"
  public static let bad = "31"
}
