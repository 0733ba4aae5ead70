import Foundation
import TestSupport
import Testing

@testable import LineEditing

/// Types random keys at a program's prompt, with output, pastes and resizing. The program must still respond at the
/// end.
@Suite(.timeLimit(.minutes(5)))
struct EditorSoakTests {
  private static let keys: [String] = {
    var keys = ["a", "b", " ", "/", "日", "é", "e\u{301}", "😀", "\t", "\u{7f}", "\u{8}", "\\"]
    // Without those that end or stop the program.
    for code in UInt8(0x01)...0x1f where ![0x03, 0x04, 0x1a, 0x1b, 0x1c].contains(code) {
      keys.append(String(Unicode.Scalar(code)))
    }
    keys += ["A", "B", "C", "D", "H", "F", "3~", "5~", "6~", "1;5C", "1;5D", "3;5~", "Z", "?1;2c"].map {
      "\u{1b}[" + $0
    }
    keys += ["b", "f", "d", "\u{7f}", "u", "l", "c", "p", "n", "9", "2", "w", "<", ">"].map { "\u{1b}" + $0 }
    keys += [
      "\u{3}", "tick 20\r", "g\t", "get item\t", "put ", "ab cd\u{17}\u{19}\u{19}", "item\t\t\t", "\u{12}a",
      "\u{16}\u{1}", "\u{1b}", "\u{1b}.", "\u{18}\u{15}", "\u{18}\u{5}", "'",
    ]
    return keys
  }()

  /// The commands that `keys` lacks, and ESC often enough to reach them.
  private static let commandKeys: [String] =
    "$%+,-.0;?ABCDEFGIJKNPRSTUWXY^_cdefhijklnprstuwxy|~()\0".map(String.init)
    + ["\u{18}\u{18}", "\u{1b}\u{1f}", "/\r"] + Array(repeating: "\u{1b}", count: 12)

  /// Opens the completion menu often enough that most other keys reach it.
  private static let menuKeys: [String] =
    [" pod/\t", " pod/w\t", " 日\t", " /\t", " some\t", "\u{15}g\t", " pod/\t\t\r"]
    + ["\t", "\t", "\t", "\u{1b}", "\u{7}", "\u{7f}", "\u{1f}", "\u{12}", "\u{16}", "b", "e", "語", ".", "u", "A"]
    + ["A", "B", "B", "C", "D", "Z", "5~", "6~"].map { "\u{1b}[" + $0 }

  private static let keyCount = TestTier.current == .everyday ? 3000 : 30_000
  private static let seeds: [UInt64] = {
    let first = TestSeed.make("EditorSoakTests")
    return (0..<TestTier.count(everyday: 1)).map { first &+ UInt64($0) }
  }()

  @Test("Random keys never break the editor", arguments: ["emacs", "vi"], seeds)
  func randomKeys(mode: String, seed: UInt64) throws {
    try soak(with: Self.keys, mode: mode, seed: seed)
  }

  @Test("Random editing commands never break the editor", arguments: ["emacs", "vi"], seeds)
  func randomCommands(mode: String, seed: UInt64) throws {
    try soak(with: Self.keys + Self.commandKeys, mode: mode, seed: seed)
  }

  @Test("Random keys never break the completion menu", arguments: TestTier.sample(["emacs", "vi"], every: 2), seeds)
  func randomMenuKeys(mode: String, seed: UInt64) throws {
    try soak(with: Self.menuKeys, mode: mode, seed: seed, drawsMenu: true)
  }

  /// - Parameter drawsMenu: waits for a menu after some bursts. The editor draws nothing while keys are waiting, so only
  ///   then do resizes and previews meet a menu on the screen.
  private func soak(with keys: [String], mode: String, seed: UInt64, drawsMenu: Bool = false) throws {
    var random = SeededGenerator(seed: seed)
    let folder = TemporaryFolder()
    let editrc = try folder.write(mode == "vi" ? "bind -v\n" : "", to: "editrc")
    let terminal = try demo(
      columns: 30, rows: 8, history: folder.file("history"), environment: ["DEMO_RIGHT": "right", "EDITRC": editrc])
    var pressed = 0
    var columns = 30
    while pressed < Self.keyCount {
      var burst = ""
      for _ in 0..<Int.random(in: 1...60, using: &random) { burst += keys.randomElement(using: &random)! }
      if Int.random(in: 0..<20, using: &random) == 0 {
        let lines = (0..<Int.random(in: 1...60, using: &random)).map { "pasted 日本 \($0)" }
        burst += "\u{1b}[200~" + lines.joined(separator: "\n") + "\u{1b}[201~"
      }
      terminal.type(burst)
      pressed += burst.unicodeScalars.count
      let opensMenu = drawsMenu && Int.random(in: 0..<4, using: &random) == 0
      if opensMenu { try openMenu(terminal, for: ["pod/", "item-1"].randomElement(using: &random)!) }
      if opensMenu || Int.random(in: 0..<10, using: &random) == 0 {
        columns = Int.random(in: 1...60, using: &random)
        terminal.resize(columns: columns, rows: Int.random(in: 1...12, using: &random))
      }
      if Int.random(in: 0..<50, using: &random) == 0 { try settle(terminal) }
    }
    try settle(terminal)
    try quit(terminal)
  }

  private func openMenu(_ terminal: PseudoTerminal, for word: String) throws {
    try settle(terminal)
    try terminal.wait(for: "demo> ")
    terminal.type("get \(word)\t\t")
    try terminal.wait(for: "\u{1b}[0;7m")
  }

  /// Presses Ctrl-C until the prompt responds. Keys that were typed ahead may take any time, as long as there is output.
  private func settle(_ terminal: PseudoTerminal) throws {
    terminal.resize(columns: 60, rows: 8)
    // Ctrl-C cancels a line being edited, also during a search. Between lines it does nothing, and after ^V it is
    // inserted. The word is different each time, because an older one may reappear from the history.
    let controlC = "\u{3}"
    var secondsWithoutOutput = 0.0
    var secondsToWait = 1.0
    while secondsWithoutOutput < 30, !Task.isCancelled {
      let word = "settled-\(UInt32.random(in: 0...UInt32.max))"
      let outputSizeBefore = terminal.output.utf8.count
      terminal.type(controlC + word + "\r")
      let answer = try? terminal.wait(for: "read \"\(word)\"", seconds: secondsToWait)
      if answer != nil { return }
      let exitStatus = try? terminal.waitForExit(seconds: 0.1)
      if exitStatus != nil { break }

      if terminal.output.utf8.count == outputSizeBefore {
        secondsWithoutOutput += secondsToWait
      } else {
        secondsWithoutOutput = 0
      }
      secondsToWait += 1
    }
    throw Program.Failure("no answer; the screen shows\n\(terminal.screen.text)")
  }
}
