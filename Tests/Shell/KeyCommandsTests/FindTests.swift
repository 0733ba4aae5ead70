import Testing

@Suite("find", .timeLimit(.minutes(2)))
struct FindTests {
  @Test("find lists matching directories, and offers a command if there are too many")
  func directories() async throws {
    let puts = (1...6).map { "put /\($0)/db/k 1\n" }.joined()
    let expected = "6 directories match: /1/db/ /2/db/ /3/db/ /4/db/ /5/db/ … and 1 more\n  run: find db/\n"
    #expect(try await feedback(on: puts + "find db").hasSuffix(expected))
  }
}
