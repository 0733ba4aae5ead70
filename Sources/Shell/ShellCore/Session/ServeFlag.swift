/// A flag of `etch serve`, as far as completion scripts need it. The server reads its flags itself.
public struct ServeFlag: Sendable {
  public enum Value: Sendable {
    case none
    case file
    case choice([String])
    case text
  }

  package let flag: Flag

  public init(_ name: String, _ value: Value, _ summary: String) {
    let kind: Flag.Kind =
      switch value {
      case .none: .bool
      case .file: .file
      case .choice(let words): .choice(words)
      case .text: .text
      }
    flag = Flag(name: name, shorthand: nil, kind: kind, fallback: "", summary: summary, refusal: nil)
  }
}
