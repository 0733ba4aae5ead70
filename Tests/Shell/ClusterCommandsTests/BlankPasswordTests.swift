import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct BlankPasswordTests {
  @Test(
    "An empty password gets a note that only informs",
    arguments: [
      ("user add alice --interactive=false\n\n", true), ("user add alice:\n", true),
      ("user add alice:secret\nuser passwd alice --interactive=false\n \n", true),
      ("user add alice --interactive=false\nsecret\n", false), ("user add alice --no-password\n", false),
    ])
  func note(script: String, isBlank: Bool) async throws {
    let output = try await etch("--nodes", "1", "--warnings-as-errors=all", input: script)
    #expect(output.status == 0, "\(output)")
    #expect(output.errorText.contains("note: the password of alice is empty") == isBlank, "\(output)")
  }
}
