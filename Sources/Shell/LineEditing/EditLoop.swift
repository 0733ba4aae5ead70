import Platform
import CEditline

/// The edit thread. Only this thread calls libedit, reads the terminal, and writes to it while a line is edited.
///
/// libedit handles the line, the cursor, the kill buffer and the key maps, but its screen output is discarded. Instead,
/// `Painter` draws the line after each key. The editor therefore always knows what is on the screen, and can print text
/// above the line and show hints and completion candidates.
///
///     keys -> KeyDecoder -> key or KeyBinding -> libedit's commands -> el_wline -> Layout -> Painter -> one write
///
/// Use instances only on their thread. Other threads send messages to the mailbox.
final class EditLoop {
  let configuration: LineEditor.Configuration
  let input: Int32
  let output: Int32
  let mailbox: Mailbox
  let line: OpaquePointer  // libedit's `EditLine` handle.
  let history: History
  private let nullFile: UnsafeMutablePointer<FILE>

  /// Requests that arrived while an earlier request was being served.
  private var waiting: [Mailbox.Message] = []
  /// Messages that were queued behind the current request. They are handled while its line is still being edited.
  private var arrivedWithRequest: [Mailbox.Message] = []
  /// Called at the end of the thread.
  private var onClose: (() -> Void)?

  var decoder = KeyDecoder()
  private var lastInput = ContinuousClock.now
  /// Whether the current line's first key is still to be read.
  private var isBeginningLine = false
  var painter = Painter()
  var screen = (columns: 80, rows: 24)
  /// Called whenever the line is drawn.
  var prompt: @Sendable () -> Prompt = { Prompt("") }
  /// The text that is suggested (`rest`), and the line after which it is shown.
  var suggestion: (line: [Unicode.Scalar], rest: String)?
  /// Suggested while the next line is empty.
  var emptyLineSuggestion: String?
  var menu: CompletionMenu?
  var pasted = ""  // The text that the `etch-insert-paste` command inserts next.
  /// The text that the current line begins with, until it is inserted.
  private var start: LineStart?
  /// The line's length after text was last typed. A suggestion is shown only at this length, because after a deletion
  /// or a recall from the history it would look like a part of the line.
  var typedLength: Int?
  /// True until the next key if Tab has inserted a final slash.
  var isAfterCompletedSlash = false
  /// The quote that is still open after Tab has inserted a final slash. The next key clears it.
  var quoteLeftOpen: String?
  var undoStack = UndoStack()
  var historyWalk: HistoryWalk?
  var historySearch: HistorySearch?
  /// The search that the last key, such as Up, has ended.
  var endedSearch: HistorySearch?
  /// The search whose pattern is being typed.
  var pendingViSearch: ViSearch?
  var lastViSearch = ViSearch(isBackward: true)
  /// Whether libedit is replaying keys for vi's `.`.
  var isRepeatingChange = false
  /// The number of characters that libedit's buffer is known to have room for.
  var reservedCapacity = 0
  var insertedWord: InsertedWord?
  var completionSearch: CompletionSearch?
  var previewRequest: PreviewRequest?
  /// Identifies searches and previews, so that the results of cancelled ones are ignored.
  var lastTaskID = 0

  /// The names and descriptions of commands, to which libedit keeps pointers.
  var commandTexts: [UnsafeMutableBufferPointer<wchar_t>] = []

  private var currentRequest: Int?
  /// The IDs of cancelled requests. A cancellation can arrive before its request.
  private var cancelledRequests: Set<Int> = []
  private var isClosing = false

  var isCancelled: Bool { isClosing || cancelledRequests.contains(currentRequest!) }
  /// Why reading ended if no line was entered.
  var ending: Ending?

  enum Ending {
    case interrupted, endOfFile
    /// The line goes to another program.
    case editor([Unicode.Scalar])
  }

  init(
    configuration: LineEditor.Configuration, input: Int32, output: Int32, mailbox: Mailbox
  ) throws(LineEditor.Failure) {
    self.configuration = configuration
    self.input = input
    self.output = output
    self.mailbox = mailbox
    CharacterSet.prepare()
    // Save the terminal's modes before libedit starts, because libedit later restores the modes that it finds now.
    TerminalGuard.take(input)
    guard let nullFile = fopen("/dev/null", "r+"),
      let line = el_init_fd(configuration.programName, nullFile, nullFile, nullFile, input, output, output)
    else {
      TerminalGuard.release()
      throw LineEditor.Failure(message: "the line editor could not start: \(SystemCalls.errorText())")
    }
    self.nullFile = nullFile
    self.line = line
    history = History(
      file: configuration.historyFile.map { HistoryFile(path: $0, limit: configuration.historyLimit) },
      limit: configuration.historyLimit)
  }

  func run() {
    setUp()
    while onClose == nil {
      if waiting.isEmpty { poll(forInput: false, milliseconds: -1) }
      waiting += mailbox.take()
      while onClose == nil, !waiting.isEmpty { handle(waiting.removeFirst()) }
    }
    el_end(line)
    TerminalGuard.release()
    commandTexts.forEach { $0.deallocate() }
    fclose(nullFile)
    onClose?()
  }

  private func setUp() {
    editline_set_client_data(line, Unmanaged.passUnretained(self).toOpaque())
    editline_set_signals(line, 0)
    editline_set_prompt(line) { _ in EditLoop.emptyPrompt }
    editline_set_reader(line) { line, character in
      guard let next = EditLoop.of(line!).nextCharacter() else { return 0 }
      character!.pointee = next
      return 1
    }
    editline_use_history(line, history.editlineHistory)
    // Receive Ctrl-C and Ctrl-Z as characters, and keep the line ends of pasted text.
    for change in ["-isig", "-icrnl", "-inlcr"] { editline_change_edit_mode(line, wide(change)) }
    addFunctions()
    editline_set_editor(line, wide("emacs"))
    KeyBinding.bindAll(line)
    Editrc.source(into: line, of: configuration.programName)
  }

  private nonisolated(unsafe) static let emptyPrompt: UnsafeMutablePointer<wchar_t> = {
    let empty = UnsafeMutablePointer<wchar_t>.allocate(capacity: 1)
    empty.pointee = 0
    return empty
  }()

  static func of(_ line: OpaquePointer) -> EditLoop {
    Unmanaged<EditLoop>.fromOpaque(editline_client_data(line)!).takeUnretainedValue()
  }

  // MARK: - Messages

  private func handle(_ message: Mailbox.Message) {
    switch message {
    case .print(let text): SystemCalls.write(text, to: output)
    case .flush(let done): done()
    case .read(let request): request.answer(serve(request, with: readLine))
    case .readSecret(let request): request.answer(serve(request, with: readSecret))
    case .close(let done): onClose = done
    case .cancel(let id): cancelledRequests.insert(id)
    case .continued:
      waitForForeground()
      TerminalGuard.stopFlowControl(input)
    case .suggest(let line): emptyLineSuggestion = line
    case .completed, .previewed, .resized, .redraw: break
    }
  }

  private func serve<Answer>(_ request: Mailbox.Request<Answer>, with read: () -> Answer) -> Answer {
    currentRequest = request.id
    arrivedWithRequest = waiting
    waiting = []
    defer {
      currentRequest = nil
      cancelledRequests.remove(request.id)
    }
    ending = nil
    prompt = request.prompt
    start = request.start
    waitForForeground()
    TerminalGuard.beginLine()
    SystemCalls.write(ANSI.enableBracketedPaste, to: output)
    defer {
      SystemCalls.write(ANSI.disableBracketedPaste, to: output)
      TerminalGuard.endLine()
    }
    return read()
  }

  /// Handles messages while a line is being edited.
  func handleMessagesWhileReading() {
    var printed = ""
    var flushed: [@Sendable () -> Void] = []
    let messages = arrivedWithRequest + mailbox.take()
    arrivedWithRequest = []
    for message in messages {
      switch message {
      case .print(let text): printed += text
      case .flush(let done): flushed.append(done)
      case .cancel(let id): cancelledRequests.insert(id)
      case .suggest(let line): emptyLineSuggestion = line
      case .completed(let id, let completion) where id == completionSearch?.id:
        completionSearch?.pendingResult = completion
      case .previewed(let id, let text) where id == previewRequest?.id: menu?.preview = text
      case .completed, .previewed, .redraw: break
      case .resized: resize()
      case .continued:
        waitForForeground()
        // Make libedit set the terminal's modes again, because they may have changed while the process was stopped.
        TerminalGuard.stopFlowControl(input)
        editline_set_edit_mode(line, 0)
        editline_set_edit_mode(line, 1)
        SystemCalls.write(ANSI.enableBracketedPaste + painter.erase(), to: output)
      case .read, .readSecret: waiting.append(message)
      case .close:
        waiting.append(message)
        isClosing = true
      }
    }
    if !printed.isEmpty { show(above: printed) }
    flushed.forEach { $0() }
  }

  // MARK: - Reading

  private func readLine() -> Input {
    do { try history.load() } catch { show(above: history.abandonFile(after: error)) }
    updateScreenSize()
    history.forgetVerdicts()  // The last line may have changed which entries are suggested.
    isBeginningLine = true
    undoStack = UndoStack()
    historyWalk = nil
    insertedWord = nil
    var length: Int32 = 0
    let text = el_wgets(line, &length)
    closeMenu()
    historySearch = nil
    emptyLineSuggestion = nil
    switch ending {
    case .interrupted?:
      finish(mark: isCancelled ? "" : "^C")
      return .interrupted
    case .editor(let text)?:
      finish(mark: "")
      return .editor(String(String.UnicodeScalarView(text)))
    case nil where text != nil && length > 0:
      finish(mark: "")
      var entered = scalars(text!, count: Int(length))
      if entered.last == "\n" { entered.removeLast() }
      let entry = String(String.UnicodeScalarView(entered))
      if !prompt().isQuestion {
        do { try history.enter(entry, isSaved: !configuration.isSecret(entry)) } catch {
          SystemCalls.write(history.abandonFile(after: error), to: output)
        }
      }
      return .line(entry)
    default:
      finish(mark: "")
      return .endOfFile
    }
  }

  /// Leaves the entered line on the screen, without hints and candidates.
  private func finish(mark: String) {
    typedLength = nil
    isAfterCompletedSlash = false
    quoteLeftOpen = nil
    var content = content()
    if content.line.last == "\n" { content.line.removeLast() }
    content.line += mark.unicodeScalars
    // Put the cursor on the last character. Placing it after a full row would add an empty row.
    content.cursor = max(content.line.count - 1, 0)
    content.right = []
    let layout = Layout(content, columns: screen.columns)
    SystemCalls.write(painter.paint(layout, columns: screen.columns, height: screen.rows) + painter.leave(), to: output)
  }

  /// libedit's reader for characters. Waits for a key while drawing the line, printing above it and handling resizes.
  /// Nil ends the line, for the reason in `ending`.
  private func nextCharacter() -> wchar_t? {
    isRepeatingChange = false
    restoreLongLine()
    let needsReview = start?.isEntered == false  // The user must see the initial text before entering it.
    let isOffer = start?.isOffer == true  // Typing a letter replaces an offered line.
    let isEntered = insertStart()
    prepareForKey()
    narrowMenu()
    if isBeginningLine {
      isBeginningLine = false
      // Erase the terminal's echo of text that was typed ahead, because that text appears again after the prompt.
      if poll(forInput: true, milliseconds: 0).input { SystemCalls.write("\r\u{1b}[K", to: output) }
      if prompt().isQuestion || needsReview, !dropTypedAhead() {
        ending = .interrupted
        return nil
      }
    }
    if !arrivedWithRequest.isEmpty { handleMessagesWhileReading() }
    if needsReview { show() }
    if isEntered { return wchar_t(UInt8(ascii: "\r")) }
    while true {
      if isCancelled {
        ending = isClosing ? .endOfFile : .interrupted
        return nil
      }
      while let key = decoder.next() {
        if key == .scalar(.control("C")) {
          ending = .interrupted
          return nil
        }
        let followsCompletedSlash = exchange(&isAfterCompletedSlash, with: false)
        if followsCompletedSlash, key == .scalar("/") {
          closeMenu()
          continue
        }
        // Close the quote that Tab left open if Enter follows, unless that Enter accepts a selected candidate.
        if let quote = quoteLeftOpen.take(), key == .scalar("\r") || key == .scalar("\n"), menu?.selection == nil {
          insert(pasted: quote)
        }
        if isOffer, case .scalar(let scalar) = key, scalar.properties.isAlphabetic { replaceLine(with: []) }
        if !passToSearch(key), !passToMenu(key), let character = character(for: key) {
          keepForUndo(before: character)
          if case .scalar(let scalar) = key, scalar.properties.generalCategory != .control, !decoder.isInSequence {
            typedLength = lineLength + 1  // libedit has yet to insert the character.
          }
          return character
        }
      }
      takeLateCompletion()
      // Draw and fetch the menu's data only when no more keys are waiting.
      if !poll(forInput: true, milliseconds: 0).input {
        fetchForMenu()
        show()
      }
      guard waitForInput() else {
        ending = .endOfFile
        return nil
      }
    }
  }

  /// Discards the keys that were typed before the prompt appeared. Returns false if Ctrl-C was among them.
  private func dropTypedAhead() -> Bool {
    while poll(forInput: true, milliseconds: 0).input, let bytes = SystemCalls.read(from: input), !bytes.isEmpty {
      decoder.feed(bytes)
    }
    decoder.expire()
    var keys: [Key] = []
    while let key = decoder.next() { keys.append(key) }
    if keys.contains(.scalar(.control("C"))) { return false }
    if keys.contains(where: { $0 != .scalar("\n") && $0 != .scalar("\r") }) {
      let subject = prompt().isQuestion ? "question" : "line"
      SystemCalls.write("ignoring input that was typed before this \(subject) appeared\r\n", to: output)
    }
    return true
  }

  /// While history entries are shown, libedit saves only this many characters of the line that was being typed. When
  /// it restores that line, the remaining characters are zeros.
  private static let keptLength = 1024

  /// Repairs a line that libedit has restored with such zeros, by taking its full text from the undo stack.
  private func restoreLongLine() {
    let info = el_wline(line)!.pointee
    guard info.lastchar - info.buffer > Self.keptLength, info.lastchar[-1] == 0 else { return }
    let text = lineAndCursor().line
    let whole = undoStack.states.last { state in
      state.text.count == text.count && state.text[..<Self.keptLength] == text[..<Self.keptLength]
    }
    if let whole { replaceLine(with: whole.text) }
  }

  /// Inserts the text that the line begins with. Returns true if it is to be entered at once.
  private func insertStart() -> Bool {
    guard let start else { return false }
    self.start = nil
    insert(pasted: start.text)
    return start.isEntered
  }

  /// Waits for keys or messages and handles them. Returns false if the terminal was closed.
  func waitForInput() -> Bool {
    // Measure the timeout for a single ESC from the last input, so that frequent messages don't keep extending it.
    let expiry = decoder.timeout.map { lastInput + .milliseconds($0) }
    let ready = poll(forInput: true, milliseconds: expiry.map(Self.milliseconds(until:)) ?? -1)
    if JobControl.isInBackground(of: input) {
      // Don't read in the background, because that fails as if the terminal were closed.
      waitForForeground()
    } else if ready.input {
      if let bytes = SystemCalls.read(from: input) {
        if bytes.isEmpty { return false }
        decoder.feed(bytes)
        lastInput = .now
      }
    } else if let expiry, expiry <= .now {
      decoder.expire()
    }
    if ready.messages { handleMessagesWhileReading() }
    return true
  }

  func waitForForeground() { mailbox.waitForForeground(of: input, printingTo: output) }

  private static func milliseconds(until time: ContinuousClock.Instant) -> Int32 {
    let rest = max(time - .now, .zero)  // Rounded up below, so that the wait never ends before `time`.
    return Int32(rest.components.seconds) * 1000 + Int32(rest.components.attoseconds / 1_000_000_000_000_000) + 1
  }

  @discardableResult
  private func poll(forInput: Bool, milliseconds: Int32) -> (input: Bool, messages: Bool) {
    var descriptors = [
      pollfd(fd: mailbox.wakeDescriptor, events: Int16(POLLIN), revents: 0),
      pollfd(fd: forInput ? input : -1, events: Int16(POLLIN), revents: 0),
    ]
    let count = SystemCalls.pollInput(&descriptors, milliseconds: milliseconds)
    guard count > 0 else { return (false, count < 0) }  // After an interruption, check the mailbox anyway.
    return (descriptors[1].revents != 0, descriptors[0].revents != 0)
  }
}
