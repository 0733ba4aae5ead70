import Platform

extension String {
  /// The number of columns that the text takes on a screen.
  public var columnCount: Int {
    let isASCII = utf8.count == unicodeScalars.count
    return isASCII ? utf8.count : unicodeScalars.reduce(0) { $0 + ($1.columnCount ?? 1) }
  }
}
