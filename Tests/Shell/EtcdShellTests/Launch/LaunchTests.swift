import Foundation
import TestSupport
import Testing

@testable import Connections
@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import ShellTerminal
@testable import ShellTestSupport

@Suite("Command line arguments", .timeLimit(.minutes(5)))
struct LaunchTests {
  static func describe(_ source: ScriptSource) -> String {
    switch source {
    case .standardInput: "stdin"
    case .file(let path): "file \(path)"
    case .lines(let lines): "lines " + lines.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " | ")
    }
  }

  static func describe(_ way: Launch.Mode) -> String {
    switch way {
    case .prompt: "prompt"
    case .script(let sources): sources.map(describe).joined(separator: ", ")
    case .oneShot(let words): "one-shot " + words.map(\.text).joined(separator: " ")
    case .usage: "usage"
    case .manual: "manual"
    }
  }

  @Test(
    "The arguments choose between prompt, script and one-shot, and between local and remote nodes",
    arguments: [
      ("", "prompt", Launch.Node.memory), ("--data-dir d", "prompt", .durable(directory: "d")),
      ("--endpoints a:1", "prompt", .remote), ("-f x", "file x", .memory), ("-f -", "stdin", .memory),
      ("-c 'put a 1' -c 'get a'", "lines put a 1 | get a", .memory), ("put a b", "one-shot put a b", .remote),
      ("--data-dir=d put a b", "one-shot put a b", .durable(directory: "d")),
      ("get a --endpoints b:1 --prefix", "one-shot get a --prefix", .remote),
      ("put a -- --endpoints", "one-shot put a -- --endpoints", .remote),
      ("echo --endpoints", "one-shot echo --endpoints", .remote), ("--help", "usage", .memory),
      ("completions zsh", "one-shot completions zsh", .remote), ("manual", "manual", .memory),
      ("watch", "one-shot watch", .remote), ("./x -v a=1 --endpoints a:1", "file ./x", .remote),
      ("-f x -c a -c b -f y -c c", "file x, lines a | b, file y, lines c", .memory),
      ("--dry-run del a", "one-shot del --dry-run a", .remote),
      ("--from-snapshot f", "prompt", .copy(snapshot: "f", directory: nil)),
      ("--from-snapshot f --data-dir d get a", "one-shot get a", .copy(snapshot: "f", directory: "d")),
      ("--nodes 3", "prompt", .cluster(nodeCount: 3, directory: nil)),
      ("--nodes 5 --data-dir d lab status", "one-shot lab status", .cluster(nodeCount: 5, directory: "d")),
      ("--version", "one-shot version", .remote), ("--help get", "one-shot help get", .remote),
    ])
  func ways(_ line: String, _ way: String, _ node: Launch.Node) throws {
    let launch = try Launch.parse(line)
    #expect(Self.describe(launch.mode) == way)
    #expect(launch.node == node)
  }

  @Test(
    "A command's flags may stand before its name or between its two words, under every name",
    arguments: [
      ("endpoint --cluster health", "endpoint health", "cluster"),
      ("--cluster=true endpoint health", "endpoint health", "cluster"),
      ("--cluster endpoint health", "endpoint health", "cluster"), ("--prefix=true get /a", "get", "prefix"),
      ("--consistency s get /a", "get", "consistency"), ("--lease 0 put /a 1", "put", "lease"),
      ("-w json --limit 3 get /a", "get", "limit"), ("--interactive=false user add u", "user add", "interactive"),
    ])
  func earlyFlags(_ line: String, _ command: String, _ flag: String) throws {
    for program in ["etch", "etcdctl"] {
      let launch = try Launch.parse(line, program: program)
      guard case .oneShot(let words) = launch.mode else { throw ShellError("no one-shot") }
      let parsed = try launch.table.parse(words)
      #expect(parsed.command.name == command)
      #expect(parsed.flags.isGiven(try #require(parsed.command.flags.first { $0.name == flag })))
    }
  }

  @Test("Endpoints given in several flags add up, and replace those of the variable")
  func severalEndpoints() throws {
    let launch = try Launch.parse("--endpoints a:1,b:1 get a --endpoints c:1", ["ETCDCTL_ENDPOINTS": "d:1"])
    #expect(launch.connection.endpoints == ["a:1", "b:1", "c:1"])
  }

  @Test("Flags for DNS discovery have no effect without a domain, and with one the nodes are remote")
  func discovery() throws {
    let without = try Launch.parse(
      "get a", ["ETCDCTL_INSECURE_DISCOVERY": "true", "ETCDCTL_DISCOVERY_SRV_NAME": "prod"])
    #expect(without.connection.endpoints == Connection.defaultEndpoints)
    let with = try Launch.parse("--discovery-srv example.com --discovery-srv-name prod")
    #expect(with.node == .remote)
    #expect(with.connection.discovery.domain == "example.com")
    #expect(with.connection.discovery.cluster == "prod")
  }

  @Test("Only etcdctl waits for a server that hasn't started")
  func firstContact() throws {
    #expect(try Launch.parse("get a", program: "etcdctl").connection.followsEtcdctl)
    #expect(try !Launch.parse("get a").connection.followsEtcdctl)
    #expect(try !Launch.parse("get a", ["ETCDCTL_API": "2"], program: "etcdctl").connection.followsEtcdctl)
  }

  @Test(
    "Quotes and carriage returns that files leave around a variable's value are removed",
    arguments: ["\"http://a:1\"", "'http://a:1'", "http://a:1\r", "\"http://a:1\"\r", " http://a:1 "])
  func wrappedVariable(value: String) throws {
    #expect(try Launch.parse("", ["ETCDCTL_ENDPOINTS": value]).connection.endpoints == ["http://a:1"])
    let other = try Launch.parse("", ["ETCDCTL_CACERT": "\"/ca\"\r", "ETCDCTL_PASSWORD": "\"x\"\r"]).connection
    #expect(other.caFile == "/ca" && other.password == "\"x\"")
  }

  @Test("With ETCDCTL_API=2, the variables of etcdctl v2 are used; otherwise, a warning lists the current ones")
  func variablesOfVersion2() throws {
    func endpoints(_ variables: [String: String]) throws -> [String] {
      let all = variables.merging(["ETCDCTL_API": "2"]) { $1 }
      let launch = try Launch.parse("ls", all, program: "etcdctl")
      #expect(launch.warnings.isEmpty)
      return launch.connection.endpoints
    }
    #expect(try endpoints(["ETCDCTL_PEERS": "a:1"]) == ["a:1"])
    #expect(try endpoints(["ETCDCTL_PEERS": "a:1", "ETCDCTL_ENDPOINT": "b:1"]) == ["b:1"])
    #expect(try endpoints(["ETCDCTL_PEERS": "a:1", "ETCDCTL_ENDPOINTS": "c:1"]) == ["c:1"])
    #expect(
      try Launch.parse("--endpoints b:1 get a", ["ETCDCTL_PEERS": "a:1"]).warnings.map(\.problem.message)
        == ["ETCDCTL_PEERS is ignored unless ETCDCTL_API=2; use ETCDCTL_ENDPOINTS"])
  }

  @Test(
    "Commands that use no node need neither certificates nor a password",
    arguments: [
      ("version", true), ("help", true), ("user --help", true), ("snapshot status f", true),
      ("snapshot restore f", true), ("defrag --data-dir d", true), ("bogus", true), ("defrag", false),
      ("get a", false), ("snapshot save f", false),
    ])
  func offline(_ line: String, _ needsNoNode: Bool) throws {
    #expect(try Launch.parse(line, program: "etcdctl").needsNoNode == needsNoNode)
  }

  @Test("Flags override a context from ~/.etchrc")
  func contexts() throws {
    let home = TemporaryFolder()
    try home.write(
      """
      context prod --endpoints a:1,b:1 --user alice --command-timeout 9s
      alias ll lease list -l
      context dev --endpoints c:1
      """, to: ".etchrc")
    let variables = ["HOME": home.path, "ETCDCTL_ENDPOINTS": "d:1"]
    let prod = try Launch.parse("--context prod get a", variables)
    #expect(prod.connection.endpoints == ["a:1", "b:1"] && prod.connection.user == "alice" && prod.node == .remote)
    let other = try Launch.parse("get a --context dev --user me:x", variables)
    #expect(other.connection.endpoints == ["c:1"] && other.connection.user == "me")
    #expect(try Launch.parse("get a", variables).connection.endpoints == ["d:1"])
    #expect(throws: ShellError.self) { try Launch.parse("--context pro get a", ["HOME": "/nonexistent"]) }
    #expect(throws: ShellError.self) { try Launch.parse("--context dev --data-dir d", variables) }
    try home.write("context prod --user x", to: ".etchrc")
    let broken = #expect(throws: ShellError.self) { try Launch.parse("--context prod get a", variables) }
    #expect(broken?.message == "\(home.path)/.etchrc:1:9: the context prod has no endpoint")
  }

  @Test("The contexts of ~/.etchrc are found however it was saved, and one that is not in UTF-8 is refused")
  func savedForms() throws {
    let home = TemporaryFolder()
    func endpoints(_ bytes: [UInt8]) throws -> [String] {
      try Data(bytes).write(to: URL(filePath: home.file(".etchrc")))
      return try Launch.parse("--context two get a", ["HOME": home.path]).connection.endpoints
    }
    let text = "# ü\rcontext one --endpoints a:1\rcontext two --endpoints b:1\r"
    #expect(try endpoints(Array(text.utf8)) == ["b:1"])
    #expect(try endpoints([0xff, 0xfe] + text.utf16.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }) == ["b:1"])
    let error = #expect(throws: ShellError.self) {
      try endpoints(Array("context two --endpoints b:1 --user j".utf8) + [0xfc] + Array("rgen\n".utf8))
    }
    #expect(error?.message.hasSuffix(":1:36: j\\xfcrgen is not in UTF-8") == true, "\(error?.message ?? "")")
  }

  @Test("use also names the lines of ~/.etchrc that define no context")
  func listsFailures() async throws {
    let home = TemporaryFolder()
    let file = try home.write("context one --endpoints a:1\ncontext two --endpoint b:1\n", to: ".etchrc")
    let output = try await Program.run(Program.etch, ["-c", "use"], environment: ["HOME": home.path])
    #expect(output.text == "one, a:1, , \n" && output.status == 0)
    #expect(output.errorText == "\(file):2:13: unknown flag: --endpoint\n  remedy: did you mean --endpoints?\n")
  }

  @Test("An invalid line of ~/.etchrc doesn't affect other contexts, and is reported when its own is used")
  func wrongContext() throws {
    let home = TemporaryFolder()
    let file = try home.write(
      """
      \u{FEFF}context one --endpoints a:1
      context two --endpoint b:1
      put $'\\q' x
      context three --endpoints c:1 --cacert ~/ca.pem
      context four --endpoints d:1
      context four --endpoints ,
      put 'never closed
      """, to: ".etchrc")
    func connection(_ name: String) throws -> Connection {
      try Launch.parse("--context \(name) get a", ["HOME": home.path]).connection
    }
    #expect(try connection("one").endpoints == ["a:1"])
    let three = try connection("three")
    #expect(three.endpoints == ["c:1"])
    #expect(three.caFile == ProcessInfo.processInfo.environment["HOME"]! + "/ca.pem")
    let two = #expect(throws: ShellError.self) { try connection("two") }
    #expect(two?.message == "\(file):2:13: unknown flag: --endpoint")
    let four = #expect(throws: ShellError.self) { try connection("four") }
    #expect(four?.message.hasPrefix("\(file):6:") == true)
    let five = #expect(throws: ShellError.self) { try connection("five") }
    #expect(five?.cause?.hasPrefix("\(file):3:") == true)
  }

  @Test(
    "A context takes only its user's password from the variables, on the command line and with `use`",
    arguments: [
      ("prod", ["ETCDCTL_PASSWORD": "pw"], "pw"), ("prod", ["ETCDCTL_USER": "alice:pw"], "pw"),
      ("prod", ["ETCDCTL_USER": "root:rootpw"], nil),
      ("prod", ["ETCDCTL_USER": "root", "ETCDCTL_PASSWORD": "rootpw"], nil),
      ("dev", ["ETCDCTL_USER": "root:rootpw"], nil),
    ] as [(String, [String: String], String?)])
  func contextAndVariables(_ name: String, _ variables: [String: String], _ password: String?) async throws {
    let home = TemporaryFolder()
    try home.write("context prod --endpoints a:1 --user alice\ncontext dev --endpoints a:1\n", to: ".etchrc")
    let others = [
      "HOME": home.path, "ETCDCTL_ENDPOINTS": "c:1", "ETCDCTL_CACERT": "/ca", "ETCDCTL_INSECURE_TRANSPORT": "false",
    ]
    let launch = try Launch.parse("--context \(name)", variables.merging(others) { $1 })
    var expected = Connection()
    expected.endpoints = ["a:1"]
    (expected.user, expected.password) = (name == "prod" ? "alice" : nil, password)
    expected.define(asContext: name)
    #expect(launch.connection == expected)
    #expect(launch.connection.arguments() == ["--context", name])

    let session = Session(
      node: Session.Node(etcd: StubEtcd(), name: "memory", kind: .memory),
      console: Console(sink: CapturedSession.Sink()), input: CapturedSession.NoInput(), mode: .script, table: .standard,
      startupFile: launch.startupFile, credentials: launch.credentials
    ) { _ in Session.Node(etcd: StubEtcd(), name: "a:1", kind: .remote) }
    try await session.run(Statement(words: [Word("use"), Word(name)]))
    #expect(session.connection == expected)
  }

  @Test("A read-only context protects its cluster, and no other")
  func readOnlyContext() async throws {
    let home = TemporaryFolder()
    try home.write(
      "context prod --endpoints a:1 --readonly --color red\ncontext dev --endpoints b:1\n", to: ".etchrc")
    let launch = try Launch.parse("--context prod", ["HOME": home.path])
    #expect(launch.settings.isReadOnly)
    #expect(try Launch.parse("--context prod --endpoints c:1", ["HOME": home.path]).settings.isReadOnly)
    #expect(try !Launch.parse("--context dev", ["HOME": home.path]).settings.isReadOnly)
    #expect(try Launch.parse("--context dev --readonly", ["HOME": home.path]).settings.isReadOnly)
    #expect(try launch.connection.open(Console(sink: CapturedSession.Sink())).style == "1;97;41")

    let session = Session(
      node: Session.Node(etcd: StubEtcd(), name: "memory", kind: .memory),
      console: Console(sink: CapturedSession.Sink()), input: CapturedSession.NoInput(), mode: .script, table: .standard,
      startupFile: launch.startupFile
    ) { _ in Session.Node(etcd: StubEtcd(), name: "a:1", kind: .remote) }
    for (name, isReadOnly) in [("prod", true), ("dev", false), ("prod", true)] {
      try await session.run(Statement(words: [Word("use"), Word(name)]))
      #expect(session.settings.isReadOnly == isReadOnly)
    }
    let refusal = await #expect(throws: ShellError.self) {
      try await session.run(Statement(words: ["put", "/a", "1"].map { Word($0) }))
    }
    #expect(refusal?.message == "put can modify the cluster, but this session is read-only")
  }

  @Test("A context chosen by a variable is combined with the other variables, but keeps its user to itself")
  func contextAmongVariables() throws {
    let home = TemporaryFolder()
    try home.write("context prod --endpoints a:1 --user alice\n", to: ".etchrc")
    let variables = ["HOME": home.path, "ETCDCTL_CONTEXT": "prod", "ETCDCTL_ENDPOINTS": "c:1"]
    let connection = try Launch.parse("", variables).connection
    #expect(connection.endpoints == ["c:1"] && connection.user == nil)
  }

  @Test(
    "No password is read from standard input if the command reads it",
    arguments: [
      ("put a", true), ("put a b", false), ("put a --ignore-value", false), ("get a", false), ("txn", true),
      ("import -", true), ("import f", false), ("watch -i", true), ("watch a", false), ("user add joe", false),
      ("-c 'put a'", false), ("-f -", true),
    ])
  func standardInput(line: String, isTaken: Bool) throws {
    #expect(try Launch.parse(line).readsStandardInput == isTaken)
  }

  @Test("A token replaces the user, and a user the token that a variable has")
  func token() throws {
    let variables = ["ETCDCTL_USER": "root:x", "ETCDCTL_AUTH_JWT_TOKEN": "a.b.c"]
    let fromVariable = try Launch.parse("get a", variables).connection
    #expect(fromVariable.token == "a.b.c" && fromVariable.user == nil)
    let fromFlag = try Launch.parse("get a --auth-jwt-token d.e.f", ["ETCDCTL_USER": "root:x"]).connection
    #expect(fromFlag.token == "d.e.f" && fromFlag.user == nil)
    let user = try Launch.parse("--user joe:y get a", variables).connection
    #expect(user.token == nil && user.user == "joe" && user.password == "y")
  }

  @Test("A password given together with a user is not used for another user")
  func passwordOfUser() throws {
    let variables = ["ETCDCTL_USER": "root:rootpw"]
    #expect(try Launch.parse("--user joe", variables).connection.password == nil)
    #expect(try Launch.parse("--user root", variables).connection.password == "rootpw")
    let separate = ["ETCDCTL_USER": "root", "ETCDCTL_PASSWORD": "x"]
    #expect(try Launch.parse("--user joe", separate).connection.password == "x")
  }

  @Test("Without a terminal, standard input is a script")
  func standardInput() throws {
    #expect(Self.describe(try Launch.parse("", isInteractive: false).mode) == "stdin")
  }

  @Test(
    "A watch without a key uses etcdctl's variables",
    arguments: [
      ("watch", "one-shot watch /k"), ("watch --prefix", "one-shot watch /k --prefix"),
      ("watch -- echo", "one-shot watch /k -- echo"), ("watch /other", "one-shot watch /other"),
      ("get a", "one-shot get a"),
    ])
  func watchedKey(_ line: String, _ way: String) throws {
    #expect(Self.describe(try Launch.parse(line, ["ETCDCTL_WATCH_KEY": "/k"]).mode) == way)
    #expect(try Launch.parse(line, ["ETCDCTL_WATCH_KEY": "/k"]).warnings.isEmpty)
  }

  @Test("The server name for TLS can be set by a flag anywhere on the line, or by a variable")
  func serverName() throws {
    let environment = ["ETCDCTL_SERVER_NAME": "a.example"]
    #expect(try Launch.parse("", environment).connection.serverName == "a.example")
    let flagged = try Launch.parse("get k --server-name b.example --prefix", environment)
    #expect(flagged.connection.serverName == "b.example")
    #expect(Self.describe(flagged.mode) == "one-shot get k --prefix")
    #expect(throws: ShellError.self) { try Launch.parse("--server-name ''") }
  }

  @Test("Flags override variables")
  func variables() throws {
    let environment = [
      "ETCDCTL_ENDPOINTS": "a:1, b:2", "ETCDCTL_USER": "root:se:cret", "ETCDCTL_COMMAND_TIMEOUT": "1m",
      "ETCDCTL_WRITE_OUT": "json", "ETCDCTL_HEX": "true", "ETCDCTL_CACERT": "/ca", "ETCDCTL_API": "3",
      "ETCDCTL_INSECURE_SKIP_TLS_VERIFY": "true", "ETCDCTL_CERT": "",
    ]
    let launch = try Launch.parse("", environment)
    #expect(launch.node == .remote)
    #expect(launch.connection.endpoints == ["a:1", "b:2"])
    #expect(launch.connection.user == "root")
    #expect(launch.connection.password == "se:cret")
    #expect(launch.connection.commandTimeout == .seconds(60))
    #expect(launch.connection.caFile == "/ca")
    #expect(launch.connection.certificateFile == nil)
    #expect(launch.connection.skipsVerification)
    #expect(launch.settings.format == .json)
    #expect(launch.settings.isHex)
    #expect(launch.warnings.isEmpty)

    let flagged = try Launch.parse("--endpoints c:3 --user joe --password x -w fields --hex=false get a", environment)
    #expect(flagged.connection.endpoints == ["c:3"])
    #expect(flagged.connection.user == "joe")
    #expect(flagged.connection.password == "x")
    #expect(flagged.settings.format == .fields)
    #expect(!flagged.settings.isHex)
    #expect(try Launch.parse("--data-dir d", environment).node == .durable(directory: "d"))
  }

  @Test("An embedded node listens at the given address, also for a single command and despite variables")
  func listens() throws {
    let environment = ["ETCDCTL_ENDPOINTS": "a"]
    for line in ["--listen http://127.0.0.1:1,unix:///s", "--listen http://127.0.0.1:1,unix:///s get a"] {
      let launch = try Launch.parse(line, environment)
      #expect(launch.embedded.addresses == ["http://127.0.0.1:1", "unix:///s"])
      #expect(launch.node == .memory)
    }
    #expect(try Launch.parse("--listen http://127.0.0.1:1 --data-dir d").node == .durable(directory: "d"))
  }

  @Test("An unknown ETCDCTL variable causes a warning")
  func mistypedVariable() throws {
    #expect(
      try Launch.parse("", ["ETCDCTL_ENDPONTS": "a"]).warnings.map(\.problem.message)
        == ["ETCDCTL_ENDPONTS is not a known environment variable; did you mean ETCDCTL_ENDPOINTS?"])
  }

  @Test("Under the name etcdctl, the program behaves like etcdctl")
  func standIn() throws {
    #expect(try Launch.parse("get a", program: "/usr/bin/etcdctl").program == .etcdctl)
    #expect(try Launch.parse("get a").program == .etch)
    #expect(Self.describe(try Launch.parse("", program: "etcdctl").mode) == "one-shot help")
    #expect(Self.describe(try Launch.parse("get --help", program: "etcdctl").mode) == "one-shot get --help")
    let refused = #expect(throws: ShellError.self) { try Launch.parse("--data-dir d", program: "etcdctl") }
    #expect(refused?.message == "unknown flag: --data-dir")
  }

  @Test(
    "Impossible arguments are refused",
    arguments: [
      (
        "--endpoints a --data-dir d", 128,
        "--data-dir and --endpoints cannot be combined"
      ),
      ("-c 'get a' get a", 128, "a command cannot be combined with -c or -f"),
      ("./x y", 128, "unexpected argument \"y\" after the script's path"),
      ("--atomic", 128, "--atomic requires a script"),
      ("--endpoints ,", 128, "--endpoints contains no address"),
      ("--data-dir ''", 128, "--data-dir requires a path, but its value is empty"),
      ("--nodes 2", 128, "--nodes must be 1, 3, 5 or 7"),
      ("--config-file a --config-file b", 128, "--config-file takes only one file"),
      (
        "--nodes 3 --endpoints a", 128,
        "--nodes and --endpoints cannot be combined"
      ),
      (
        "--listen http://127.0.0.1:2379 --endpoints a", 128,
        "--listen and --endpoints cannot be combined"
      ),
      ("--listen ,", 128, "--listen contains no address"),
      ("--data-dir d serve --name x", 128, "`serve` must come first, followed by its flags"),
      (
        "--dial-timeout x get a", 1,
        "invalid argument \"x\" for \"--dial-timeout\" flag: time: invalid duration \"x\""
      ),
      ("--bogus", 1, "unknown flag: --bogus"), ("-c", 1, "flag needs an argument: 'c' in -c"),
      ("get a --endpoints", 1, "flag needs an argument: --endpoints"),
    ] as [(String, Int32, String)])
  func refused(_ line: String, _ status: Int32, _ message: String) {
    let error = #expect(throws: ShellError.self) { try Launch.parse(line) }
    #expect(error?.message == message)
    #expect(error?.status == status)
  }
}
