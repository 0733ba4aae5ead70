import ShellFlags
import ShellLanguage
import ShellOutput

/// The part of an ``Invocation`` that a command's options may read: its words and flags, but no session, node or input.
package protocol Arguments {
  var command: Command { get }
  var words: [Word] { get }
  /// The number of words before `--`, if there was one.
  var wordsBeforeDashes: Int? { get }
  var flags: FlagValues { get }
  /// `-w` if given with this command, else the session's.
  var format: OutputFormat { get }
  var conventions: Conventions { get }
  /// True if a person has typed the line at the prompt.
  var isTypedAtPrompt: Bool { get }
}

extension Arguments {
  /// Quotes a key for a message.
  package func quoted(_ key: some Collection<UInt8>) -> String { Quoting.name(key) }

  // MARK: Flags

  package var hasExclusions: Bool {
    !flags.isEmpty && (flags.isGiven(Scope.exclusions) || flags.isGiven(Scope.optionalExclusions))
  }

  /// The flag's value, or its default when it was not given.
  package subscript<Value>(flag: TypedFlag<Value>) -> Value {
    @_specialize(where Self == Invocation, Value == Bool)
    @_specialize(where Self == Invocation, Value == Int64)
    get { given(flag) ?? flag.fallback }
  }

  /// The flag's value; nil when it was not given.
  @_specialize(where Self == Invocation, Value == Bool)
  @_specialize(where Self == Invocation, Value == Int64)
  @_specialize(where Self == Invocation, Value == Duration)
  package func given<Value>(_ flag: TypedFlag<Value>) -> Value? {
    assert(
      (command.flags + GlobalFlags.everywhere).contains { $0.name == flag.flag.name },
      "\(command.name) does not list its flag --\(flag.flag.name)")
    return flags.given(flag)
  }

  package func isGiven(_ flag: any CommandFlag) -> Bool { flags.isGiven(flag) }

  /// The word that the flag's value was typed in, for an error that points at it.
  package func word(of flag: any CommandFlag) -> Word? { flags.word(of: flag) }

  /// The flag's number, which must not be negative.
  package func count(_ flag: TypedFlag<Int64>) throws(ShellError) -> Int64 {
    let value = self[flag]
    if value < 0 {
      throw ShellError(
        "--\(flag.flag.name) must be 0 or greater, not \(value)", at: word(of: flag))
    }
    return value
  }

  package func require(_ flag: any CommandFlag) throws(ShellError) {
    if isGiven(flag) { return }
    throw ShellError("required flag(s) \"\(flag.flag.name)\" not set", usage: command.usage)
  }

  /// The error for two flags that exclude each other. It points at the second.
  package func conflict(of first: any CommandFlag, with second: any CommandFlag) -> ShellError {
    .badArguments("--\(first.flag.name) and --\(second.flag.name) cannot be combined", at: word(of: second))
  }

  // MARK: Positional words whose kind the parser has already checked

  /// The word at `index` as a number. Its parameter must be of kind `integer` or `watch`.
  package func integer(at index: Int) -> Int64 { try! Numbers.integer(words[index].text) { ShellError($0.rawValue) } }

  /// The word at `index` as a lease ID. Its parameter must be of kind `lease`.
  package func lease(at index: Int) -> Int64 { Numbers.hexID(words[index].text)! }

  /// The word at `index` as a duration. Its parameter must be of kind `duration`.
  package func duration(at index: Int) -> Duration { Numbers.duration(words[index].text)! }
}
