import EtcdAPI
import EtcdServer
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

@Suite("The advice below an error", .timeLimit(.minutes(5)))
struct InvocationErrorTests {
  @Test("A write at a past revision is told to undo whatever selected that revision")
  func pastRevision() async throws {
    let flag = try await runScript("put /a 1\ntxn --rev 2 put /b 1\n").errors
    #expect(flag.contains("remove --rev") && !flag.contains("at now"), "\(flag)")
    let session = try await runScript("put /a 1\nput /a 2\nat 2\ntxn put /b 1\n").errors
    #expect(session.contains("run: at now"), "\(session)")
  }

  @Test("The usage has its own line, and stays in the remedy field of a frame")
  func usage() async throws {
    let (_, output, errors) = try await runScript(":set frames on\nalarm list x\n")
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

  @Test(
    arguments: [
      ("put /a 1\nput /b 1\nput /b 2\ncompaction 4 -y\nlog /a", "unchanged since revision 2"),
      ("put /a 1\ncompaction 999 -y", "the current revision is 2"),
      ("put /a 1\nput /a 2\nput /a 3 --if-rev 2", "modified at revision 3"),
      ("lease timetolive 7587869753155676165", "694d875696c66805"),
      ("put user:1:name ann\nls user:", "user:1:name"), ("put /a 1\ncompact 2 -y", "compacted revision 2"),
      ("put /app/a 1\nput /apple 1\nexport /app", "includes 1 key outside /app/"),
      ("member remove default", "only voting member"), ("snapshot status setup.etch", "not a snapshot"),
    ])
  func says(lines: String, expected: String) async throws {
    let stage = try Stage(on: try EtcdNode.boot(), mode: .prompt, isTerminal: true)
    let outcome = await stage.run(lines)
    #expect((outcome.output + outcome.errors).contains(expected), "\(outcome.output)\(outcome.errors)")
    await stage.session.end()
  }
}
