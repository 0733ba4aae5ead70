import Testing

@Suite("keys", .timeLimit(.minutes(2)))
struct KeysTests {
  @Test("keys takes a prefix, or a pattern whose stars match slashes")
  func keyNames() async throws {
    #expect(
      try await SampleKeys.script("keys /a*x\nkeys --prefix /a*\nkeys /a/U").output == "/a/d/x\n/a/x\n/a/UserService\n")
    #expect(try await SampleKeys.script("cd /b\nkeys\nkeys *y").output == "/b/x\n/b/y\n/b/y\n")
  }
}
