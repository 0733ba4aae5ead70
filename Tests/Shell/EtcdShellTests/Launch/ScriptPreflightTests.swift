import TestSupport
import Testing

@Suite("A usage error is found before a file starts", .timeLimit(.minutes(5)))
struct ScriptPreflightTests {
  private let folder = TemporaryFolder()

  private func run(_ lines: String, as command: String = "etch --nodes 1 -f job") async throws -> Program.Output {
    try folder.write("put /ran 1\n\(lines)\n", to: "job")
    try folder.write("echo a\nputt /a 1\n", to: "bad")
    return try await folder.bash(command)
  }

  @Test(
    "Both checks give the error of a real run",
    arguments: [
      "etcdctl del /a /b --prefix", "del /a /b", "get -r /a /b", "etcdctl watch /a /b --prefix -- true",
      "etcdctl put /a 1 --ignore-value", "put /a 1 --if-absent --if-rev 2", "etcdctl lease grant soon", "grep 'a('",
      "etcdctl elect e", "ls -r --prefix /a", "etcdctl snapshot restore a.db --mark-compacted",
      "etch cd /ran\netcdctl get /a --keys-only --count-only", "put /a 2 --ttl 30s --ignore-lease",
      "putt /b 1", "put /b $unset", "txn\n\nput /b $unset\n\n", "txn <<E\n\nput /b $unset\n\nE", "put /b 1;",
      "put /b 1 2", "txn\n\nput /b it's\n\n\nputt /b 1",
      "put /b <<E\n1\nE \nE", "let v = get /ran/a\nptu /b $v", "let v = get /ran/a\nput /b $v --prefx",
      "assert cuont(/a/) = 0", "txn if mod(/a) = 0 put /a 1",
      "let v = get /ran/a\nif [ \"$v\" = 1 ]; then", "source missing", "ls /ran | each k source bad", "time source bad",
      "let v = get -r /a /b", "let v = echo 1\nlet c = echo del\ntime $c /ran",
      "role grant-permission r read /a /b --prefix", "export /ran out --format folder --prune --exclude x",
      "let k = echo /ran/a\nget $k > old.txt\nsource bad", "etcdctl put /b 1\netcdctl put /c 1\nputt /b 1",
    ])
  func caught(lines: String) async throws {
    let script = "put /ran/a 1\n\(lines)"
    // A pipe can't be read twice, so it runs without a check.
    let real = try await run(script, as: "cat job | etch --nodes 1")
    let message = try #require(real.errorText.firstMatch(of: /(?m)^\S+:\d+:\d+(: .*)/)).1
    #expect(real.text.hasPrefix("OK\n"))
    for command in ["etch --nodes 1 -f job", "etch --nodes 1 < job", "etch --check -f job"] {
      let checked = try await run(script, as: command)
      #expect(
        checked.status == real.status && checked.text.isEmpty && checked.errorText.contains(message), "\(checked)")
    }
  }

  @Test(
    "An endpoint from a variable is compared only in the real run",
    arguments: [
      "etcdctl --endpoints=$ep get /ran", "ETCDCTL_ENDPOINTS=$ep etcdctl get /ran", "ETCDCTL_ENDPOINTS=$ep get /ran",
    ])
  func endpointFromVariable(line: String) async throws {
    let command = "etch --nodes 1 -- etch -f job"
    let output = try await run("ep=$ETCDCTL_ENDPOINTS\nput /a/$ep 1\n\(line)", as: command)
    #expect(output.status == 0 && output.text.hasSuffix("/ran\n1\n"), "\(output)")
  }

  @Test(arguments: [
    "let n = echo 9\nget /ran --min-mod-rev 2 --max-mod-rev $n", "exit 0\ndel /a /b", "watch /a --rev now &",
    "assert --fails put /ran 2 --if-absent", "put /ran 2\ndiff /ran 2 3\nlog /ran 2",
    "etcdctl get /ran --count-only -w fields", "etcdctl del /a /b --range", "repeat 0 put /b 1 --ttl 0",
    "role add r\nrole grant-permission r read '' /b --prefix",
    "txn\nmod(\"/ran\") > \"0\"\n\nput /b it's\n\nfail\n\nput /c 1", "user add joe --interactive=false\nsecret",
    "import -\n{\"a\": 1}", "!echo 'let v = echo 1' > more\nsource more\nput /b $v",
    "put /doc <<'E'\netcdctl get /a\nE\ncp /doc /copy", "assert --fails :set output none",
    "keys / | each k let last = get $k\nput /b $last",
    "let f = echo json\nget /ran -w $f", "let h = echo healthy\nassert cluster(health) = $h",
    "let t = echo mod\nassert $t(/ran) > 0", "let f = echo more\nput /s 'echo 1'\nget /s > $f\nsource more",
    "assert --fails source missing", "keys /none | each k :set output none",
    "assert --fails source bad", "let d = echo /ran\ndel -r $d/x",
    "alias g get /ran --min-mod-rev 2 --max-mod-rev $n\nlet n = echo 9\nrepeat 2 g",
    "put /s 'echo 1'\nget /s > \"$PWD/more\"\nsource more", "keys /none | each k source job",
    "let c = echo 'version(/ran) > 0'\nlet k = echo /ran\nassert version($k) = 1 and value($k) != $c",
  ])
  func letThrough(lines: String) async throws {
    let output = try await run(lines)
    #expect(output.status == 0, "\(output)")
  }

  @Test("An empty variable is found before the first line, and a dry run may write in read-only mode")
  func settings() async throws {
    let refused = try await run("del --prefix /t/$name", as: "etch --nodes 1 -v name= -f job")
    #expect(refused.status == 128 && refused.text.isEmpty, "\(refused)")
    #expect(try await run(":set readonly on\nput /a $v", as: "etch --nodes 1 -v v=1 --dry-run -f job").status == 0)
  }

  @Test(
    "A misspelt comparison is found beside a variable, whose made-up value is not shown",
    arguments: [
      "let d = echo /ran/\nassert cuont($d) = 2", "let v = get /ran\nassert cuont(/a/) = $v",
      "keys /ran | each k assert cuont($k) = 2",
    ], ["--nodes 1", "--check"])
  func comparisonWithVariable(lines: String, flags: String) async throws {
    let output = try await run(lines, as: "etch \(flags) -f job")
    #expect(output.text.isEmpty && output.errorText.contains("cuont(…) (unknown target cuont)"), "\(output)")
  }

  @Test("--check still reads files after a line that writes one")
  func fileAfterOutput() async throws {
    let lines = "let day = echo mon\nexport /ran backup-$day.ndjson\nimport missing.yaml --into /app"
    let output = try await run(lines, as: "etch --check -f job")
    #expect(output.status == 6 && output.errorText.hasPrefix("job:4:"), "\(output)")
  }

  @Test("Only the line right after `login` may be its password")
  func lineAfterPasswordLine() async throws {
    let output = try await run("login root\nput /b 1\nptu /b 1")
    #expect(output.errorText.hasPrefix("job:4:1: unknown command"), "\(output)")
  }

  @Test("The check leaves a named pipe to the script")
  func namedPipe() async throws {
    let output = try await run("source lines", as: "mkfifo lines; echo 'echo piped' > lines & etch --nodes 1 -f job")
    #expect(output.status == 0 && output.text == "OK\npiped\n", "\(output)")
  }

  @Test(arguments: ["FILE=a b", "FILE=`date`", "export FILE=a.db", "let FILE=a.db", "for FILE in a b; do"])
  func oneMistakeGivesOneError(assignment: String) async throws {
    let errors = try await run("\(assignment)\nsnapshot save $FILE\necho $FILE", as: "etch --check -f job").errorText
    #expect(errors.matches(of: /(?m)^job:\d+/).map(\.0) == ["job:2"], "\(errors)")
  }

  @Test(
    "A line that may be a password is not quoted",
    arguments: ["login root\nRootPw777", "login root\nRootPw777 two", "echo a\nRootPw777", "echo a\nRootPw777=="],
    ["--nodes 1", "--check", "--nodes 1 --dry-run", "--nodes 1 --keep-going --echo"])
  func possiblePassword(lines: String, flags: String) async throws {
    let output = try await run(lines, as: "etch \(flags) -f job")
    #expect(output.errorText.contains("job:3:1: ") && !output.errorText.contains("RootPw"), "\(output)")
  }

  @Test func keepGoingStillRunsTheOtherLines() async throws {
    #expect(try await run("del /a /b", as: "etch --nodes 1 --keep-going -f job").text.hasPrefix("OK\n"))
  }
}
