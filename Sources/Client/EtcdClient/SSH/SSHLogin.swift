import Platform

/// Waits until ssh has logged in, and meanwhile relays its questions to the user's terminal.
struct SSHLogin {
  /// The time limit for a login without a terminal. At a terminal there is none, because the user can press Ctrl-C.
  private static let timeout = Duration.seconds(30)
  /// After this time, the user is told what etch is waiting for.
  private static let waitNoticeDelay = Duration.seconds(3)
  /// How long ssh's messages are held back. If ssh exits meanwhile, they become the error. Otherwise they are shown, as
  /// when ssh waits for a security key to be touched.
  private static let messageDelay = Duration.milliseconds(500)
  private static let messageLimit = 2048
  private static let pollMilliseconds: Int32 = 2

  private let session: SSHSession
  private let destination: String
  /// The user's terminal; nil if nobody can answer.
  private var terminal: Int32?
  /// The settings to restore. The terminal is left alone until ssh asks a question.
  private var savedSettings: termios?
  private var messages: [UInt8] = []
  private var lastMessageTime = ContinuousClock.now
  private var lastShownByte: UInt8?

  init(_ session: SSHSession, to destination: String, isInteractive: Bool) {
    self.session = session
    self.destination = destination
    guard isInteractive else { return }
    let descriptor = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return }
    let isInForeground = tcgetpgrp(descriptor) == getpgrp()
    if isInForeground { terminal = descriptor } else { close(descriptor) }
  }

  mutating func wait(isStopped: () -> Bool) throws(SSHFailure) {
    defer { releaseTerminal() }
    let start = ContinuousClock.now
    while access(session.socketPath, F_OK) != 0 {  // ssh creates its control socket once it has logged in.
      if isStopped() { throw .cancelled }
      if terminal == nil, .now - start > Self.timeout { throw .loginTimedOut }
      let output = session.read(waitingMilliseconds: Self.pollMilliseconds)
      if !output.messages.isEmpty {
        messages = (messages + output.messages).suffix(Self.messageLimit)
        lastMessageTime = .now
      }
      if let status = output.exitStatus { throw failure(status: status) }
      if !output.questions.isEmpty { try ask(output.questions) }
      try relayKeys()
      if .now - lastMessageTime > Self.messageDelay { showMessages() }
      if lastShownByte == nil, .now - start > Self.waitNoticeDelay {
        show(Array("waiting for ssh to connect to \(destination)\n".utf8))
      }
    }
    showMessages()
  }

  private func failure(status: Int) -> SSHFailure {
    let commandNotFound = 127
    if status == commandNotFound { return .notInstalled }
    let message = SSHFailure.text(messages)
    return .loginFailed(message: message.isEmpty ? "exited with status \(status)" : message)
  }

  private mutating func ask(_ question: [UInt8]) throws(SSHFailure) {
    guard let terminal else {
      // Nobody can answer, so collect the whole question for the error. It may arrive in parts.
      var whole = question
      while whole.count < Self.messageLimit {
        let part = session.read(waitingMilliseconds: 50).questions
        if part.isEmpty { break }
        whole += part
      }
      let text = SSHFailure.text(whole)
      if text.isEmpty { return }  // Only the carriage return that precedes a question has arrived.
      throw .needsAnswer(question: text)
    }
    var settings = termios()
    if savedSettings == nil, tcgetattr(terminal, &settings) == 0 {
      savedSettings = settings
      // Use raw mode, because ssh's pseudo-terminal does the line editing and the echoing.
      let outputFlags = settings.c_oflag
      cfmakeraw(&settings)
      settings.c_oflag = outputFlags
      tcsetattr(terminal, TCSAFLUSH, &settings)
    }
    showMessages()
    show(question)
  }

  private mutating func relayKeys() throws(SSHFailure) {
    guard let terminal, let savedSettings else { return }
    guard let keys = SystemCalls.read(from: terminal) else { return }
    if keys.isEmpty { throw .cancelled }  // The terminal was closed.
    let interruptKey = withUnsafeBytes(of: savedSettings.c_cc) { $0[Int(VINTR)] }
    guard keys.contains(interruptKey) else { return session.type(keys) }
    // Raw mode disables Ctrl-C, so restore the terminal and then send the signal that it would have sent.
    releaseTerminal()
    kill(0, SIGINT)
    throw .cancelled
  }

  private mutating func showMessages() {
    if terminal != nil { show(exchange(&messages, with: [])) }
  }

  private mutating func show(_ bytes: [UInt8]) {
    guard let terminal, !bytes.isEmpty else { return }
    SystemCalls.write(bytes, to: terminal)
    lastShownByte = bytes.last
  }

  private mutating func releaseTerminal() {
    let newline = UInt8(ascii: "\n")
    if let lastShownByte, lastShownByte != newline { show([newline]) }
    guard let terminal = terminal.take() else { return }
    if var savedSettings { tcsetattr(terminal, TCSANOW, &savedSettings) }
    close(terminal)
  }
}
