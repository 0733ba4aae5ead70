import Platform
import Foundation
import TestSupport
import Testing

@testable import LineEditing

/// Runs a program at a pseudo-terminal, types keys, and checks the screen.
@Suite(.timeLimit(.minutes(5)))
struct EditorTests {
  /// Waits until the row with the prompt has this text, with the cursor after `before` characters.
  private func expect(
    _ terminal: PseudoTerminal, shows line: String, cursor: Int? = nil
  ) throws {
    try terminal.waitForScreen { screen in
      screen.lines[screen.cursorRow] == line && (cursor == nil || screen.cursorColumn == cursor)
    }
  }

  // MARK: - Lines

  @Test("Lines in any alphabet can be typed")
  func lines() throws {
    let terminal = try demo()
    try enter(terminal, "put größe 日本語", reads: "put größe 日本語")
    try enter(terminal, "日本x\u{7f}\u{7f}\u{1b}[D語", reads: "語日")
  }

  @Test("Editing keys have their usual effect")
  func keys() throws {
    let terminal = try demo()
    for (typed, read) in [
      ("bc\u{1}a\u{5}d", "abcd"), ("ac\u{1b}[Db", "abc"), ("bc\u{1b}[Ha\u{1b}[Fd", "abcd"),
      ("abcd\u{1b}[H\u{1b}[3~", "bcd"), ("one two\u{17}2", "one 2"), ("one two\u{15}2", "2"),
      ("one two\u{1b}[1;5D1", "one 1two"), ("one two\u{1b}bx", "one xtwo"), ("ab\u{14}", "ba"),
      ("one two\u{1}\u{b}\u{19}\u{19}", "one twoone two"), ("a\u{16}\u{1}b", "a\\u{01}b"),
      ("\u{1b}xa'", #"a\'"#), ("\u{1b}Xa'", #"a\'"#),
    ] {
      try enter(terminal, typed, reads: read)
    }
  }

  @Test("Ctrl-C cancels the line, and Ctrl-D on an empty line ends the input")
  func cancelAndEnd() throws {
    let terminal = try demo()
    terminal.type("put a\u{3}")
    try terminal.wait(for: "interrupted")
    #expect(terminal.screen.lines[0] == "demo> put a^C")
    try terminal.wait(for: "demo> ")
    terminal.type("\u{4}")
    try terminal.wait(for: "end of file")
    #expect(try terminal.waitForExit() == 0)
  }

  @Test("An incomplete line continues after its own prompt")
  func continuation() throws {
    let terminal = try demo()
    terminal.type("put a \\\r")
    try expect(terminal, shows: "...>", cursor: 5)
    try enter(terminal, "1", reads: "put a \\\\\\n1")
    terminal.type("\u{1b}[A")
    try terminal.waitForScreen { $0.lines.suffix(7).contains("demo> put a \\") && $0.lines[$0.cursorRow] == "...> 1" }
    terminal.type("\u{1b}[A\u{5}x\u{1}")
    try terminal.waitForScreen {
      $0.lines[$0.cursorRow] == "demo> put a \\x" && $0.cursorColumn == 6 && $0.lines[$0.cursorRow + 1] == "...> 1"
    }
    terminal.type("\u{1b}[B\u{5}")
    try enter(terminal, "2", reads: "put a \\\\x\\n12")
  }

  @Test("Pasted lines aren't entered immediately, and their control characters have no effect")
  func paste() throws {
    let terminal = try demo()
    terminal.type("put k \u{1b}[200~one\r\ntwo\tx\r\n\u{3}\u{1b}three\n\u{1b}[201~")
    try expect(terminal, shows: "...> three", cursor: 10)
    #expect(terminal.screen.lines[0] == "demo> put k one")
    try enter(terminal, "!", reads: "put k one\\ntwo\\tx\\nthree!")
  }

  @Test("A line higher than the screen can be edited and entered")
  func tallLine() throws {
    let terminal = try demo(columns: 20, rows: 6)
    let pasted = (1...200).map { "line \($0)" }.joined(separator: "\n")
    terminal.type("\u{1b}[200~\(pasted)\u{1b}[201~")
    try expect(terminal, shows: "...> line 200", cursor: 13)
    terminal.type(String(repeating: "\u{1b}[A", count: 150))
    try expect(terminal, shows: "...> line 50")
    terminal.type(String(repeating: "\u{1b}[A", count: 49) + "\u{1}")
    try expect(terminal, shows: "demo> line 1", cursor: 6)
    #expect(terminal.screen.lines == ["demo> line 1"] + (2...6).map { "...> line \($0)" })
    terminal.type("first \r")
    try terminal.wait(for: "read \"first line 1\\nline 2\\n")
    try terminal.wait(for: "\\nline 200\"")
  }

  @Test("A long line is still whole after looking at the history")
  func longLineAndHistory() throws {
    let terminal = try demo(columns: 80, rows: 30)
    let older = String(repeating: "o", count: 1600)
    let pasted = String((0..<1500).map { Character(UnicodeScalar(UInt8(ascii: "a") + UInt8($0 % 26))) })
    try enter(terminal, "\u{1b}[200~\(older)\u{1b}[201~", reads: older)
    terminal.type("\u{1b}[200~\(pasted)\u{1b}[201~")
    try enter(terminal, "\u{1b}[A\u{1b}[B!", reads: pasted + "!")
  }

  // MARK: - Printing above the line

  @Test("Text printed while editing appears above the line, which stays intact")
  func printing() throws {
    let terminal = try demo(columns: 40, rows: 12)
    terminal.type("tick 300\r")
    try terminal.wait(for: "demo> ")
    let typed = "put some long 日本語 line that wraps 日本語日本語日本語日本語 twice or so, and ends"
    for character in typed { terminal.type(String(character)) }
    try terminal.wait(for: "tick 300")
    let rows = [
      "demo> put some long 日本語 line that wra", "ps 日本語日本語日本語日本語 twice or so,", "and ends",
    ]
    try terminal.waitForScreen { screen in
      let first = screen.cursorRow - 2
      return first > 0
        && Array(screen.lines[first...].prefix(3)).map { $0.trimmingCharacters(in: .whitespaces) } == rows
    }
    let screen = terminal.screen
    #expect(screen.lines[screen.cursorRow - 3] == "tick 300")
    let all = screen.scrolledOff + screen.lines
    #expect(all.dropFirst().prefix(300).elementsEqual((1...300).map { "tick \($0)" }))
    #expect(all.filter { $0.hasPrefix("demo> put") }.count == 1)
    try enter(terminal, "", reads: "\(typed)")
  }

  @Test("A changed prompt is redrawn while editing, and the line stays intact")
  func changingPrompt() throws {
    let terminal = try demo()
    terminal.type("turn\rhalf a li")
    try expect(terminal, shows: "turned> half a li", cursor: 17)
    terminal.type("ne\r")
    try terminal.wait(for: "read \"half a line\"")
  }

  @Test("Messages that arrive together with a request for a line don't wait for the line")
  func arrivingTogether() async throws {
    var master: Int32 = 0
    var slave: Int32 = 0
    try #require(openpty(&master, &slave, nil, nil, nil) == 0)
    defer {
      close(master)
      close(slave)
    }
    let mailbox = try Mailbox()
    let input = await withCheckedContinuation { continuation in
      mailbox.post(.read(.init(id: 1, prompt: { Prompt("> ") }) { continuation.resume(returning: $0) }))
      mailbox.post(.print("an event\n"))
      mailbox.post(.cancel(1))
      do {
        let loop = try EditLoop(
          configuration: .init(programName: "test"), input: slave, output: slave, mailbox: mailbox)
        startThread { loop.run() }
      } catch { fatalError("\(error)") }
    }
    #expect(input == .interrupted)
    await withCheckedContinuation { continuation in mailbox.post(.close { continuation.resume() }) }
    // A read may return only a part of what was written.
    _ = fcntl(master, F_SETFL, O_NONBLOCK)
    var output: [UInt8] = []
    try await eventually {
      var bytes = [UInt8](repeating: 0, count: 4096)
      let count = read(master, &bytes, bytes.count)
      output += bytes[..<max(count, 0)]
      return String(decoding: output, as: UTF8.self).contains("an event")
    }
  }

  @Test("Text also appears above a search and above a list of candidates")
  func printingAboveSearch() throws {
    let terminal = try demo()
    try enter(terminal, "put a 1", reads: "put a 1")
    terminal.type("tick 200\r")
    try terminal.wait(for: "demo> ")
    terminal.type("\u{12}put")
    try terminal.wait(for: "tick 200")
    try terminal.waitForScreen {
      $0.cursorRow > 1 && $0.lines[$0.cursorRow - 1] == "tick 200" && $0.lines[$0.cursorRow] == "demo> put a 1"
        && $0.lines[$0.cursorRow + 1] == "search: put"
    }
    try enter(terminal, "", reads: "put a 1")
  }

  // MARK: - Completion, hints, history

  @Test("A single candidate is inserted with a space, but a directory without one")
  func onlyCandidate() throws {
    let terminal = try demo()
    try enter(terminal, "pu\t/b\t\u{7f}x", reads: "put /bootx")
  }

  @Test("Several candidates are completed up to their common prefix, then listed with descriptions")
  func candidates() throws {
    let terminal = try demo()
    terminal.type("g\t")
    try terminal.waitForScreen { $0.lines[1...2] == ["get   read keys", "grep  search values"] }
    #expect(terminal.screen.cursorRow == 0)
    #expect(terminal.screen.cursorColumn == 7)
    terminal.type("e")
    try terminal.waitForScreen { $0.text == "demo> ge\nget  read keys" }
    terminal.type("\tgr\t")
    try terminal.waitForScreen { $0.lines[0...1] == ["demo> get gr", "größe     grünkohl"] }
    try enter(terminal, "ü\t", reads: "get grünkohl ")
  }

  @Test("Candidates that don't fit can be scrolled to")
  func scrolling() throws {
    let terminal = try demo(columns: 40, rows: 6)
    terminal.type("get item\t")
    try terminal.waitForScreen { $0.lines[5] == "rows 1-4 of 125" && $0.lines[1].hasPrefix("item-0  ") }
    terminal.type("\t\u{1b}[6~")
    try terminal.waitForScreen { $0.lines[5] == "rows 2-5 of 125" && $0.lines[1].hasPrefix("item-1  ") }
    terminal.type("\u{3}")
    try terminal.wait(for: "interrupted")
    try terminal.wait(for: "demo> ")
    #expect(terminal.screen.text == "demo> get item-4^C\ninterrupted\ndemo>")
  }

  @Test("A long search says so, and its result is used without another key", arguments: ["late", "late-on"])
  func lateCompletion(typed: String) throws {
    let folder = TemporaryFolder()
    let terminal = try demo(environment: ["DEMO_LATE": folder.file("end")])
    terminal.type("get \(typed)\t")
    try terminal.waitForScreen { $0.text == "demo> get \(typed)\nlate-one\nsearching…" }
    try folder.write("", to: "end")
    try terminal.waitForScreen { $0.text == "demo> get late-on\nlate-one   late-only" }
    try enter(terminal, "e", reads: "get late-one")
  }

  @Test("The end of the word ends a long search, whose result then leaves the line alone")
  func abandonedCompletion() throws {
    let folder = TemporaryFolder()
    let terminal = try demo(environment: ["DEMO_LATE": folder.file("end")])
    terminal.type("get late\t")
    try terminal.waitForScreen { $0.text.hasSuffix("searching…") }
    terminal.type("r ")
    try terminal.waitForScreen { $0.text == "demo> get later" }
    try folder.write("", to: "end")
    try enter(terminal, "slow\t", reads: "get later slowly ")
  }

  @Test("A search that has failed says why, until the line changes")
  func failedCompletion() throws {
    let terminal = try demo()
    terminal.type("get refused\t")
    try terminal.waitForScreen { $0.text == "demo> get refused\npermission denied" }
    terminal.type("!")
    try terminal.waitForScreen { $0.text == "demo> get refused!" }
  }

  @Test("Keys typed during a completion are kept, and Ctrl-C cancels it")
  func slowCompletion() throws {
    let terminal = try demo()
    try enter(terminal, "get slow\tand more", reads: "get slowly and more")
    terminal.type("get slow\t\u{3}")
    try terminal.wait(for: "interrupted")
    try terminal.wait(for: "demo> ")
    try enter(terminal, "get slow\ttick", reads: "get slowly tick")
  }

  @Test("A grey hint is shown after the cursor, and isn't part of the line")
  func hint() throws {
    let terminal = try demo()
    terminal.type("put ")
    try expect(terminal, shows: "demo> put KEY VALUE", cursor: 10)
    #expect(terminal.output.contains("\u{1b}[0;90mKEY VALUE\u{1b}[0m"))
    try enter(terminal, "", reads: "put ")
    #expect(terminal.screen.lines[0] == "demo> put")
    let plain = try demo(environment: ["NO_COLOR": "1"])
    plain.type("put ")
    try plain.wait(for: "\u{1b}[0;2mKEY VALUE\u{1b}[0m")
  }

  @Test("The right arrow and Ctrl-F accept a suggestion from the history", arguments: ["\u{1b}[C", "\u{6}"])
  func suggestion(key: String) throws {
    let terminal = try demo()
    try enter(terminal, "get /app/one", reads: "get /app/one")
    terminal.type("ge")
    try expect(terminal, shows: "demo> get /app/one", cursor: 8)
    try enter(terminal, key + "!", reads: "get /app/one!")
    try enter(terminal, "ge\u{1}" + key + "!", reads: "g!e")
    try enter(terminal, "ge", reads: "ge")
  }

  @Test("Nothing is suggested after recalling or deleting", arguments: ["\u{1b}[A", "set 30\u{7f}"])
  func noSuggestion(keys: String) throws {
    let terminal = try demo()
    for line in ["set 30", "set 3"] { try enter(terminal, line, reads: line) }
    terminal.type(keys)
    try expect(terminal, shows: "demo> set 3", cursor: 11)
    try enter(terminal, "\u{5}", reads: "set 3")
  }

  @Test("The history can be browsed with the arrows and searched with Ctrl-R")
  func history() throws {
    let terminal = try demo()
    for line in ["put a 1", "put b 2", "get c"] { try enter(terminal, line, reads: line) }
    try enter(terminal, "\u{1b}[A\u{1b}[A", reads: "put b 2")
    terminal.type("\u{12}put")
    try terminal.waitForScreen { $0.text.hasSuffix("\nsearch: put") }
    terminal.type("\u{12}")
    try terminal.waitForScreen { $0.text.hasSuffix("demo> put a 1\nsearch: put") }
    terminal.type("xyz")
    try terminal.waitForScreen { $0.text.hasSuffix("\nsearch: putxyz (nothing)") }
    terminal.type("\u{8}\u{8}\u{8}")
    try terminal.waitForScreen { $0.text.hasSuffix("\nsearch: put") }
    try enter(terminal, "\u{5} again", reads: "put a 1 again")
  }

  @Test("Lower-case text also finds capitals in the history, but capitals don't find lower case")
  func searchIgnoringCase() throws {
    let terminal = try demo()
    for line in ["get UserService", "get userdata"] { try enter(terminal, line, reads: line) }
    try enter(terminal, "\u{12}users", reads: "get UserService")
    try enter(terminal, "userd\u{1b}[A", reads: "get userdata")
    try enter(terminal, "User\u{1b}[A", reads: "get UserService")
  }

  @Test("A search turns round with Ctrl-S, stays on its entry after ESC, and is given up with Ctrl-G")
  func searchKeys() throws {
    let terminal = try demo()
    for line in ["put 日 1", "put b 2", "get c"] { try enter(terminal, line, reads: line) }
    try enter(terminal, "typed\u{12}put\u{7}!", reads: "typed!")
    try enter(terminal, "\u{12}put\u{12}\u{13}", reads: "put b 2")
    try enter(terminal, "\u{12} 1\u{1b}x", reads: "put 日x 1")
  }

  @Test(
    "A long entry doesn't hold up a search, also if ~/.editrc names libedit's command",
    arguments: ["", "bind ^R em-inc-search-prev\n"])
  func searchInLongEntry(editrc: String) throws {
    let folder = TemporaryFolder()
    let entries = "\(HistoryText.header)\nput-short\nput-\(String(repeating: "x", count: 100_000))\n"
    let terminal = try demo(
      history: try folder.write(entries, to: "history"), environment: ["EDITRC": try folder.write(editrc, to: "editrc")]
    )
    try enter(terminal, "\u{12}put\u{12}", reads: "put-short")
  }

  @Test("Up and Down find the entries that contain what is before the cursor")
  func historyBySubstring() throws {
    let terminal = try demo()
    for line in ["put a 1", "get a", "put b 2", "put a 1", "help put"] { try enter(terminal, line, reads: line) }
    let (up, down) = ("\u{1b}[A", "\u{1b}[B")
    for (typed, shown) in [
      ("put" + up, "help put"), (up, "put a 1"), (up, "put b 2"), (up, "put a 1"), (up, "put a 1"),
      (down + down, "put a 1"),
      (down + down, "put"), ("\u{15}" + up, "help put"), (up, "put a 1"), ("\u{1}" + up, "put b 2"),
      (down + down + down, ""),
      ("none" + up, "none"), ("\u{15}put b\u{1b}[D\u{1b}[D" + up, "help put"), (down, "put b"),
    ] {
      terminal.type(typed)
      try terminal.waitForScreen { screen in
        // Without the grey suggestion after the cursor.
        let line = screen.lines[screen.cursorRow]
        return line == "demo> \(shown)" || shown.isEmpty && line == "demo>"
          || line.hasPrefix("demo> \(shown)") && screen.cursorColumn == 6 + shown.count
      }
    }
    #expect(terminal.screen.cursorColumn == 9)
    try enter(terminal, "\u{15}\u{12}get\u{1b}[A", reads: "put a 1")
    try enter(terminal, "\u{12}get\u{1b}[B", reads: "put b 2")
  }

  @Test("Up and Down go on from an entry that was edited, if no other contains it")
  func historyAfterEdit() throws {
    let terminal = try demo()
    for line in ["get 1", "get 2", "get 3"] { try enter(terminal, line, reads: line) }
    let (up, down) = ("\u{1b}[A", "\u{1b}[B")
    try enter(terminal, up + up + "\u{7f}x" + up, reads: "get 1")
    try enter(terminal, up + up + up + "\u{7f}x" + down, reads: "get 3")
    try enter(terminal, up + up + "\u{7f}x" + up + down + down + down + down, reads: "get x")
  }

  @Test("Alt-. inserts the last word of the line before, and pressed again, of older lines")
  func lastWord() throws {
    let terminal = try demo()
    for line in ["get /one", "put /two 2", "del /two 2", "get /three"] { try enter(terminal, line, reads: line) }
    try enter(terminal, "ls \u{1b}.", reads: "ls /three")
    try enter(terminal, "ls \u{1b}.\u{1b}.\u{1b}. x", reads: "ls /one x")
  }

  @Test("Ctrl-_ and Ctrl-X Ctrl-U undo changes, one after the other")
  func undo() throws {
    let terminal = try demo()
    try enter(terminal, "put one two\u{17}\u{17}\u{1f}\u{1f}!", reads: "put one two!")
    try enter(terminal, "put one two\u{18}\u{15}", reads: "put one ")
    try enter(terminal, "abc\u{1}\u{1b}[A\u{1b}[A\u{15}\u{1f}\u{1f}\u{1f}", reads: "abc")
  }

  @Test("Alt-F and Alt-Right take one word of a suggestion")
  func suggestedWord() throws {
    let terminal = try demo()
    try enter(terminal, "get /app/one two", reads: "get /app/one two")
    for word in ["\u{1b}f", "\u{1b}[1;3C"] {
      terminal.type("ge")
      try expect(terminal, shows: "demo> get /app/one two", cursor: 8)
      terminal.type(word)
      try expect(terminal, shows: "demo> get /app/one two", cursor: 9)
      terminal.type(word)
      try expect(terminal, shows: "demo> get /app/one two", cursor: 14)
      terminal.type("\u{3}")
      try terminal.wait(for: "interrupted")
    }
    try enter(terminal, "one two\u{1}\u{1b}fx", reads: "onex two")
  }

  @Test("Ctrl-X Ctrl-E hands over the line, which can be entered or edited afterwards")
  func otherEditor() throws {
    let terminal = try demo()
    terminal.type("put 1 \u{18}\u{5}")
    try terminal.wait(for: "read \"put 1 put 1 \"")
    terminal.type("keep\u{18}\u{5}")
    try expect(terminal, shows: "demo> keepkeep", cursor: 14)
    try enter(terminal, "!", reads: "keepkeep!")
  }

  @Test("Colours don't move wide characters, wrapped rows or the suggestion")
  func colours() throws {
    let terminal = try demo(columns: 20)
    try enter(terminal, "put '日本語日本語日本語' x", reads: "put \\'日本語日本語日本語\\' x")
    terminal.type("put '日本語日本語日")
    try terminal.waitForScreen { $0.lines.suffix(8).contains("demo> put '日本語日") && $0.cursorColumn == 6 }
    #expect(terminal.screen.lines[terminal.screen.cursorRow] == "本語日本語' x")
    #expect(terminal.output.contains("\u{1b}[0;32m'"))
    terminal.type("\u{1}\u{b}put")
    try expect(terminal, shows: "demo> put '日本語日…", cursor: 9)
  }

  @Test("Up recalls the lines of this session and of earlier ones, but not what another window adds meanwhile")
  func sharedHistory() throws {
    let folder = TemporaryFolder()
    let file = try folder.write("_HiStOrY_V2_\nold\n", to: "history")
    let (one, two) = (try demo(history: file), try demo(history: file))
    try enter(one, "first", reads: "first")
    try enter(two, "other", reads: "other")
    for line in ["second", "login root", " private"] { try enter(one, line, reads: line) }
    // A secret is not saved, but a typo in it can be corrected.
    for line in ["login root", "second", "first", "old"] {
      one.type("\u{1b}[A")
      try expect(one, shows: "demo> \(line)")
    }
    #expect(try folder.read("history") == "_HiStOrY_V2_\nold\nfirst\nother\nsecond\n")
    try enter(try demo(history: file), "\u{1b}[A\u{1b}[A", reads: "other")
  }

  @Test("A secret is neither shown nor saved")
  func secret() throws {
    let terminal = try demo()
    terminal.type("secret\r")
    try terminal.wait(for: "password: ")
    terminal.type("hünter3\u{7f}2\r")
    try terminal.wait(for: "secret has 7 characters")
    try terminal.wait(for: "demo> ")
    #expect(!terminal.output.contains("nter"))
    terminal.type("secret\r")
    try terminal.wait(for: "password: ")
    terminal.type("abc\u{3}")
    try terminal.wait(for: "secret was not given")
    try terminal.wait(for: "demo> ")
    terminal.type("\u{1b}[A")
    try expect(terminal, shows: "demo> secret")
  }

  // MARK: - The user's own keys

  @Test("~/.editrc can select vi and override our key bindings")
  func editrc() throws {
    let folder = TemporaryFolder()
    let vi = try folder.write("# settings\nbind -v\n", to: "vi")
    let terminal = try demo(environment: ["EDITRC": vi])
    terminal.type("bcd")
    try expect(terminal, shows: "demo> bcd")
    terminal.type("\u{1b}")
    try expect(terminal, shows: "demo> bcd", cursor: 8)
    terminal.type("0x")
    try expect(terminal, shows: "demo> cd", cursor: 6)
    try enter(terminal, "ia\u{1b}[C\u{1b}[Cb", reads: "acdb")
    try enter(terminal, "pu\t", reads: "put ")

    let own = try folder.write("other:bind ^R ed-newline\ndemo:bind ^R ed-move-to-beg\n", to: "own")
    let emacs = try demo(environment: ["EDITRC": own])
    try enter(emacs, "bc\u{12}a", reads: "abc")
  }

  @Test(
    "No line of ~/.editrc costs the arrows or an earlier binding",
    arguments: [
      "bind\t-v\nbind ^R ed-move-to-beg\n", "de.*:bind -v\nbind ^R ed-move-to-beg\n",
      "bind -v\r\nbind ^R ed-move-to-beg\r\n",
      "bind ^R ed-move-to-beg\nedit off\n", "bind ^R ed-move-to-beg\nmysql:bind -v\n",
    ])
  func editrcOfOthers(text: String) throws {
    let folder = TemporaryFolder()
    let terminal = try demo(environment: ["EDITRC": try folder.write(text, to: "editrc")])
    try enter(terminal, "bc", reads: "bc")
    try enter(terminal, "\u{1b}[A\u{12}a", reads: "abc")
  }

  @Test(
    "~/.editrc can bind keys such as Up, by their sequence or name",
    arguments: [#""^[[A""#, #""\e[A""#, #"^[OA"#, "-k up"])
  func boundArrows(key: String) throws {
    let folder = TemporaryFolder()
    let editrc = try folder.write("bind \(key) ed-search-prev-history\n", to: "editrc")
    let terminal = try demo(environment: ["EDITRC": editrc])
    try enter(terminal, "put a", reads: "put a")
    try enter(terminal, "get b", reads: "get b")
    try enter(terminal, "put\u{1b}[A", reads: "put a")
  }

  @Test("ESC is recognised as a key even during continuous output")
  func escapeAmongEvents() throws {
    let folder = TemporaryFolder()
    let vi = try folder.write("bind -v\n", to: "vi")
    let terminal = try demo(environment: ["EDITRC": vi])
    terminal.type("tick 1000000\r")
    try terminal.wait(for: "tick 20")
    terminal.type("abc\u{1b}")
    try terminal.waitForScreen { $0.lines[$0.cursorRow] == "demo> abc" && $0.cursorColumn == 8 }
  }

  // MARK: - The terminal

  @Test("The terminal's modes are restored between lines and at the end")
  func terminalModes() throws {
    let terminal = try demo()
    #expect(!terminal.isCooked)
    terminal.type("wait\r")
    try terminal.wait(for: "waiting")
    #expect(terminal.isCooked)
    terminal.type("\u{3}")
    try terminal.wait(for: "wait cancelled")
    try terminal.wait(for: "demo> ")
    terminal.type("quit\r")
    #expect(try terminal.waitForExit() == 0)
    #expect(terminal.isCooked)
    #expect(terminal.output.hasSuffix("\u{1b}[?2004l"))
  }

  @Test("Ctrl-S doesn't stop output between lines, and works again after the program has ended")
  func flowControl() throws {
    let terminal = try demo()
    terminal.type("wait\r")
    try terminal.wait(for: "waiting")
    #expect(terminal.modes.c_iflag & tcflag_t(IXON) == 0)
    terminal.type("\u{13}\u{3}")
    try terminal.wait(for: "wait cancelled")
    try terminal.wait(for: "demo> ")
    terminal.type("quit\r")
    #expect(try terminal.waitForExit() == 0)
    #expect(terminal.modes.c_iflag & tcflag_t(IXON) != 0)
  }

  @Test("Ctrl-C right after entering a line cancels the command, not the program")
  func earlyInterrupt() throws {
    let terminal = try demo()
    for _ in 0..<5 {
      terminal.type("wait\r")
      try terminal.wait(for: "waiting")
      terminal.type("\u{3}")
      try terminal.wait(for: "wait cancelled")
    }
  }

  @Test(
    "A signal while editing ends the program and restores the terminal",
    arguments: [SIGTERM, SIGHUP, SIGQUIT, SIGABRT, SIGSEGV, SIGILL, SIGTRAP])
  func signals(number: Int32) throws {
    let terminal = try demo(environment: ["SWIFT_BACKTRACE": "enable=no"])
    terminal.type("put a")
    try expect(terminal, shows: "demo> put a")
    kill(terminal.processID, number)
    #expect(try terminal.waitForExit() & 0x7f == number)
    #expect(terminal.isCooked)
    #expect(terminal.output.contains("\u{1b}[?2004l"))
  }

  @Test("exit() while editing restores the terminal")
  func exit() throws {
    let terminal = try demo()
    terminal.type("exit\r")
    #expect(try terminal.waitForExit() >> 8 == 3)
    #expect(terminal.isCooked)
  }

  @Test("Ctrl-Z returns to the shell, and fg restores the line")
  func suspend() throws {
    let shell = try PseudoTerminal.run(
      "/bin/bash", arguments: ["--norc", "--noediting", "-i"],
      environment: ["PS1": "shell> "], columns: 60, rows: 12)
    try shell.wait(for: "shell> ")
    shell.type(Demo.shellCommand() + "\r")
    try shell.wait(for: "demo> ")
    shell.type("put a")
    try expect(shell, shows: "demo> put a")
    shell.type("\u{1a}")
    try shell.wait(for: "Stopped")
    try shell.wait(for: "shell> ")
    #expect(shell.isCooked)
    shell.type("fg\r")
    try expect(shell, shows: "demo> put a", cursor: 11)
    try enter(shell, " 1", reads: "put a 1")
    shell.type("quit\r")
    try shell.wait(for: "shell> ")
  }

  @Test("Ctrl-L clears the screen and keeps the line")
  func clearScreen() throws {
    let terminal = try demo()
    try enter(terminal, "a", reads: "a")
    terminal.type("put b\u{c}")
    try terminal.waitForScreen { $0.text == "demo> put b" && $0.cursorColumn == 11 }
  }

  @Test("Editing isn't possible at a terminal that can't move its cursor")
  func unfit() throws {
    #expect(!LineEditor.isPossible(input: -1, output: -1))
    let (read, write) = (Pipe().fileHandleForReading, Pipe().fileHandleForWriting)
    #expect(throws: LineEditor.Failure(message: "lines can only be edited at a terminal")) {
      _ = try LineEditor(.init(programName: "test"), input: read.fileDescriptor, output: write.fileDescriptor)
    }
  }
}
