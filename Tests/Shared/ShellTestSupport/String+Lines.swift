import Foundation

extension String {
  /// The lines of this text, each after the indentation.
  func lines(after indentation: String = "") -> [String] {
    components(separatedBy: "\n").dropLast(isEmpty || utf8.last == 0x0A ? 1 : 0).map { indentation + $0 }
  }
}
