import TestSupport
import Testing

@testable import LineEditing

struct CompletionMenuTests {
  init() { CharacterSet.prepare() }

  private func word(_ text: String) -> CompletedWord {
    let scalars = Array(text.unicodeScalars)
    return CompletedWord(line: .init(text: scalars, cursor: scalars.count), range: scalars.indices)
  }

  private func menu(_ candidates: [Completion.Candidate], note: String? = nil) -> CompletionMenu {
    CompletionMenu(Completion(replacing: 0..<0, candidates: candidates, note: note), word: word(""))
  }

  private func rows(
    _ candidates: [Completion.Candidate], columns: Int, height: Int = 100, after moves: [CompletionMenu.Movement] = []
  ) -> [String] {
    let size = CompletionMenu.Size(columns: columns, rows: height)
    var menu = menu(candidates)
    var rows = menu.rows(in: size, dim: "2")
    for movement in moves {
      menu.move(movement, in: size)
      rows = menu.rows(in: size, dim: "2")
    }
    #expect(rows.count <= height)
    #expect(rows.allSatisfy { $0.width < columns })
    return rows.map { $0.map(\.text).joined() }
  }

  private func plain(_ names: String...) -> [Completion.Candidate] {
    names.map { Completion.Candidate(insertion: $0) }
  }

  @Test("The typed part of the last segment is bold")
  func matchedText() {
    var menu = CompletionMenu(Completion(replacing: 0..<0, candidates: plain("web", "myWeb")), word: word("/app/we"))
    let cells = menu.rows(in: .init(columns: 80, rows: 5), dim: "2").joined()
    #expect(cells.filter { $0.style == "1" }.map(\.text).joined() == "weWe")
  }

  @Test("Candidates without descriptions are shown in columns")
  func columns() {
    #expect(rows(plain("a", "bb", "ccc", "d", "e"), columns: 12) == ["a    d", "bb   e", "ccc"])
    #expect(rows(plain("a", "bb", "ccc", "d", "e"), columns: 80) == ["a    bb   ccc  d    e"])
    #expect(rows(plain("日本", "ab"), columns: 12) == ["日本  ab"])
  }

  @Test("Candidates with descriptions are shown one per row")
  func descriptions() {
    let commands = [
      Completion.Candidate(insertion: "get", description: "read keys"),
      Completion.Candidate(insertion: "compaction", description: "forget old revisions"),
      Completion.Candidate(insertion: "x"),
    ]
    #expect(
      rows(commands, columns: 40) == ["get         read keys", "compaction  forget old revisions", "x"])
    #expect(rows(commands, columns: 18) == ["get        read …", "compacti…  forge…", "x"])
  }

  @Test("The menu scrolls only as far as the selection requires, and the first candidate follows the last")
  func scrolling() {
    let names = (0..<10).map { Completion.Candidate(insertion: "item-\($0)") }
    func shown(_ moves: CompletionMenu.Movement...) -> [String] { rows(names, columns: 16, height: 3, after: moves) }
    #expect(shown() == ["item-0  item-5", "item-1  item-6", "rows 1-2 of 5"])
    #expect(shown(.next, .pageDown, .previous) == ["item-1  item-6", "item-2  item-7", "rows 2-3 of 5"])
    #expect(shown(.previous) == ["item-3  item-8", "item-4  item-9", "rows 4-5 of 5"])
    #expect(shown(.previous, .next) == shown())
  }

  @Test("At every size, the menu fits and shows the selection")
  func sizes() {
    var random = SeededGenerator(seed: TestSeed.make("CompletionMenuTests"))
    let movements: [CompletionMenu.Movement] = [.next, .previous, .left, .right, .pageUp, .pageDown]
    for count in 1...20 {
      let candidates = (0..<count).map {
        Completion.Candidate(insertion: "日本\($0)", description: count.isMultiple(of: 2) ? "key" : nil) { nil }
      }
      var menu = menu(candidates, note: count.isMultiple(of: 3) ? "stopped" : nil)
      for _ in 0..<50 {
        let size = CompletionMenu.Size(
          columns: .random(in: 1...40, using: &random), rows: .random(in: 1...6, using: &random))
        menu.move(movements.randomElement(using: &random)!, in: size)
        let rows = menu.rows(in: size, dim: "2")
        let selected = rows.filter { $0.contains { $0.style == "7" } }
        #expect(rows.count <= size.rows)
        #expect(selected.count == 1 && selected[0].width < max(size.columns, 2))
      }
    }
  }

  @Test("A newer result never changes the selected candidate")
  func update() {
    var old = menu(plain("b", "c"))
    old.move(.next, in: .init(columns: 80, rows: 5))
    for candidates in [plain("a", "b"), plain("c"), []] {
      #expect(old.updated(with: menu(candidates).completion).selected?.insertion == "b")
    }
  }

  @Test("A prefix can replace a word only if it keeps all of the typed characters")
  func abbreviations() {
    #expect(word("/c/p/us").abbreviates("/config/prod/User"))
    #expect(word(#"a\ b"#).abbreviates("'a bc"))
    #expect(!word("/c/p/bil").abbreviates("/config/prod/"))
    #expect(!word("aab").abbreviates("abac"))
  }

  @Test("A name wider than the screen is truncated")
  func wideName() {
    #expect(rows(plain("a-very-long-name", "b"), columns: 10) == ["a-very-l…", "b"])
  }

  @Test("The common prefix of candidates never splits a character")
  func commonPrefix() {
    func prefix(_ names: String...) -> String {
      Completion(replacing: 0..<0, candidates: names.map { .init(insertion: $0) }).commonPrefix
    }
    #expect(prefix("größe", "grünkohl") == "gr")
    #expect(prefix("日本", "日本語") == "日本")
    #expect(prefix("e\u{301}a", "eb") == "")
    #expect(prefix("one") == "one")
  }
}
