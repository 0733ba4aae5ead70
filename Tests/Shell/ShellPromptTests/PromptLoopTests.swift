import EtcdAPI
import Foundation
import TestSupport
import Testing

@Suite("The prompt at a terminal", .timeLimit(.minutes(5)))
struct PromptLoopTests {
  @Test("The prompt greets, warns that data is not kept, answers, and exits with Ctrl-D")
  func session() throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "in-memory node, whose data is lost at exit")
    try terminal.wait(for: "--data-dir DIR")
    try terminal.wait(for: "etch:memory")
    terminal.type("put /app/port 8080\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "etch:memory")
    terminal.type("get /app/port --print-value-only\r")
    try terminal.wait(for: "8080\r\n")
    terminal.type("get nothing\r")
    try terminal.wait(for: "key nothing not found")
    try terminal.wait(for: "etch:memory")
    terminal.type("\u{4}")
    try terminal.wait(for: "The in-memory node and its 1 key will be lost. Exit? [y/N] ")
    terminal.type("\u{4}")
    #expect(try terminal.waitForExit() == 0)
    #expect(terminal.isCooked)
  }

  @Test("Tab completes a key that was just written")
  func completion() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put '/some folder/key' value\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("get /so")
    try terminal.pressTab(until: #"get /some\ folder/"#)
    try terminal.pressTab(until: #"get /some\ folder/key"#)
    terminal.type("\r")
    try terminal.wait(for: "value\r\n")
  }

  @Test("The keys that follow Tab out of habit create no stray key")
  func typingAfterTab() throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /prod/port 1")
    let cases: KeyValuePairs = [
      "put /pr\t/a 1": "/prod/a", "put /pr\t//b 1": "/prod//b", "put /pr\tc/d 1": "/prod/c/d",
      "put /prod//e 1": "/prod//e", "put /http://a 1": "/http://a", "put /ht\t/b 1": "/http://b",
      "put '/pr\tf g' 'team a'": #"/prod/f\ g"#, "put '/pr' 1\u{2}\u{2}\u{2}\th i": #"/prod/h\ i"#,
    ]
    for (keys, name) in cases {
      terminal.type(keys + "\r")
      try terminal.wait(for: "created \(name) =")
      try terminal.wait(for: "etch:memory")
    }
  }

  @Test("Enter closes the quote that Tab has left open", arguments: ["ls '/pr\t", "ls \"/pr\t/", "ls '/pr\t'"])
  func enterAfterTab(keys: String) throws {
    let terminal = try PseudoTerminal.prompt()
    try terminal.wait(for: "etch:memory")
    try terminal.run("put /prod/port 1")
    terminal.type(keys + "\r")
    try terminal.wait(for: "/prod/port")
  }

  @Test("Ctrl-C ends the running command, but not the session")
  func interrupt() throws {
    let terminal = try PseudoTerminal.prompt(environment: ["NO_COLOR": "1"])
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("watch a --rev 2\r")
    try terminal.wait(for: "watching only the key a from revision 2; press Ctrl-C to stop\r\n")
    #expect(try terminal.wait(for: " = 1") == "replayed PUT a@2 = 1")
    terminal.type("\u{3}")
    try terminal.wait(for: "etch:memory")
    terminal.type("get a --print-value-only\r")
    try terminal.wait(for: "1\r\n")
    #expect(!terminal.output.contains("canceled"))
  }

  @Test("Ctrl-C ends a program that a watch runs")
  func interruptChild() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("watch a --rev 2 -- sh -c 'echo child $((20 + 3)); exec sleep 1000'\r")
    try terminal.wait(for: "child 23")
    terminal.type("\u{3}")
    try terminal.wait(for: "etch:memory")
    terminal.type("get a --print-value-only\r")
    try terminal.wait(for: "1\r\n")
  }

  @Test("Stopping a background watch also stops the program it runs")
  func stopsProgram() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("watch a -- sh -c 'echo child $((20 + 3)); exec sleep 1000' &\r")
    try terminal.wait(for: "[1] watching only the key a")
    terminal.type("put a 1\r")
    try terminal.wait(for: "child 23")
    try terminal.run("unwatch 1")
    try terminal.wait(for: "etch:memory")
    terminal.type("exit -y\r")
    #expect(try terminal.waitForExit() == 0)
  }

  @Test("The output of a background watch's program appears above the line being typed")
  func jobsProgram() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("watch a -- sh -c 'read line; sleep 0.3; echo child $((20 + 3)); echo lost >&2; printf end' &\r")
    try terminal.wait(for: "[1] watching only the key a")
    terminal.type("put a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("half a line")
    try terminal.waitForScreen {
      $0.lines.contains("child 23") && $0.lines.contains("lost") && $0.lines.contains("end")
        && $0.lines[$0.cursorRow] == "etch:memory> half a line"
    }
  }

  @Test("Long output is shown in a pager, and a line after ! runs in the system's shell")
  func pager() throws {
    // `sed 1q` shows the first line and reads no further, as if q had been pressed.
    let terminal = try PseudoTerminal.prompt(environment: ["PAGER": "sed 1q", "LC_ALL": "C"])
    terminal.type("help all\r")
    try terminal.wait(for: "Keys\r\n")
    let rest = try terminal.wait(for: "etch:memory")
    #expect(!rest.contains("lease grant"))
    terminal.type("help get\r")
    try terminal.wait(for: "get - Reads a key")
    terminal.type(":set pager off\rhelp all\r")
    try terminal.wait(for: "lease grant")
    terminal.type("!echo $((20 + 3)) | tr 2 4\r")
    try terminal.wait(for: "43\r\n")
  }

  @Test("The output of a watch is not paged, even if it starts with a long history")
  func watchWithHistory() throws {
    let terminal = try PseudoTerminal.prompt(environment: ["PAGER": "sed 1q"])
    terminal.type("repeat 20 put a old\rput a 'la''st'\rwatch a --rev 2\r")
    try terminal.wait(for: "last")
  }

  @Test("The lines of ~/.etchrc run first, and an alias has the hints of its command")
  func startupFile() throws {
    let home = TemporaryFolder()
    try home.write("alias fetch get --print-value-only\nput /app/port 8080\n", to: ".etchrc")
    let terminal = try PseudoTerminal.prompt(home: home)
    terminal.type("fetch ")
    try terminal.wait(for: "<key> [range_end]")
    terminal.type("/app/p")
    try terminal.pressTab(until: "fetch /app/port")
    terminal.type("\r")
    try terminal.wait(for: "8080\r\n")
  }

  @Test("An invalid line of ~/.etchrc is reported, and the others run, except those that write")
  func wrongStartFile() throws {
    let home = TemporaryFolder()
    try home.write(
      "alias x nonsense\nalias fetch get --print-value-only\nput /a 1\n:set timing maybe\nsource ~/more\n",
      to: ".etchrc")
    try home.write("echo 'mo''re'\n", to: "more")
    let terminal = try PseudoTerminal.prompt(home: home)
    try terminal.wait(for: ".etchrc:1:9: unknown command \"nonsense\"")
    try terminal.wait(for: ".etchrc:3:1: this line was skipped")
    try terminal.wait(for: ".etchrc:4:13: bad value")
    try terminal.wait(for: "more\r\n")
    terminal.type("put /a 8080\rfetch /a\r")
    try terminal.wait(for: "8080\r\n")
  }

  @Test("After an error, the prompt reports how many pasted lines were skipped")
  func pastedLines() throws {
    let terminal = try PseudoTerminal.prompt()
    func paste(_ text: String) { terminal.type("\u{1b}[200~\(text)\u{1b}[201~\r") }
    paste("put a 1\rnope\r\r# a comment\rput c 3\rput d 4")
    try terminal.wait(for: "2 lines were not run")
    paste("put $'\\q' x\rput c 3")
    try terminal.wait(for: "1 line was not run")
    paste("put a 1\rnope")
    try terminal.wait(for: "unknown command")
    #expect(try !terminal.wait(for: "etch:memory").contains("not run"))
  }

  @Test(
    "Ctrl-C ends a line of ~/.etchrc that does not end by itself, and the next lines run", arguments: ["xterm", "dumb"])
  func interruptStartFile(terminalType: String) throws {
    let home = TemporaryFolder()
    try home.write("put /a 8080\nwatch /a --rev 2\necho 'do''ne'\n", to: ".etchrc")
    let terminal = try PseudoTerminal.prompt(home: home, environment: ["TERM": terminalType])
    try terminal.wait(for: " = 8080\r\n")
    terminal.type("\u{3}")
    try terminal.wait(for: "done\r\n")
    terminal.type("get /a --print-value-only\r")
    try terminal.wait(for: "8080\r\n")
  }

  @Test("fg waits for a watch until Ctrl-C")
  func foreground() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("watch a &\r")
    try terminal.wait(for: "[1] watching only the key a from revision 2")
    terminal.type("fg 1\r")
    try terminal.wait(for: "[1] watching only the key a from revision 2")
    terminal.type("\u{3}")
    #expect(try !terminal.wait(for: "etch:memory").contains("ended"))
    let rest = try terminal.run("watches")
    #expect(!rest.contains("[1]"))
  }

  @Test("Lines with a mistake, and lines that have just failed, are not suggested")
  func suggestions() throws {
    let terminal = try PseudoTerminal.prompt()
    func line(_ screen: Screen) -> String { screen.lines[screen.cursorRow] }
    for entry in ["put /app/port 1", "get /app/port", "get /app/prot", "get /app/port a b", "gett /app"] {
      terminal.type(entry + "\r")
      try terminal.waitForScreen { line($0) == "etch:memory>" && $0.lines.contains { $0.hasSuffix(entry) } }
    }
    terminal.type("get")
    try terminal.waitForScreen { line($0) == "etch:memory> get /app/port" }
    terminal.type(" /app/pr")
    try terminal.waitForScreen { line($0) == "etch:memory> get /app/pr" }
  }

  @Test("A member has the name that it was added with, before it starts")
  func addedMember() throws {
    let terminal = try PseudoTerminal.prompt(["--nodes", "3"])
    terminal.type("member add new http://new:2380 --learner\r")
    try terminal.wait(for: "ETCD_NAME=\"new\"")
    terminal.type("member update ne")
    try terminal.pressTab(until: "member update new")
    terminal.type("http://other:2380 -y\r")
    try terminal.wait(for: "updated in cluster")
  }

  @Test("Text typed while a command runs appears after the next prompt, and only there")
  func typedAhead() throws {
    let terminal = try PseudoTerminal.prompt()
    let gate = try Gate()
    terminal.type("\(gate.command)\r")
    let endOfEditing = "\u{1b}[?2004l"
    try terminal.wait(for: endOfEditing)
    terminal.type("put a")
    try gate.open()
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:memory> put a") }
  }

  @Test("A line with an open quote or a here-document continues on the next line")
  func continuation() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put a <<EOF\rone\rtwo\rEOF\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("get a --print-value-only\r")
    try terminal.wait(for: "one\r\ntwo\r\n")
  }

  @Test("A transaction can be pasted with its lines, and does not run when one of them is wrong")
  func pastedTransaction() throws {
    let terminal = try PseudoTerminal.prompt()
    func paste(_ text: String) { terminal.type("\u{1b}[200~\(text)\u{1b}[201~\r") }
    paste("txn\rversion(\"a\") = \"0\"\r\rput a pasted")
    terminal.type("\r\r")
    try terminal.wait(for: "SUCCESS")
    try terminal.wait(for: "etch:memory")
    paste("txn\rversion(a) = 1\r\rput a wrong")
    try terminal.wait(for: "malformed comparison")
    try terminal.wait(for: "etch:memory")
    terminal.type("get a --print-value-only\r")
    try terminal.wait(for: "pasted\r\n")
  }

  @Test("The history is private and contains no password")
  func history() throws {
    let home = TemporaryFolder()
    let terminal = try PseudoTerminal.prompt(home: home)
    terminal.type("put kept 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("user add joe:hunter2\r")
    try terminal.wait(for: "User joe created")
    terminal.type("history\r")
    #expect(try terminal.wait(for: "2  history").contains("1  put kept 1"))
    terminal.type("exit -y\r")
    _ = try terminal.waitForExit()
    let file = home.path + "/.etch_history"
    let text = try String(contentsOfFile: file, encoding: .utf8)
    #expect(text.contains("kept"))
    #expect(!text.contains("hunter2"))
    let mode = try FileManager.default.attributesOfItem(atPath: file)[.posixPermissions] as? Int
    #expect(mode == 0o600)
  }

  @Test("ETCH_HISTORY moves the history, and turns it off if it is empty", arguments: ["elsewhere", ""])
  func historyVariable(name: String) throws {
    let home = TemporaryFolder()
    let terminal = try PseudoTerminal.prompt(
      home: home, environment: ["ETCH_HISTORY": name.isEmpty ? "" : home.file(name)])
    try terminal.wait(for: "etch:memory")
    terminal.type("echo kept\r")
    try terminal.waitForScreen { $0.text.hasSuffix("\nkept\netch:memory>") }
    terminal.type("\u{1b}[A")
    try terminal.waitForScreen { $0.text.contains("\nkept\netch:memory> echo kept") }
    #expect(try FileManager.default.contentsOfDirectory(atPath: home.path) == (name.isEmpty ? [] : [name]))
  }

  @Test("Tab says when the user may not list what it looks for")
  func refusedCompletion() async throws {
    let server = try await RealEtcd.start(.etch, .init(arguments: ["--bcrypt-cost", "4"]))
    let endpoints = ["--endpoints", server.clientURL]
    let setup = ["user add root:a", "user add joe:b", "user grant-role root root", "auth enable"]
    try #require(try await Program.run(Program.etch, endpoints + setup.flatMap { ["-c", $0] }).status == 0)
    let terminal = try PseudoTerminal.prompt(endpoints + ["--user", "joe:b"])
    try terminal.wait(for: "joe@")
    for line in ["user get ", "role get ", "get /"] {
      terminal.type("\u{15}\(line)")
      try terminal.waitForScreen { !$0.text.contains("cannot complete") }
      terminal.type("\t")
      try terminal.waitForScreen { $0.text.contains("\ncannot complete: permission denied") }
    }
    server.stop()
  }

  @Test("NO_COLOR turns colours off, and a terminal that cannot move its cursor gets a plain prompt")
  func plain() throws {
    let home = TemporaryFolder()
    let colourless = try PseudoTerminal.prompt(home: home, environment: ["NO_COLOR": "1"])
    colourless.type("put a 1\rget a\r")
    try colourless.wait(for: "OK")
    colourless.type("exit -y\r")
    _ = try colourless.waitForExit()
    #expect(!colourless.output.contains("\u{1b}[3"))
    #expect(!colourless.output.contains("\u{1b}[1;3"))

    let dumb = try PseudoTerminal.prompt(home: home, environment: ["TERM": "dumb"])
    try dumb.wait(for: "etch:memory> ")
    dumb.type("put a 1\n")
    try dumb.wait(for: "OK")
    dumb.type("get nothing\nget a --print-value-only\n")
    try dumb.wait(for: "1\r\n")
    // Without a screen to fill, these print one output after the other.
    for (line, output) in [
      ("watch a --rev 2", "PUT"), ("every 0.1 get a --print-value-only", "1\r\n1\r\n"), ("top 0.1", "ENDPOINT  LEADER"),
    ] {
      dumb.type("\(line)\n")
      try dumb.wait(for: output)
      dumb.type("\u{3}")
      try dumb.wait(for: "etch:memory> ")
    }
    for answer in ["n\n", "\u{3}"] {
      dumb.type("\u{4}")
      try dumb.wait(for: "Exit? [y/N] ")
      dumb.type(answer)
      try dumb.wait(for: "etch:memory> ")
      dumb.type("get a --print-value-only\n")
      try dumb.wait(for: "1\r\n")
    }
    dumb.type("\u{4}\u{4}")
    #expect(try dumb.waitForExit() == 0)
    #expect(!dumb.output.contains("\u{1b}"))

  }

  @Test("On a terminal that cannot move its cursor, Ctrl-C drops the line, and keeps the node")
  func interruptPlain() throws {
    let terminal = try PseudoTerminal.prompt(environment: ["TERM": "dumb"])
    try terminal.wait(for: "etch:memory> ")
    terminal.type("put a 1\n")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "etch:memory> ")
    // Each interrupt is awaited. One that is still on its way would cancel the next command.
    for (unfinished, shown) in [("put a 2", "a 2"), ("put a 'open\nquote", "> "), ("", nil), ("", nil)] {
      terminal.type(unfinished)
      if let shown { try terminal.wait(for: shown) }
      terminal.type("\u{3}")
      try terminal.wait(for: "etch:memory> ")
    }
    terminal.type("get a --print-value-only\n")
    try terminal.wait(for: "1\r\n")
  }

  @Test("top fills the screen until q, and then gives it back")
  func top() throws {
    let terminal = try PseudoTerminal.prompt()
    terminal.type("put /a 1\r")
    try terminal.wait(for: "OK")
    try terminal.wait(for: "\r\n")
    terminal.type("top 0.2\r")
    try terminal.waitForScreen { screen in
      screen.lines[0].hasPrefix("memory") && screen.lines.contains { $0.hasPrefix("MEMBER   LEADER") }
        && screen.lines.contains { $0.hasPrefix("size ") && $0.contains("▅") || $0.contains("█") }
    }
    terminal.type("xyzq")
    try terminal.waitForScreen { $0.lines[$0.cursorRow] == "etch:memory>" && $0.lines.contains { $0.hasPrefix("OK") } }
    terminal.type("echo 'do''ne'\r")
    try terminal.wait(for: "done\r\n")
  }

  @Test("The greeting is wrapped between words")
  func greeting() throws {
    let home = TemporaryFolder()
    let folder = home.file("a-folder-for-three-nodes")
    let terminal = try PseudoTerminal.prompt(["--nodes", "3", "--data-dir", folder], home: home)
    try terminal.waitForScreen { $0.lines[$0.cursorRow].hasPrefix("etch:") }
    #expect(terminal.screen.lines.contains { $0.contains(folder) })
  }

  @Test("The prompt shows the leader and the members that are up, and changes while a line is typed")
  func quorum() throws {
    let terminal = try PseudoTerminal.prompt(["--nodes", "3"])
    func line(_ screen: Screen) -> String { screen.lines[screen.cursorRow] }
    try terminal.waitForScreen { line($0).wholeMatch(of: /etch:node-[123] 3\/3>/) != nil }
    let leader = try #require(line(terminal.screen).firstMatch(of: /node-[123]/)).output
    let others = ["node-1", "node-2", "node-3"].filter { $0 != leader }

    terminal.type("lab stop \(leader)\r")
    try terminal.waitForScreen { $0.lines.contains("\(leader) stopped") }
    terminal.type("put a")
    try terminal.waitForScreen { screen in
      others.contains { line(screen).hasPrefix("etch:\($0) 2/3> put a") }
        && screen.lines.contains { $0.contains(" leads term ") }
    }
    terminal.type("\u{15}lab kill \(others[0])\r")
    try terminal.waitForScreen { line($0) == "etch:no quorum 1/3>" && $0.lines.contains("the cluster has lost quorum") }
    terminal.type("put a 1\r")
    try terminal.waitForScreen { screen in
      screen.lines.contains("Error: no quorum: 1 of 3 members are up and connected, 2 are needed")
    }
    terminal.type("lab start \(leader)\r")
    try terminal.waitForScreen { line($0).wholeMatch(of: /etch:node-[123] 2\/3>/) != nil }
    terminal.type("\u{4}")
    #expect(try terminal.waitForExit() == 0)
  }

  @Test(
    "An error names what was typed, and its remedy fits the command",
    arguments: [
      ("cd /app && at yesterday", #"bad revision "yesterday""#), ("cat", "cat needs a key"),
      ("put a 1 && compaction 2 -y && compaction 2 -y", "to discard more history"),
    ])
  func fittingErrors(line: String, expected: String) throws {
    let terminal = try PseudoTerminal.plainPrompt()
    try terminal.wait(for: "etch:memory")
    #expect(try terminal.run(line).contains(expected))
  }

  @Test("A line with --yes is not suggested, but Up finds it")
  func noSuggestedYes() throws {
    let terminal = try PseudoTerminal.prompt()
    func line(_ screen: Screen) -> String { screen.lines[screen.cursorRow] }
    try terminal.wait(for: "etch:memory")
    try terminal.run("del -r /old")
    try terminal.run("del -r /app -y")
    terminal.type("del -r")
    try terminal.waitForScreen { line($0) == "etch:memory> del -r /old" }
    terminal.type("\u{1b}[A")
    try terminal.waitForScreen { line($0) == "etch:memory> del -r /app -y" }
  }
}
