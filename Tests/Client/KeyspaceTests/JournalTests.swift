import Testing

@testable import Keyspace

@Suite("The journal keeps a loop whole, or says that it hasn't")
struct JournalTests {
  private let journal = Journal()

  private func loop(ofWrites count: Int) async {
    await journal.grouping(as: "each") {
      for _ in 0..<count { journal.add(RecordedWrite(title: "put")) }
    }
  }

  @Test(arguments: [0, 1500])
  func limit(earlierCount: Int) async {
    await loop(ofWrites: earlierCount)
    await loop(ofWrites: Journal.loopDepth)
    #expect(journal.last(wholeLine: false).map { $0.obstacle == nil } == true)
    await loop(ofWrites: Journal.loopDepth + 1)
    #expect(journal.last(wholeLine: false)?.obstacle == .forgotten)
    await loop(ofWrites: 2)
    #expect(journal.last(wholeLine: false).map { $0.obstacle == nil } == true)
  }

  @Test("A typed line has the same limit")
  func typedLine() async {
    var write = RecordedWrite(title: "put")
    write.line = 1
    await journal.grouping(as: "while") { for _ in 0...Journal.loopDepth { journal.add(write) } }
    #expect(journal.last(wholeLine: false)?.obstacle == .forgotten)
  }

  @Test("Loops that follow each other are forgotten like commands")
  func manyLoops() async {
    for _ in 0..<10 { await loop(ofWrites: Journal.depth) }
    var count = 0
    while journal.last(wholeLine: false) != nil {
      journal.removeLast(wholeLine: false)
      count += 1
    }
    #expect(count == 2)
  }
}
