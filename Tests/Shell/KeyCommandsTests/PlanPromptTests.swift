import Foundation
import TestSupport
import Testing

@Suite("Writing at the prompt", .timeLimit(.minutes(5)))
struct PlanPromptTests {
  @Test(
    "Deleting several keys lists them and asks, but not with -y or in a script",
    arguments: ["xterm", "dumb"])
  func deletion(terminalType: String) throws {
    let home = TemporaryFolder()
    let script = try home.write("del --prefix /a/\n", to: "script")
    let terminal = try PseudoTerminal.prompt(home: home, environment: ["TERM": terminalType])
    func type(_ line: String, until answer: String) throws {
      terminal.type(line + "\r")
      try terminal.wait(for: answer)
    }
    for key in 1...6 { try type("put /a/\(key) here", until: "OK") }
    try type("del --prefix /a/", until: "- /a/1\r\n- /a/2\r\n- /a/3\r\n- /a/4\r\n- /a/5\r\n- /a/6\r\n")
    try terminal.wait(for: "delete 6 keys? [y/N] ")
    try type("", until: "nothing was written")
    try type("get /a/6", until: "here\r\n")
    try type("del /a/6", until: "deleted /a/6\r\n")
    try type("del --range /a/1 /a/3", until: "delete 2 keys? [y/N] ")
    try type("y", until: "deleted 2 keys\r\n")
    try type("del --prefix /a/ -y", until: "deleted 3 keys\r\n")
    try type("put /a/7 here", until: "OK")
    try type("source \(script)", until: "deleted 1 key\r\n")
    #expect(!terminal.output.contains("delete 1 key"))
  }

  @Test("Deleting a directory also lists the key of the same name")
  func directory() throws {
    let terminal = try PseudoTerminal.prompt(environment: ["NO_COLOR": "1"])
    terminal.type("put /app 1\rput /app/port 2\rput /apple 3\rrm -r /app\r")
    try terminal.wait(for: "- /app\r\n- /app/port\r\n")
    try terminal.wait(for: "delete 2 keys? [y/N] ")
    terminal.type("y\r")
    try terminal.wait(for: "etch:memory")
    terminal.type("get --prefix /app --count-only -w fields\r")
    try terminal.wait(for: "\"Count\" : 1\r\n")
  }

  @Test("Answers to questions are not kept in the history")
  func answers() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("del --from-key a\r")
    try terminal.wait(for: "[y/N]")
    terminal.type("n\r")
    try terminal.wait(for: "etch:memory")
    terminal.type("\u{1b}[A")
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:memory> del") }
  }

  @Test("An edited value is written unless another client changed the key in the meantime")
  func editing() throws {
    let home = TemporaryFolder()
    let address = "127.0.0.1:\(FreePort.pick())"
    let editor = try home.write("echo mine >$1", to: "editor")
    let terminal = try PseudoTerminal.prompt(
      ["--listen", "http://\(address)"], home: home, environment: ["VISUAL": "sh \(editor)", "NO_COLOR": "1"])
    terminal.type("edit /a\r")
    try terminal.wait(for: "+++ /a@2\r\n+mine\r\n")
    try home.write("\(Program.etch) --endpoints \(address) put /a theirs; echo ours >$1", to: "editor")
    terminal.type("edit /a\r")
    try terminal.wait(for: "the key was changed in the meantime, in revision 3")
    try terminal.wait(for: "merge your changes with the key's current value and edit again? [Y/n] ")
    terminal.type("n\r")
    try terminal.wait(for: "nothing was written; your text is in ")
    let file = try terminal.wait(for: "\r\n").trimmingCharacters(in: .whitespacesAndNewlines)
    #expect(try String(contentsOfFile: file, encoding: .utf8) == "ours\n")
    try FileManager.default.removeItem(atPath: file)
    terminal.type("get /a --print-value-only\r")
    try terminal.wait(for: "theirs\r\n")
  }

  @Test("An edited text that can't be written is saved, and the error has its path")
  func editingInVain() async throws {
    let home = TemporaryFolder()
    let editor = try home.write("head -c 2000000 /dev/zero | tr '\\0' x >$1", to: "editor")
    let variables = ["VISUAL": "sh \(editor)"]
    let errors = try await Program.run(Program.etch, ["--nodes", "1", "-c", "edit /a"], environment: variables)
      .errorText
    #expect(errors.contains("request is too large"))
    let file = String(try #require(errors.firstMatch(of: /your text is in (.+)/)).output.1)
    #expect(try Data(contentsOf: URL(filePath: file)).count == 2_000_000)
    try FileManager.default.removeItem(atPath: file)
  }
}
