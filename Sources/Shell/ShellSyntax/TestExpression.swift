import ShellLanguage
import SystemShell

/// The arguments of `[ … ]` or `test`. Only a typed word can be an operator, so a value never changes the question.
package struct TestExpression {
  package enum Comparison: String {
    case equal = "="
    case doubleEqual = "=="
    case unequal = "!="
    case sameNumber = "-eq"
    case otherNumber = "-ne"
    case less = "-lt"
    case atMost = "-le"
    case greater = "-gt"
    case atLeast = "-ge"
  }

  package enum Question {
    case isEmpty(Word)
    case compares(Word, Comparison, Word)
  }

  package let question: Question
  package let isNegated: Bool

  /// - Parameter name: the position for errors.
  package init(_ arguments: ArraySlice<Word>, isBracketed: Bool, after name: Word?) throws(ShellError) {
    var words = arguments
    if isBracketed, words.popLast()?.typedOperator != "]" {
      throw .badArguments(
        "the [ is never closed", remedy: "end each test with a space and ], as in [ A ] || [ B ]", at: name)
    }
    func comparison(in words: ArraySlice<Word>) -> Comparison? {
      words.count == 3 ? words[words.startIndex + 1].typedOperator.flatMap(Comparison.init) : nil
    }
    var isNegated = false
    while words.count > 1, comparison(in: words) == nil, words.first?.typedOperator == "!" {
      words.removeFirst()
      isNegated.toggle()
    }
    let option = words.count == 2 ? words.first?.typedOperator : nil
    if let comparison = comparison(in: words) {
      question = .compares(words[words.startIndex], comparison, words[words.endIndex - 1])
    } else if let word = words.last, option == "-z" || option == "-n" || (words.count == 1 && word.isLoneOperand) {
      question = .isEmpty(word)
      if option != "-z" { isNegated.toggle() }
    } else if let option, option.wholeMatch(of: /-[a-zA-Z]/) != nil {
      throw .badArguments(
        "\(option) could test a file or a key",
        remedy: "for a key, write `if get KEY`; for a file, write `if env test OPTION FILE`", at: words.first)
    } else {
      throw .badArguments(
        "a test takes -z, -n or !, or one of = != -eq -ne -lt -le -gt -ge with a space on each side",
        remedy: "join several tests with && or ||", at: words.first ?? name)
    }
    self.isNegated = isNegated
  }
}

extension Word {
  fileprivate var typedOperator: String? { mayHaveVariables || !valueParts.isEmpty ? nil : text }

  /// False for `$a=$b`, which is always true in Bash, although it was meant to compare.
  fileprivate var isLoneOperand: Bool {
    !valueParts.isEmpty || !BashText([self]).unquoted.contains(UInt8(ascii: "="))
  }
}
