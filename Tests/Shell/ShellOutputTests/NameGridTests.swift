import ShellLanguage
import Testing

@testable import ShellOutput

@Suite("Names in columns") struct NameGridTests {
  private func rows(of batches: [[String]], width: Int) -> [[String]] {
    var grid = NameGrid(width: width)
    return batches.enumerated().map { index, names in
      for name in names { grid.add(name) }
      return grid.takeRows(isFinal: index == batches.count - 1)
    }
  }

  @Test("Full rows don't wait for later names, and a longer name takes several columns")
  func batches() {
    #expect(
      rows(of: [["aa", "bb", "c", "d"], ["longer", "e", "f"]], width: 10) == [["aa  bb  c"], ["d   longer", "e   f"]])
    #expect(rows(of: [["aa"], ["b", "c"]], width: 10) == [["aa"], ["b   c"]])
  }

  @Test("One very long name doesn't put every name on its own row")
  func outlier() {
    let names = [String(repeating: "x", count: 30)] + (10..<20).map(String.init)
    #expect(rows(of: [names], width: 20) == [[names[0], "10  11  12  13  14", "15  16  17  18  19"]])
  }

  @Test("Long, wide, quoted and binary names are aligned, complete and in order", arguments: [40, 80, 200])
  func alignment(width: Int) {
    let samples: [[UInt8]] = ["a", "日本語", "größe", "it's", "dir/", "$x*"].map { Array($0.utf8) } + [[0xff, 10]]
    var names = (0..<70).map { Quoting.name(Array("/\($0)".utf8) + samples[$0 % samples.count]) }
    names[45] += String(repeating: "x", count: 30)
    let shown = rows(of: [Array(names[..<30]), Array(names[30...])], width: width).joined()
    #expect(shown.flatMap { $0.split(separator: " ").map(String.init) } == names)
    #expect(shown.count < names.count)
    let step = names[..<30].map(\.columnCount).max()! + 2
    for row in shown {
      let words = row.split(separator: " ")
      #expect(words.count == 1 || row.columnCount <= width)
      #expect(words.allSatisfy { String(row[..<$0.startIndex]).columnCount % step == 0 }, "\(row)")
    }
  }
}
