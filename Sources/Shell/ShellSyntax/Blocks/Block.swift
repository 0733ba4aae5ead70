import ShellLanguage

/// The syntax tree of a list, a condition or a loop. Its leaves are statements with a single command.
///
///     get /a || exit 1; for k in a b; do put $k 1; done
///
///     sequence
///       chain    get /a  ||  exit 1
///       forLoop  k  a b
///         command  put $k 1
package indirect enum Block: Sendable {
  case command(Step)
  case sequence([Block])
  /// Blocks that `&&` and `||` join, from left to right.
  case chain(Block, [(sign: Separator.Kind, block: Block)])
  case negation(Block)
  case choice([(condition: Block, body: Block)], otherwise: Block?)
  case whileLoop(Word, condition: Block, body: Block)
  case forLoop(Word, name: String, list: [ListWord], body: Block)
  case leaveLoop
  case nextRound

  /// A command, and what depends on its result.
  package struct Step: Sendable {
    package enum Use: Sendable {
      case statement
      /// Before `&&` or `||`, if a "no" would only end the statement or the script. The command needn't have one.
      case optionalAnswer
      /// In a condition, or before any other `||`.
      case answer
      /// A word in the list of a `for`, as the argument of `true`.
      case listWord
    }

    package let statement: Statement
    package var use: Use
    /// True before `|| true`.
    package var isAnswerIgnored = false
    private let call: Call
    /// Those with which `call` was parsed.
    private let aliases: [String: [Word]]

    init(_ statement: Statement, use: Use, _ parser: Parser) {
      self.statement = statement
      self.use = use
      call = parser.parse(statement)
      aliases = parser.aliases
    }

    package var wantsAnswer: Bool { use == .answer || use == .optionalAnswer }

    /// The command's tree. A loop parses it again only if an alias has changed.
    package func call(parsedBy parser: Parser) -> Call { parser.aliases == aliases ? call : parser.parse(statement) }
  }

  /// A word in the list of a `for`.
  package enum ListWord: Sendable {
    /// `{1..9}`
    case numbers(from: Int, through: Int)
    case text(Step)
  }

  package var isCommand: Bool { if case .command = self { true } else { false } }

  /// The keyword and the body of a loop; nil for any other block.
  package var loop: (word: Word, body: Block)? {
    switch self {
    case .whileLoop(let word, _, let body), .forLoop(let word, _, _, let body): (word, body)
    default: nil
    }
  }

  /// All commands, in the order of the text.
  package var steps: [Step] { parts.compactMap { if case .command(let step) = $0 { step } else { nil } } }

  /// This block and all that it contains, in the order of the text. The words of a `for` come before their loop.
  package var parts: [Block] {
    switch self {
    case .command, .leaveLoop, .nextRound: return [self]
    case .sequence(let blocks): return [self] + blocks.flatMap(\.parts)
    case .chain(let first, let others): return [self] + first.parts + others.flatMap(\.block.parts)
    case .negation(let block): return [self] + block.parts
    case .choice(let branches, let otherwise):
      return [self] + branches.flatMap { $0.condition.parts + $0.body.parts } + (otherwise?.parts ?? [])
    case .whileLoop(_, let condition, let body): return [self] + condition.parts + body.parts
    case .forLoop(_, _, let list, let body):
      return list.compactMap { if case .text(let step) = $0 { .command(step) } else { nil } } + [self] + body.parts
    }
  }
}
