#if canImport(Glibc)
  import Glibc
#else
  import Darwin
#endif

import Foundation
import Synchronization

/// A program in its own terminal, with the test in place of the user.
///
///     let terminal = try PseudoTerminal.run(program, columns: 40, rows: 10)
///     terminal.type("put a 1\r")
///     try terminal.wait(for: "OK")                       // among the bytes written since the last wait
///     try terminal.waitForScreen { $0.lines[1] == "OK" }   // what a user would see
///
/// The terminal is the program's controlling terminal, so Ctrl-C, Ctrl-Z and resizing have their usual effect. The
/// program ends when this is released.
public final class PseudoTerminal: Sendable {
  public struct Failure: Error, CustomStringConvertible {
    public var description: String
    init(description: String) { self.description = description.shortened() }
  }

  public static let defaultSeconds = testTimeout / .seconds(1)

  public let processID: pid_t
  private let master: Int32
  private let state: Mutex<State>

  private struct State {
    var received: [UInt8] = []
    /// The position up to which `wait` has searched.
    var position = 0
    var screen: Screen
    var status: Int32?
  }

  /// Starts a program, with changes to the ``TestEnvironment``.
  public static func run(
    _ program: String, arguments: [String] = [], environment: TestEnvironment.Changes = [:], columns: Int = 80,
    rows: Int = 24
  ) throws -> PseudoTerminal {
    var master: Int32 = 0
    var slave: Int32 = 0
    var size = winsize(ws_row: UInt16(rows), ws_col: UInt16(columns), ws_xpixel: 0, ws_ypixel: 0)
    var nameBytes = [CChar](repeating: 0, count: 1024)
    guard openpty(&master, &slave, &nameBytes, nil, &size) == 0 else {
      throw Failure(description: "openpty: \(String(cString: strerror(errno)))")
    }
    defer { close(slave) }
    let variables = environment.merging(["TERM": "xterm-256color"]) { given, _ in given }
    do {
      let processID = try Program.spawn(program, arguments, environment: variables, inNewSession: true) { actions in
        // A session leader without a terminal gets the first one it opens as its controlling terminal.
        posix_spawn_file_actions_addopen(actions, 0, nameBytes, O_RDWR, 0)
        posix_spawn_file_actions_adddup2(actions, 0, 1)
        posix_spawn_file_actions_adddup2(actions, 0, 2)
      }
      return PseudoTerminal(processID: processID, master: master, screen: Screen(columns: columns, rows: rows))
    } catch {
      close(master)
      throw error
    }
  }

  private init(processID: pid_t, master: Int32, screen: Screen) {
    state = Mutex(State(screen: screen))
    _ = fcntl(master, F_SETFL, O_NONBLOCK)
    self.processID = processID
    self.master = master
  }

  deinit {
    let isRunning = state.withLock { $0.status == nil }
    if isRunning { kill(processID, SIGKILL) }
    // On macOS, a process can't exit while its terminal has unread output.
    close(master)
    if isRunning { Program.waitForEnd(of: processID) }
  }

  /// Types a text: "\r" is Return, "\u{3}" is Ctrl-C.
  public func type(_ keys: String) { type(bytes: Array(keys.utf8)) }

  /// Gives up if the program doesn't read for a long time.
  public func type(bytes: [UInt8]) {
    var rest = bytes[...]
    let deadline = ContinuousClock.now + testTimeout
    while !rest.isEmpty && ContinuousClock.now < deadline {
      let count = rest.withUnsafeBytes { write(master, $0.baseAddress!, min($0.count, 1024)) }
      if count > 0 { rest = rest.dropFirst(count) } else if errno != EINTR && errno != EAGAIN { return }
      // Keep reading while writing. Otherwise the program could block on its output, and both would wait forever.
      receive(milliseconds: count > 0 ? 0 : 5)
    }
  }

  /// Enters a line at the prompt of etch or a system shell, and returns the output once the line has finished.
  @discardableResult
  public func run(_ line: String) throws -> String {
    // No message contains this mark, and the quotes keep it out of the echo of the typed keys.
    let id = UUID().uuidString.prefix(8)
    type("\(line)\recho 'END-''\(id)'\r")
    return try wait(for: "END-\(id)")
  }

  /// Presses Tab until the cursor's row contains a text. As for a user, an answer that comes late needs another Tab.
  public func pressTab(until text: String) throws {
    func isShown(_ screen: Screen) -> Bool { screen.lines[screen.cursorRow].contains(text) }
    type("\t")
    if (try? waitForScreen(seconds: 5, where: isShown)) == nil { type("\t") }
    try waitForScreen(where: isShown)
  }

  /// Waits until the program has written `text`, and returns the output since the last wait up to there.
  @discardableResult
  public func wait(for text: String, seconds: Double = defaultSeconds) throws -> String {
    let sought = Array(text.utf8)
    let deadline = ContinuousClock.now + .seconds(seconds)
    repeat {
      let found: String? = state.withLock { state in
        let fresh = Array(state.received[state.position...])
        guard let end = Data(fresh).range(of: Data(sought))?.upperBound else { return nil }
        state.position += end
        return String(decoding: fresh[..<end], as: UTF8.self)
      }
      if let found { return found }
      receive(milliseconds: 20)
    } while ContinuousClock.now < deadline
    let rest = state.withLock { String(decoding: $0.received[$0.position...], as: UTF8.self) }
    throw Failure(description: "waited for \(text.debugDescription), got \(rest.debugDescription)")
  }

  /// Waits until the screen satisfies a condition. After the time limit, throws an error with the screen's contents.
  public func waitForScreen(seconds: Double = defaultSeconds, where isWanted: (Screen) -> Bool) throws {
    let deadline = ContinuousClock.now + .seconds(seconds)
    repeat {
      receive(milliseconds: 0)
      if isWanted(state.withLock { $0.screen }) { return }
      receive(milliseconds: 20)
    } while ContinuousClock.now < deadline
    let screen = screen
    throw Failure(
      description: "the screen shows\n\(screen.text)\ncursor \(screen.cursorRow),\(screen.cursorColumn)")
  }

  /// The screen after all output so far.
  public var screen: Screen {
    receive(milliseconds: 0)
    return state.withLock { $0.screen }
  }

  /// Waits for the program to exit and returns the status from `waitpid`.
  public func waitForExit(seconds: Double = defaultSeconds) throws -> Int32 {
    let deadline = ContinuousClock.now + .seconds(seconds)
    while ContinuousClock.now < deadline {
      receive(milliseconds: 5)
      if let status = state.withLock({ $0.status }) { return status }
      var status: Int32 = 0
      if waitpid(processID, &status, WNOHANG) == processID {
        receive(milliseconds: 0)
        state.withLock { $0.status = status }
        return status
      }
    }
    throw Failure(description: "the program didn't end; the screen shows\n\(screen.text)")
  }

  /// All output so far.
  public var output: String {
    receive(milliseconds: 0)
    return state.withLock { String(decoding: $0.received, as: UTF8.self) }
  }

  public func resize(columns: Int, rows: Int) {
    var size = winsize(ws_row: UInt16(rows), ws_col: UInt16(columns), ws_xpixel: 0, ws_ypixel: 0)
    _ = ioctl(master, UInt(TIOCSWINSZ), &size)
  }

  /// The terminal's current modes.
  public var modes: termios {
    var modes = termios()
    tcgetattr(master, &modes)
    return modes
  }

  /// Whether the terminal is in its normal mode: line input, echo, and keys that send signals.
  public var isCooked: Bool {
    let wanted = tcflag_t(ICANON | ECHO | ISIG)
    return modes.c_lflag & wanted == wanted
  }

  private func receive(milliseconds: Int32) {
    var waiting = pollfd(fd: master, events: Int16(POLLIN), revents: 0)
    // A program may never stop writing.
    let deadline = ContinuousClock.now + testTimeout
    while ContinuousClock.now < deadline, poll(&waiting, 1, milliseconds) > 0, waiting.revents & Int16(POLLIN) != 0 {
      var buffer = [UInt8](repeating: 0, count: 65536)
      let count = read(master, &buffer, buffer.count)
      guard count > 0 else { return }
      state.withLock {
        $0.received += buffer[..<count]
        $0.screen.write(buffer[..<count])
      }
      if milliseconds > 0 { return }
    }
  }
}
