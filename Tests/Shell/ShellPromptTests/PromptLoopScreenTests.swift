import Foundation
import TestSupport
import Testing

@Suite("Screens of 80 by 24", .timeLimit(.minutes(5)))
struct PromptLoopScreenTests {
  /// A prompt without colours, whose screen has no times.
  private struct Display {
    let home = TemporaryFolder()
    let terminal: PseudoTerminal

    init(_ arguments: [String] = [], type: String = "xterm") throws {
      let variables = ["NO_COLOR": "1", "TERM": type, "VISUAL": "sh \(home.file("editor"))"]
      terminal = try PseudoTerminal.prompt(arguments, home: home, environment: variables)
      try terminal.wait(for: "Ctrl-D exits", seconds: 120)
    }

    func type(_ keys: String, until text: String) throws {
      terminal.type(keys)
      try wait(for: text)
    }

    func wait(for text: String) throws { try terminal.wait(for: text, seconds: 120) }

    func expect(_ end: String, sourceLocation: SourceLocation = #_sourceLocation) throws {
      func text(_ screen: Screen) -> String {
        screen.lines.map { line in
          line.replacing(/\d\d:\d\d:\d\d/, with: "15:24:07").replacing(/\ +$/, with: "")
        }.joined(separator: "\n").trimmingCharacters(in: .newlines)
      }
      try? terminal.waitForScreen(seconds: 60) { text($0).hasSuffix(end) }
      #expect(text(terminal.screen).suffix(end.count) == end, sourceLocation: sourceLocation)
    }
  }

  private static func deployment(replicas: Int, image: String, generation: Int, by manager: String) -> String {
    let managers = #"[{"manager":"\#(manager)","operation":"Update","time":"2026-01-01T10:00:0\#(generation)Z"}]"#
    let template = #"{"spec":{"containers":[{"name":"web","image":"\#(image)"}]}}"#
    return
      #"{"kind":"Deployment","apiVersion":"apps/v1","metadata":{"name":"web","uid":"1","generation":\#(generation),"#
      + #""managedFields":\#(managers)},"spec":{"replicas":\#(replicas),"template":\#(template)}}"#
  }

  @Test("A Deployment that is scaled under a watch, and its log")
  func deployment() throws {
    let address = "127.0.0.1:\(FreePort.pick())"
    let display = try Display(["--listen", "http://\(address)"])
    let versions = [(3, "nginx:1.25", "helm"), (5, "nginx:1.25", "kubectl"), (5, "nginx:1.27", "helm")].enumerated().map
    {
      "put /registry/deployments/shop/web "
        + Self.deployment(replicas: $1.0, image: $1.1, generation: $0 + 1, by: $1.2) + " > /dev/null\n"
    }
    try display.home.write(versions.joined(), to: "v")
    try display.type("source ~/v\rwatch --prefix /registry/ --rev 2\r", until: "press Ctrl-C to stop")
    try display.expect(
      """
      watching the prefix /registry/ from revision 2; press Ctrl-C to stop
      replayed PUT /registry/deployments/shop/web@2 new Deployment  278 B, by helm
      replayed PUT /registry/deployments/shop/web@3
        spec.replicas 3 → 5  by kubectl, 2 bookkeeping fields
      replayed PUT /registry/deployments/shop/web@4  by helm, 2 bookkeeping fields
        spec.template.spec.containers[web].image nginx:1.25 → nginx:1.27
      """)
    try display.type("\u{3}", until: "etch:memory")
    // A single command knows no times, which would decide what fits into a line.
    try display.type(
      "!\(Program.etch) --endpoints \(address) log /registry/deployments/shop/web\r",
      until: "nginx:1.27")
    try display.expect(
      """
      /registry/deployments/shop/web@2 PUT new Deployment  278 B, by helm
      /registry/deployments/shop/web@3 PUT
        spec.replicas 3 → 5  by kubectl, 2 bookkeeping fields
      /registry/deployments/shop/web@4 PUT  by helm, 2 bookkeeping fields
        spec.template.spec.containers[web].image nginx:1.25 → nginx:1.27
      etch:memory>
      """)
  }

  @Test("Keys that were typed ahead, and stray ones, answer no question", arguments: ["xterm", "dumb"])
  func strayKeys(type: String) throws {
    let display = try Display(type: type)
    let gate = try Gate()
    display.terminal.type("put /s/1 a\rput /s/2 b\r\(gate.command)\rdel -r /s\ry\rdel /s/1\r")
    try gate.open()
    try display.wait(for: "delete 2 keys? [y/N] ")
    try display.type("jjq\r", until: "answer y or n\r\n")
    try display.wait(for: "[y/N] ")
    try display.type("n\r", until: "nothing was written")
    try display.wait(for: "etch:memory")
    try display.type("ls /s\r", until: "/s/2\r\n")
    try display.expect(
      """
      - /s/1
      - /s/2
      \(type == "dumb" ? "" : "ignoring input that was typed before this question appeared\n")delete 2 keys? [y/N] jjq
      answer y or n
      delete 2 keys? [y/N] n
      nothing was written
      etch:memory> ls /s
      /s/1  /s/2
      etch:memory>
      """)
  }

  @Test("A no ends the lines that were pasted below")
  func pastedLines() throws {
    let display = try Display()
    try display.type("put /s/1 a\r\u{1b}[200~cp -r /s /bak\ndel -r /s -y\u{1b}[201~\r", until: "create 1 key? [y/N] ")
    try display.type("n\r", until: "nothing was written\r\n1 line was not run")
    try display.type("get /s/1\r", until: "/s/1\r\na\r\n")
  }

  @Test("undo remembers the writes to each cluster, and a script is warned of a read-only context")
  func clusters() async throws {
    let addresses = (0..<2).map { _ in "127.0.0.1:\(FreePort.pick())" }
    let nodes = try addresses.map { try Display(["--listen", "http://\($0)"]) }
    let display = try Display(["--endpoints", addresses[0]])
    try display.type("put /x 1\rconnect \(addresses[1])\rundo\r", until: "this session wrote to \(addresses[0])")
    try display.type("connect \(addresses[0])\rundo\r", until: "[y/N] ")
    try display.type("y\r", until: "undid `put`: 1 key")

    try display.home.write("context prod --endpoints \(addresses[0]) --readonly\n", to: ".etchrc")
    let variables = ["HOME": display.home.path]
    let warning = "warning: writing to a cluster that is marked read-only in context prod\n"
    for (address, words, errors) in [
      (0, ["put", "a", "1"], warning), (0, ["-c", "put a 1", "-c", "del a"], warning),
      (0, ["--batch", "-c", "put a 1"], warning),
      (0, ["get", "a"], ""), (1, ["put", "a", "1"], ""),
    ] {
      let output = try await Program.run(
        Program.etch, ["--endpoints", addresses[address]] + words, environment: variables)
      #expect(output.status == 0 && output.errorText == errors, "\(words)")
    }
    withExtendedLifetime(nodes) {}
  }

  @Test("edit points at a mistake, and merges another client's change into the next try")
  func editing() throws {
    let address = "127.0.0.1:\(FreePort.pick())"
    let display = try Display(["--listen", "http://\(address)"])
    try display.home.write("\(ScriptedEditor.command(sed: "s/80,/81/")) $1", to: "editor")
    try display.type(#"put /j {"host":"a","port":80,"tls":true}"# + "\redit /j\r", until: "edit again? [Y/n] ")
    try display.expect(
      """
      line 4: invalid character '"' after object key:value pair
          "port": 81
          "tls": true
          ^
      edit again? [Y/n]
      """)
    let theirs =
      #"\#(Program.etch) --endpoints \#(address) put /j '{"host":"b","port":80,"tls":true}' >/dev/null"#
    try display.home.write("\(ScriptedEditor.command(sed: "s/81/81,/")) $1; \(theirs)", to: "editor")
    try display.type("\r", until: "in revision 3: host a → b")
    try display.wait(for: "with the key's current value and edit again? [Y/n] ")
    try display.home.write("true", to: "editor")
    try display.type("\r", until: "write the merged value? [y/N] ")
    try display.type("y\r", until: "~ /j port 80 → 81\r\n")
    try display.type("get /j\r", until: #"{"host":"b","port":81,"tls":true}"#)
  }
}
