import EtcdAPI
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage

@Suite("The advice below an error", .timeLimit(.minutes(5)))
struct ErrorAdviceTests {
  @Test("A write at a past revision is told to undo whatever selected that revision")
  func pastRevision() async throws {
    let flag = try await ScriptTests.run("put /a 1\ntxn --rev 2 put /b 1\n").errors
    #expect(flag.contains("remove --rev") && !flag.contains("at now"), "\(flag)")
    let session = try await ScriptTests.run("put /a 1\nput /a 2\nat 2\ntxn put /b 1\n").errors
    #expect(session.contains("run: at now"), "\(session)")
  }

  @Test("The usage has its own line, and stays in the remedy field of a frame")
  func usage() async throws {
    let (_, output, errors) = try await ScriptTests.run(":set frames on\nalarm list x\n")
    #expect(errors.hasSuffix("\n  usage: alarm list\n"))
    #expect(output.contains(#""remedy":"usage: alarm list""#))
  }

  @Test("No suggested command contains a password", arguments: ["hunter2", "it's", #"a'b"c$d\e"#, "a\tb c", "x'"])
  func passwords(password: String) {
    let account = "joe:\(password)"
    let login: SuggestedCommand = "login \(account)"
    let harmless: SuggestedCommand = "user get joe"
    let error = ShellError("failed", run: [login, "etch -c \(login.text)", harmless])
    for line in [["login", account], ["login", "joe", password], ["get", "a", "--password", password]] {
      let mask = SecretMask(line.map { Word($0) }, table: .standard)
      #expect(ShellError(any: mask.applied(to: error)).commands == [harmless], "\(line)")
    }
  }
}
