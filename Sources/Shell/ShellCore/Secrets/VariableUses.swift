import Essentials
import ShellLanguage
import StoredValues

/// Finds the variables that supplied a value, where that value is only a part of a word such as a here-document.
package struct VariableUses {
  private struct Use {
    let variable: TracedValue
    /// True if the variable begins a here-document. It then supplies whole keys, so it counts as a part of every value.
    let suppliesKeys: Bool
    var count = 1
  }

  /// Limits ``linesWithEmptyVariable``, because each value is compared with all of them.
  private static let linesMax = 100
  /// A variable with a shorter value must match a whole word, because it could occur inside another word by chance.
  private static let minimumSubstringLength = 4

  private var uses: [Use] = []
  /// The lines that contain an empty variable, which can't be found by its text. Nil if there are over ``linesMax``.
  private let linesWithEmptyVariable: [Data]?

  package init(in word: Word) {
    for variable in word.tracedValues {
      if let index = uses.firstIndex(where: { $0.variable == variable }) {
        uses[index].count += 1
      } else {
        let isAtStart = !variable.bytes.isEmpty && word.bytes.trimmed.starts(with: variable.bytes.trimmed)
        uses.append(Use(variable: variable, suppliesKeys: word.origin == .hereDocument && isAtStart))
      }
    }
    let positions = word.valueParts.filter { $0.isEmpty && $0.endIndex <= word.bytes.count }.map(\.endIndex)
    linesWithEmptyVariable = positions.count > Self.linesMax ? nil : positions.map(word.line(around:))
  }

  /// The variables that `value` contains, each repeated once per use in the word. `value` has only `value.count + 1`
  /// positions for a variable, which limits the repetitions.
  package func variables(in value: Data) -> [TracedValue] {
    uses.filter { $0.suppliesKeys || occurs($0.variable, in: value) }
      .flatMap { repeatElement($0.variable, count: min($0.count, value.count + 1)) }
  }

  private func occurs(_ variable: TracedValue, in value: Data) -> Bool {
    let text = variable.bytes
    if text.isEmpty {
      // An empty variable counts if the value is on its line. If that can't be decided, assume that it does.
      guard let lines = linesWithEmptyVariable, !value.isEmpty else { return true }
      return lines.contains { $0.contains(text: value) || value.contains(text: $0) }
    }
    // Also accept a value that is the variable's text up to a space or comma, where a YAML parser may have cut it.
    let byteAfterValue = text.dropFirst(value.count).first ?? 0
    if text.starts(with: value), " \t\r\n,".utf8.contains(byteAfterValue) { return true }
    guard value.contains(text: Data(text)) else { return false }
    let mayBeChance = text.count < Self.minimumSubstringLength && variable.evidence < .variable
    if mayBeChance, text.allSatisfy(Word.isNameCharacter) {
      return value.split { !Word.isNameCharacter($0) }.contains { $0.elementsEqual(text) }
    }
    return true
  }
}

extension Word {
  fileprivate func line(around position: Int) -> Data {
    let newline = UInt8(ascii: "\n")
    let start = bytes[..<position].lastIndex(of: newline).map { $0 + 1 } ?? 0
    return Data(bytes[start...].prefix { $0 != newline }.trimmed)
  }
}

extension Data {
  fileprivate func contains(text: Data) -> Bool { withUnsafeBytes { $0.contains(text: Array(text)) } }
}
