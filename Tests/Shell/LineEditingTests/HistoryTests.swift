import CEditline
import Foundation
import TestSupport
import Testing

@testable import LineEditing

struct HistoryTests {
  init() { CharacterSet.prepare() }

  private let entries = [
    "put /a 1", "put /b 'two\nlines'", "tab\there", "back\\slash \\040", "größe 日本語 😀", "\u{1}\u{1b}[A\u{7f}", " led",
  ]

  @Test("Any entry is written as one line, and read unchanged")
  func roundTrip() {
    for entry in entries {
      let line = HistoryText.encode(entry)
      #expect(!line.contains("\n"))
      #expect(HistoryText.decode(line.utf8) == entry)
    }
    #expect(HistoryText.encode("put /a\n") == "put\\040/a\\012")
  }

  @Test("libedit can read our file")
  func libeditReads() throws {
    let folder = TemporaryFolder()
    var file = HistoryFile(path: folder.file("history"), limit: 100)
    for entry in entries { try file.append(entry) }
    let history = history_winit()
    defer { history_wend(history) }
    editline_history_set_size(history, 100)
    #expect(editline_history_load(history, folder.file("history")) > 0)
    let loaded = (0..<entries.count).compactMap { editline_history_entry(history, Int32($0)).map(text) }
    #expect(loaded.reversed() == entries)
  }

  @Test("We can read libedit's file")
  func libeditWrites() throws {
    let folder = TemporaryFolder()
    let history = history_winit()
    defer { history_wend(history) }
    editline_history_set_size(history, 100)
    for entry in entries { editline_history_enter(history, wide(entry)) }
    #expect(editline_history_save(history, folder.file("history")) > 0)
    var file = HistoryFile(path: folder.file("history"), limit: 100)
    #expect(try file.read() == entries)
  }

  private func text(_ wide: UnsafePointer<wchar_t>) -> String {
    var text = String.UnicodeScalarView()
    var next = wide
    while next.pointee != 0 {
      text.append(Unicode.Scalar(wide: next.pointee)!)
      next += 1
    }
    return String(text)
  }

  @Test("The entries of two sessions are saved in order")
  func twoSessions() throws {
    let folder = TemporaryFolder()
    var one = HistoryFile(path: folder.file("history"), limit: 100)
    var two = HistoryFile(path: folder.file("history"), limit: 100)
    try one.append("first")
    try two.append("second")
    try one.append("third")
    #expect(try folder.read("history") == "_HiStOrY_V2_\nfirst\nsecond\nthird\n")
  }

  @Test("Only the owner can read the file, even if its permissions were wider before")
  func mode() throws {
    let folder = TemporaryFolder()
    let path = folder.file("history")
    var file = HistoryFile(path: path, limit: 100)
    try file.append("a")
    #expect(try permissions(path) == 0o600)
    chmod(path, 0o644)
    try file.append("b")
    #expect(try permissions(path) == 0o600)
  }

  private func permissions(_ path: String) throws -> Int {
    try #require(FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int)
  }

  @Test("A file far over its limit is trimmed to the newest entries, and other sessions go on with the new file")
  func trimming() throws {
    let folder = TemporaryFolder()
    let path = folder.file("history")
    var one = HistoryFile(path: path, limit: 10)
    var two = HistoryFile(path: path, limit: 10)
    try two.append("old")
    #expect(try one.read() == ["old"])
    for number in 0..<26 { try one.append("entry \(number)") }
    let kept = (16..<26).map { "entry \($0)" }
    #expect(try HistoryTests.entries(of: path) == kept)
    #expect(try permissions(path) == 0o600)
    try two.append("new")
    #expect(try one.read() == kept + ["new"])
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["history"])
  }

  @Test("Trimming replaces the target of a link, not the link")
  func link() throws {
    let folder = TemporaryFolder()
    let path = folder.file("link")
    try folder.write("", to: "real")
    #expect(symlink(folder.file("real"), path) == 0)
    var file = HistoryFile(path: path, limit: 1)
    for number in 0..<20 { try file.append("\(number)") }
    #expect(try FileManager.default.destinationOfSymbolicLink(atPath: path) == folder.file("real"))
    #expect(try HistoryTests.entries(of: folder.file("real")).last == "19")
  }

  @Test("Many concurrent sessions lose no entries")
  func concurrentSessions() async throws {
    let folder = TemporaryFolder()
    let path = folder.file("history")
    try await withThrowingTaskGroup { group in
      for session in 0..<8 {
        group.addTask {
          var file = HistoryFile(path: path, limit: 1000)
          for number in 0..<50 { try file.append("session \(session) entry \(number)") }
        }
      }
      try await group.waitForAll()
    }
    let entries = try HistoryTests.entries(of: path)
    #expect(entries.count == 400)
    #expect(Set(entries).count == 400)
  }

  @Test("An incomplete line after a full disk doesn't damage others")
  func tornLine() throws {
    let folder = TemporaryFolder()
    let path = try folder.write("_HiStOrY_V2_\nwhole\nto", to: "history")
    var file = HistoryFile(path: path, limit: 10)
    #expect(try file.read() == ["whole"])
    try file.append("next")
    #expect(try HistoryTests.entries(of: path) == ["whole", "to", "next"])
  }

  @Test("An unwritable file is reported once, and the history continues in memory")
  func unwritable() throws {
    let path = "/nowhere/history"
    let history = History(file: HistoryFile(path: path, limit: 10), limit: 10)
    do {
      try history.enter("a")
      Issue.record("no error")
    } catch {
      #expect(
        history.abandonFile(after: error)
          == "This session's history is not saved: /nowhere/history: No such file or directory\n")
    }
    try history.enter("b")
    #expect(history.entries == ["a", "b"])
  }

  @Test("Blank and repeated lines aren't saved, and the newest entry is suggested")
  func entering() throws {
    let history = History(file: nil, limit: 10)
    for entry in ["put /a 1", "put /a 1", " ", "get /a", "put /a 2"] { try history.enter(entry) }
    #expect(history.entries == ["put /a 1", "get /a", "put /a 2"])
    #expect(history.entry(beginningWith: "put") == "put /a 2")
    #expect(history.entry(beginningWith: "get /a") == nil)
  }

  @Test("An entry is judged once for each line")
  func judging() throws {
    let history = History(file: nil, limit: 10)
    for entry in ["put /a 1", "put /b 2"] { try history.enter(entry) }
    var judged: [String] = []
    for prefix in ["p", "pu", "put"] {
      let entry = history.entry(beginningWith: prefix) { entry in
        judged.append(entry)
        return entry == "put /a 1"
      }
      #expect(entry == "put /a 1")
    }
    #expect(judged == ["put /b 2", "put /a 1"])
    history.forgetVerdicts()
    #expect(history.entry(beginningWith: "put") == "put /b 2")
  }

  private static func entries(of path: String) throws -> [String] {
    var file = HistoryFile(path: path, limit: 1000)
    return try file.read()
  }
}
