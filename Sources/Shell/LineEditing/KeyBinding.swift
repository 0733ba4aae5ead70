import CEditline

/// The characters that libedit receives for keys such as Up. libedit looks up commands by characters below 256, so
/// these are the C1 control codes, which can't be typed. They are bound in the normal and in vi's command key map.
///
/// The keys' escape sequences aren't bound, because ESC would then be a prefix, and vi's command mode would wait for
/// the next key.
enum KeyBinding: UInt8, CaseIterable {
  case previousHistory = 0x80, nextHistory, previousLine, nextLine
  case left, right, home, end, delete, deleteWord, wordLeft, wordRight
  case searchPrevious, searchNext
  case acceptSuggestion, insertPaste, suspend
  /// Not a key: `etch-last-character` sends this to run libedit's `ed-move-to-end`.
  case lastCharacter
  /// Not a key: `etch-vi-redo` sends this to run libedit's `vi-redo`.
  case repeatChange

  /// The default binding of a key; nil for characters, pasted text and Shift-Tab.
  init?(_ key: Key) {
    switch key {
    case .scalar, .paste, .backTab: return nil
    case .up: self = .previousHistory
    case .down: self = .nextHistory
    case .left: self = .left
    case .right: self = .right
    case .home: self = .home
    case .end: self = .end
    case .delete: self = .delete
    case .deleteWord: self = .deleteWord
    case .pageUp: self = .searchPrevious
    case .pageDown: self = .searchNext
    case .wordLeft: self = .wordLeft
    case .wordRight: self = .wordRight
    }
  }

  /// The command in the normal key map.
  var command: String {
    switch self {
    case .right: "etch-next-char"
    case .wordRight: "etch-next-word"
    case .home: "etch-line-start"
    case .end: "etch-line-end"
    default: commandInCommandMode
    }
  }

  /// The command in vi's command mode. libedit's own movements suit this mode, because they never move the cursor past
  /// the last character. That limit is wrong for insert mode, so ``command`` replaces some of them.
  var commandInCommandMode: String {
    switch self {
    case .previousHistory: "etch-prev-history"
    case .nextHistory: "etch-next-history"
    case .previousLine: "ed-prev-line"
    case .nextLine: "ed-next-line"
    case .left: "ed-prev-char"
    case .right: "ed-next-char"
    case .home: "ed-move-to-beg"
    case .end: "etch-last-character"
    case .lastCharacter: "ed-move-to-end"
    case .repeatChange: "vi-redo"
    case .delete: "ed-delete-next-char"
    case .deleteWord: "em-delete-next-word"
    case .wordLeft: "ed-prev-word"
    case .wordRight: "em-next-word"
    case .searchPrevious: "ed-search-prev-history"
    case .searchNext: "ed-search-next-history"
    case .acceptSuggestion: "etch-accept-suggestion"
    case .insertPaste: "etch-insert-paste"
    case .suspend: "etch-suspend"
    }
  }

  /// Our default bindings, which ~/.editrc can change. They replace libedit's commands that write to the screen,
  /// corrupt memory, or differ from today's conventions.
  static let defaults: [(key: String, command: String, modes: Modes)] = [
    ("\n", "etch-return", .all),
    ("\r", "etch-return", .all),
    ("\t", "etch-complete", .typing),
    ("\u{1}", "etch-line-start", .typing),  // Ctrl-A
    ("\u{5}", "etch-line-end", .typing),  // Ctrl-E
    ("\u{c}", "etch-clear-screen", .all),  // Ctrl-L
    ("\u{e}", "etch-next-history", .all),  // Ctrl-N
    ("\u{10}", "etch-prev-history", .all),  // Ctrl-P
    ("\u{12}", "etch-search-prev", .all),  // Ctrl-R
    ("\u{13}", "etch-search-next", .all),  // Ctrl-S
    ("\u{15}", "vi-kill-line-prev", .typing),  // Ctrl-U
    ("\u{17}", "ed-delete-prev-word", .typing),  // Ctrl-W
    ("\u{18}\u{5}", "etch-edit-line", .typing),  // Ctrl-X Ctrl-E
    ("\u{18}\u{15}", "etch-undo", .typing),  // Ctrl-X Ctrl-U
    ("\u{1f}", "etch-undo", .typing),  // Ctrl-_
    ("\u{1b}.", "etch-last-word", .emacs),  // Alt-.
    ("\u{1b}f", "etch-next-word", .emacs),  // Alt-F
    ("$", "etch-last-character", .command),
    ("\u{5}", "etch-last-character", .command),  // Ctrl-E
    ("j", "etch-next-history", .command),
    ("k", "etch-prev-history", .command),
    ("/", "etch-vi-search-prev", .command),
    ("?", "etch-vi-search-next", .command),
    ("n", "etch-vi-repeat-search-next", .command),
    ("N", "etch-vi-repeat-search-prev", .command),
    (".", "etch-vi-redo", .command),
    ("v", "etch-edit-line", .command),
    // These open libedit's own command line, which crashes on an open quote.
    ("\u{1b}x", "ed-unassigned", .emacs),
    ("\u{1b}X", "ed-unassigned", .emacs),
    (":", "ed-unassigned", .command),
  ]

  /// The modes in which a key is bound: `typing` is emacs and vi's insert mode, and `command` is vi's command mode.
  /// `emacs` is for sequences that begin with ESC, which in vi would leave insert mode.
  enum Modes { case typing, command, all, emacs }

  /// Binds all keys again, after libedit has reset them.
  static func bindAll(_ line: OpaquePointer) {
    let usesVi = editline_uses_vi(line) != 0
    for (key, command, modes) in defaults {
      if modes == .typing || modes == .all || (modes == .emacs && !usesVi) {
        editline_bind(line, wide(key), wide(command))
      }
      if modes == .command || modes == .all { editline_bind_alternative(line, wide(key), wide(command)) }
    }
    for binding in allCases {
      let key: [wchar_t] = [wchar_t(binding.rawValue), 0]
      editline_bind(line, key, wide(binding.command))
      editline_bind_alternative(line, key, wide(binding.commandInCommandMode))
    }
  }
}

/// Converts a text to libedit's format: code points with a terminating zero.
func wide(_ text: String) -> [wchar_t] { wide(text.unicodeScalars) }

func wide(_ text: some Sequence<Unicode.Scalar>) -> [wchar_t] { text.map { wchar_t($0.value) } + [0] }

extension Unicode.Scalar {
  /// Converts one of libedit's characters. `wchar_t` is signed on most systems, but unsigned on arm64 Linux.
  init?(wide character: wchar_t) { self.init(UInt32(truncatingIfNeeded: character)) }
}
