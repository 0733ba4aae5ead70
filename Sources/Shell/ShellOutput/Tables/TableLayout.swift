/// How a table is arranged on a terminal. It has no effect on piped output or on the other formats.
package struct TableLayout: Sendable, Equatable {
  /// Decides which columns are dropped first when a table is too wide.
  package enum Priority: Sendable, Comparable {
    /// Dropped before any cell is shortened.
    case low
    case normal
    case high
    /// Never dropped.
    case essential
  }

  package struct Column: Sendable, Equatable {
    var priority: Priority
    var abbreviation = Abbreviation.text
    var isRightAligned = false

    package static let low = Column(priority: .low)
    package static let normal = Column(priority: .normal)
    package static let high = Column(priority: .high)
    package static let essential = Column(priority: .essential)
    package static let number = Column(priority: .high, isRightAligned: true)
    package static let preview = Column(priority: .high, abbreviation: .preview)
    package static let memberName = Column(priority: .essential, abbreviation: .hostName)
    package static func key(in directory: String) -> Column {
      Column(priority: .essential, abbreviation: .key(directory: directory))
    }
    package static func address(_ priority: Priority) -> Column { Column(priority: priority, abbreviation: .address) }
  }

  /// The rules for columns, by heading. By default the first column and key columns are essential, the others normal.
  var columns: [String: Column]
  var sortColumn: String?
  /// Tells the user how to see what didn't fit. Nil for a table that is expected to shorten its cells.
  var remedy: String?
  /// Shows empty columns too, so that a table that is redrawn doesn't shift when a value appears or disappears.
  var keepsEmptyColumns: Bool

  package init(
    _ columns: [String: Column] = [:], sortedBy sortColumn: String? = nil, remedy: String? = "add -w yaml",
    keepsEmptyColumns: Bool = false
  ) {
    self.columns = columns
    self.sortColumn = sortColumn
    self.remedy = remedy
    self.keepsEmptyColumns = keepsEmptyColumns
  }
}
