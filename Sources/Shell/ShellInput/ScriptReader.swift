import Documents
import Platform
import ShellLanguage
import ShellSyntax
import Synchronization

/// Reads a script's statements, and raw lines for commands such as `txn` that consume the lines after them.
package final class ScriptReader: LineInput {
  private struct State {
    var tokenizer = Tokenizer()
    var input: [UInt8] = []
    var position = 0
    /// How far `input` has been searched for a newline. This avoids rescanning a very long line after each read.
    var searchedEnd = 0
    var isAtEnd = false
    /// Nil for text that was typed or passed as an argument, and so has no encoding or line ends of its own.
    var decoder: TextFileReader?
    var lineNumber = 0
    var endsWithoutNewline = false
    var lineEndedWithCRLF = false
    var looksLikeShellScript = false
  }

  /// The source for error messages: a file's name, `stdin`, `-c`.
  package let name: String
  package let isTyped: Bool
  /// The number of bytes; nil if this isn't a regular file.
  package let size: Int?
  /// True unless the lines are typed, or come from a regular file with a name. See `Statement.mayBeGenerated`.
  private let mayBeGenerated: Bool
  /// Returns a second reader for the same lines; nil for a pipe, which can be read only once. Call it before reading.
  package let makeCopy: @Sendable () -> ScriptReader?
  private let state: Mutex<State>
  private let more: @Sendable (_ prompt: String?) async throws -> [UInt8]?
  private let dropTypedAhead: @Sendable () -> Void
  private let hasArrived: @Sendable () -> Bool

  /// - Parameters:
  ///   - isTyped: true if a person types the script at a prompt.
  ///   - more: returns the next bytes; nil at the end. `prompt` is set when a command asks for a raw line.
  ///   - hasArrived: true if `more` would not have to wait for the writer of a pipe.
  package init(
    name: String, isTyped: Bool = false, size: Int? = nil, isNamedFile: Bool = false,
    more: @escaping @Sendable (_ prompt: String?) async throws -> [UInt8]?,
    dropTypedAhead: @escaping @Sendable () -> Void = {}, hasArrived: @escaping @Sendable () -> Bool = { false },
    makeCopy: @escaping @Sendable () -> ScriptReader? = { nil }
  ) {
    self.makeCopy = makeCopy
    self.dropTypedAhead = dropTypedAhead
    self.hasArrived = hasArrived
    self.name = name
    self.isTyped = isTyped
    self.size = size
    mayBeGenerated = !isTyped && !isNamedFile
    self.more = more
    state = Mutex(State(tokenizer: Tokenizer(isTyped: isTyped), decoder: isTyped ? nil : TextFileReader(name: name)))
  }

  /// Reads a script from memory. `line` is the number of its first line in error messages.
  package convenience init(name: String, text: [UInt8], line: Int = 1, isTyped: Bool = false) {
    let text = Mutex<[UInt8]?>(TextFile.decoded(text) ?? text)
    self.init(name: name, isTyped: isTyped) { _ in
      text.withLock { $0.take() }
    } makeCopy: {
      text.withLock { $0 }.map { ScriptReader(name: name, text: $0, line: line) }
    }
    state.withLock { $0 = State(tokenizer: Tokenizer(line: line, isTyped: isTyped)) }
  }

  /// Reads a text that is already decoded, so that ``bufferedStatement()`` returns all of its statements.
  package convenience init(name: String, completeText: [UInt8]) {
    self.init(name: name) { _ in nil }
    state.withLock { $0 = State(input: completeText, isAtEnd: true) }
  }

  /// Sets how `!` lines and lines that end in an operator are tokenized. Call this before reading statements.
  package func use(_ rule: SystemLineRule, continuation: LineContinuation? = nil) {
    state.withLock { state in
      state.tokenizer.rule = rule
      state.tokenizer.continuation = continuation
    }
  }

  /// Returns the next statement; nil at the end.
  package func nextStatement() async throws -> Statement? {
    while true {
      let (statement, isDone) = try state.withLock { state throws(ShellError) in try step(&state) }
      if statement != nil || isDone { return statement }
      try await fill()
    }
  }

  /// Returns the next statement if it needs no more input.
  package func bufferedStatement() throws(ShellError) -> Statement? {
    try state.withLock { state throws(ShellError) in try step(&state).statement }
  }

  /// Reads more input until a statement is complete. Returns nil instead of waiting for the writer of a pipe.
  package func statementFromArrivedInput() async throws -> Statement? {
    let isRegularFile = size != nil
    while !state.withLock({ $0.isAtEnd || $0.tokenizer.hasFatalError }), isRegularFile || hasArrived() {
      try await fill()
      if let statement = try bufferedStatement() { return statement }
    }
    return nil
  }

  private func step(_ state: inout State) throws(ShellError) -> (statement: Statement?, isDone: Bool) {
    var result = try Self.tokenize(&state)
    result.statement?.mayBeGenerated = mayBeGenerated
    return result
  }

  private static func tokenize(_ state: inout State) throws(ShellError) -> (statement: Statement?, isDone: Bool) {
    if state.tokenizer.hasFatalError { return (nil, true) }
    var position = state.position
    defer { state.position = position }
    let result = state.input.withUnsafeBufferPointer { buffer -> Result<Statement?, ShellError> in
      Result { () throws(ShellError) in try state.tokenizer.next(buffer, &position) }
    }
    if let statement = try result.get() { return (statement, false) }
    guard state.isAtEnd else { return (nil, false) }
    return (try state.tokenizer.finish(), true)
  }

  private func fill(prompt: String? = nil) async throws {
    let piece = try await more(prompt)
    // Enforce the memory limit, because the buffer keeps growing during a long JSON line or a lookahead.
    let unread = state.withLock { $0.input.count - $0.position }
    if unread > 0, let piece {
      var meter = InputMeter(name)
      try meter.add(text: unread + piece.count)
    }
    try state.withLock { state throws(ShellError) in
      state.isAtEnd = true  // It stays so if the decoder throws, because the rest can't be read either.
      let text = try state.decoder?.read(piece) ?? piece ?? []
      state.isAtEnd = piece == nil
      if text.isEmpty { return }
      if state.input.isEmpty, state.tokenizer.line == 1, Self.namesSystemShell(text) {
        state.looksLikeShellScript = true
      }
      state.searchedEnd = max(0, state.searchedEnd - state.position)
      if state.position == state.input.count {
        state.input = text
      } else {
        state.input.removeFirst(state.position)
        state.input += text
      }
      state.position = 0
    }
  }

  /// True if the text begins with a line such as `#!/bin/sh -e` or `#!/usr/bin/env bash`.
  private static func namesSystemShell(_ text: [UInt8]) -> Bool {
    guard text.starts(with: "#!".utf8) else { return false }
    let words = text.prefix { $0 != UInt8(ascii: "\n") }.split(whereSeparator: " \t\r/".utf8.contains)
    return words.contains { ["sh", "bash", "dash", "ksh", "zsh"].contains(String(decoding: $0, as: UTF8.self)) }
  }

  /// True once the first line has named a system shell, or a look ahead has found a line for etcdctl or etch.
  package var looksLikeShellScript: Bool {
    get { state.withLock { $0.looksLikeShellScript } }
    set { state.withLock { $0.looksLikeShellScript = newValue } }
  }

  /// Forgets the start of a statement whose end has not been typed yet.
  package func dropUnfinished() {
    state.withLock { state in
      state.tokenizer = Tokenizer(
        isTyped: isTyped, rule: state.tokenizer.rule, continuation: state.tokenizer.continuation)
      state.position = state.input.count
    }
  }

  /// Resumes reading after Ctrl-D at a terminal.
  package func resume() {
    dropUnfinished()
    state.withLock { $0.isAtEnd = false }
  }

  package func nextAnswer(to question: String) async throws -> [UInt8]? {
    dropTypedAhead()
    return try await nextLine(prompt: question)
  }

  package var lineNumber: Int { state.withLock { $0.lineNumber } }

  package var endsWithoutNewline: Bool { state.withLock { $0.endsWithoutNewline } }

  package var lineEndedWithCRLF: Bool { state.withLock { $0.lineEndedWithCRLF } }

  package var nextLineNumber: Int { state.withLock { $0.tokenizer.line } }

  /// The number of the first line of a file or pipe that is not valid UTF-8; nil if no such line has been read.
  package var firstNonUTF8Line: Int? { state.withLock { $0.decoder?.firstNonUTF8Line } }

  package var hasMore: Bool { state.withLock { $0.position < $0.input.count } }

  /// The number of unconsumed lines in the buffer, not counting blank lines and comments.
  package var unreadLineCount: Int {
    state.withLock { state in
      var lines = state.input[state.position...].split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
      // Don't count the rest of a line with an error, because it belongs to the command that failed.
      if state.tokenizer.isSkippingLine { lines.removeFirst() }
      return lines.count { line in
        let text = line.trimmed
        return !text.isEmpty && text.first != UInt8(ascii: "#")
      }
    }
  }

  /// Removes and returns the bytes that were read ahead.
  func takeUnread() -> [UInt8] {
    state.withLock { state in
      defer { state.position = state.input.count }
      return Array(state.input[state.position...])
    }
  }

  /// Looks ahead for the first line that meets a condition, and returns its first words; nil if there is none.
  package func peekWords(where isWanted: ([String]) -> Bool) async throws -> [String]? {
    // Look only at the start of each line: enough for the name of a command, and the beginning of the next word.
    let headLength = 256
    var offset = 0
    while true {
      let (head, newlineOffset, isAtEnd) = state.withLock { state in
        let rest = state.input[(state.position + offset)...]
        let end = rest.firstIndex(of: UInt8(ascii: "\n"))
        let line = rest[..<(end ?? rest.endIndex)]
        return (Array(line.prefix(headLength)), end.map { $0 - state.position }, state.isAtEnd)
      }
      let isLastLine = newlineOffset == nil && isAtEnd
      if isLastLine, head.isEmpty { return nil }
      let isHeadComplete = newlineOffset != nil || isLastLine || head.count == headLength
      if isHeadComplete {
        let words = head.split(whereSeparator: RequestLine.isBlank).map { String(decoding: $0, as: UTF8.self) }
        if isWanted(words) { return words }
      }
      if isLastLine { return nil }
      if let newlineOffset { offset = newlineOffset + 1 } else { try await fill() }
    }
  }

  /// Throws if the current line is too long. JSON is exempt, because a whole file to import may be on one line.
  private func checkLineLength() throws(ShellError) {
    let (isTooLong, line) = state.withLock { state in
      let rest = state.input[state.position...]
      return (rest.count > statementLimit && !"{[".utf8.contains(rest.first!), state.lineNumber)
    }
    guard isTooLong else { return }
    throw ShellError(
      "line \(line) of \(name) is longer than \(statementLimit >> 20) MiB", status: ExitStatus.invalidInput)
  }

  package func nextLine(prompt: String) async throws -> [UInt8]? {
    while true {
      let (line, isDone) = state.withLock { state -> ([UInt8]?, Bool) in
        state.lineNumber = state.tokenizer.line
        let rest = state.input[state.position...]
        let unsearched = state.input[max(state.position, state.searchedEnd)...]
        if let end = unsearched.firstIndex(of: UInt8(ascii: "\n")) {
          state.position = end + 1
          state.tokenizer.countRawLine()
          var line = rest[..<end]
          state.lineEndedWithCRLF = line.last == UInt8(ascii: "\r")
          if state.lineEndedWithCRLF { line.removeLast() }
          return (Array(line), false)
        }
        state.searchedEnd = state.input.count
        guard state.isAtEnd else { return (nil, false) }
        state.position = state.input.count
        if !rest.isEmpty { state.endsWithoutNewline = true }
        return (rest.isEmpty ? nil : Array(rest.dropLast(rest.last == UInt8(ascii: "\r") ? 1 : 0)), true)
      }
      if line != nil || isDone { return line }
      try checkLineLength()
      try await fill(prompt: prompt)
    }
  }

  package func takeBufferedLines(_ take: (UnsafeRawBufferPointer) -> Bool) {
    let (input, first) = state.withLock { ($0.input, $0.position) }
    var position = first
    var count = 0
    input.withUnsafeBytes { input in
      while position < input.count {
        let start = input.baseAddress! + position
        guard let newline = memchr(start, Int32(UInt8(ascii: "\n")), input.count - position) else { break }
        let length = UnsafeRawPointer(newline) - start
        guard take(UnsafeRawBufferPointer(start: start, count: length)) else { break }
        position += length + 1
        count += 1
      }
    }
    state.withLock { [position, count] state in
      state.position = position
      for _ in 0..<count {
        state.lineNumber = state.tokenizer.line
        state.tokenizer.countRawLine()
      }
    }
  }

  /// Returns nil, because the rest of a script consists of commands, not data.
  package func remainingBytes() async throws -> [UInt8]? { nil }
}
