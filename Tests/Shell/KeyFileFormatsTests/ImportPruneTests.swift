import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellTestSupport

/// The store begins with /app=0 /app/a=2 /app/b=1 /apple=1.
@Suite("Keys as files", .timeLimit(.minutes(5)))
struct ImportPruneTests {
  private let folder = TemporaryFolder()

  private func after(_ lines: String, _ files: [String: String] = [:], isTyped: Bool = false) async throws -> Aftermath
  {
    for (name, text) in files {
      let parent = URL(filePath: folder.file(name)).deletingLastPathComponent()
      try FileManager.default.createDirectory(at: parent, withIntermediateDirectories: true)
      try folder.write(text, to: name)
    }
    var after = try await Aftermath(lines.replacing("%", with: folder.path + "/"), isTyped: isTyped)
    after.output.replace(folder.path + "/", with: "%")
    after.errors.replace(folder.path + "/", with: "%")
    return after
  }

  @Test("--prune deletes what the source lacks, and undo takes all of it back")
  func prunes() async throws {
    let line = "import %f.yaml --into /app --prune"
    let pruned = try await after(line, ["f.yaml": "a: 2\nc: 3\n"])
    #expect(pruned.keys == "/app=0 /app/a=2 /app/c=3 /apple=1")
    #expect(pruned.output == "2 keys: 1 new, 0 changed, 1 unchanged; 1 deleted\n")
    #expect(pruned.errors == "deleted: /app/b\n")
    #expect(try await after(line + "\nundo", isTyped: true).keys == Aftermath.untouched)
    #expect(try await after("diff --with %f.yaml --into /app --prune --keys-only").output == "+ /app/c\n- /app/b\n")
    #expect(try await after("diff --with %f.yaml --into /app --keys-only").output == "+ /app/c\n")
    #expect(try await after("diff /app/ --with %f.yaml --into /app --keys-only").output == "+ /app/b\n- /app/c\n")
    #expect(try await after("import %f.yaml /app/a --into /app --prune").keys == Aftermath.untouched)
  }

  @Test("Keys with a lease stay as they are, and are drift if the source has them with another lease or none")
  func leases() async throws {
    let (puts, flags) = ("put /app/x 1 --ttl 1h\nput /app/y 1 --ttl 1h\n", "%f.yaml --into /app --prune")
    let pruned = try await after(
      puts + "import \(flags) --skip-leased\ndiff --exit-code --with \(flags) --skip-leased", ["f.yaml": "a: 2\ny: 1\n"]
    )
    #expect(pruned.keys == "/app=0 /app/a=2 /app/x=1 /app/y=1 /apple=1" && !pruned.errors.contains("Error"))
    #expect(pruned.errors.hasPrefix("skipped 2 keys with a lease: /app/x /app/y\n"))
    let refused = try await after(
      puts + "import \(flags)", ["f.yaml": "a: 2\ny: 2\n"])
    #expect(refused.keys.contains("/app/b=1 /app/x=1 /app/y=1"))
    #expect(refused.errors.contains("Error: %f.yaml would change keys that are attached to a lease: /app/y\n"))
    let review = try await after(puts + "diff --keys-only --with \(flags)")
    #expect(
      review.output.hasSuffix("~ /app/y\n- /app/b\n") && review.errors.contains("Error: the import would be refused"))
    let unasked = try await after(puts + "import %f.yaml --into /app", ["f.yaml": "a: 2\ny: 2\n"])
    #expect(
      unasked.keys.contains("/app/y=1") && unasked.errors.contains("these keys would lose their leases: /app/y\n"))
    let same = try await after(puts + "import %f.yaml --into /app\nassert lease(/app/y) != 0", ["f.yaml": "y: 1\n"])
    #expect(same.errors.contains("would lose their leases: /app/y\n"))
    let restart = puts + "export /app/y %y.ndjson\nput /app/y VALUE --ttl 2h\nimport %y.ndjson"
    let restarted = try await after(restart.replacing("VALUE", with: "1"))
    #expect(restarted.errors.contains("would lose their leases: /app/y\n"), "\(restarted)")
    let changed = try await after(restart.replacing("VALUE", with: "2"))
    #expect(changed.keys.contains("/app/y=2") && changed.errors.contains("would lose their leases: /app/y\n"))
    #expect(
      try await after(puts + "import %f.yaml --into /app --yes", ["f.yaml": "a: 2\ny: 2\n"]).errors
        == "warning: these keys are detached from their leases and will no longer expire: /app/y\n")
  }

  @Test("A key with a lease far into the source is left out, and fails the import only after the other keys")
  func lateLease() async throws {
    let lines = (1000..<4000).map { #"{"key":"/big/\#($0)","value":"1"}"# + "\n" }.joined()
    let late = try await after("put /big/3500 held --ttl 1h\nimport %f.ndjson", ["f.ndjson": lines])
    #expect(late.keys.contains("/big/3500=held") && late.keys.contains("/big/3999=1"))
    #expect(late.errors.contains("/big/3500; only the other keys were imported"), "\(late.errors)")
    let script = "put /big/3500 held --ttl 1h\n:set warnings-as-errors on\nimport %f.ndjson"
    let strict = try await after(script, ["f.ndjson": lines])
    #expect(!strict.keys.contains("/big/1000") && strict.errors.contains("would lose their leases"), "\(strict.errors)")
  }

  @Test("A value that the server refuses fails the import before anything is written")
  func largeValue() async throws {
    let refused = try await after(
      "import %f.env --into /app --prune", ["f.env": "a=5\nz=" + String(repeating: "x", count: 1_600_000) + "\n"])
    #expect(refused.keys == Aftermath.untouched)
    #expect(refused.errors.contains("etcdserver: request is too large: /app/z has 1600000 bytes"))
  }

  @Test("Deletions that need a transaction of their own wait until all other changes are made")
  func deletionsComeLast() async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.txn(TxnRequest([.put("/t/000", "old"), .put("/t/gone", "1")]))
    let file = try folder.write((0..<256).map { "\(String(format: "%03d", $0))=1\n" }.joined(), to: "f.env")
    let captured = CapturedSession(RacedEtcd(etcd, by: [.init("/t/255", "other")]))
    _ = try? await captured.run("import \(file) --into /t --prune")
    let keys = try await RestoredKey.all(on: etcd).map(\.key)
    #expect(keys.count == 130 && keys.last == "/t/gone".data)
    await etcd.close()
  }

  @Test("The key of a hidden file is left alone")
  func hidden() async throws {
    let pruned = try await after(
      "put /app/.h 1\nput /app/.d/x 1\nput /app/.hx 1\nimport %d --into /app --prune --max-delete 2",
      ["d/a": "2", "d/.h": "2", "d/.d/y": "2"])
    #expect(pruned.keys == "/app=0 /app/.d/x=1 /app/.h=1 /app/a=2 /apple=1")
  }

  @Test("A file that an export replaces keeps its mode", arguments: ["%d/a --format env", "%d --format folder"])
  func modes(target: String) async throws {
    let name = "d/a"
    _ = try await after("", [name: "old"])
    chmod(folder.file(name), 0o754)
    #expect(try await after("export /app/ \(target) --strip /app").errors == "")
    #expect(try FileManager.default.attributesOfItem(atPath: folder.file(name))[.posixPermissions] as? Int == 0o754)
    #expect(try folder.read(name) != "old")
  }

  @Test(
    "An empty, cut or foreign source prunes nothing, nor does a line without a target",
    arguments: [
      ("", "--into /app", "is empty"), ("{}", "--into /app", "is empty"), ("# a: 1", "--into /app", "has no keys"),
      (#"{"a": "2","#, "--into /app", "is never closed"),
      (#"{"message": "Not Found"}"#, "--into /app", "no key in common"),
      (#"{"kvs":[{"key":"L2FwcC9h","value":"MQ=="}],"more":true,"count":2}"#, "/app", "only 1 of 2 keys"),
      (#"{"key":"/app/a","value":"9"}"# + "\n" + #"{"error":"the export was cut short""#, "/app", "is never closed"),
      ("/app/a: 9", "/app/a /app/b", "no key at or below /app/b"),
      ("/app/a: 9", "--strip /ap --into /app", "no key below"),
      ("/app/a: 2\n/app/b: 1", "--into /app", "add --strip /app;"),
      ("a: 2\n---\nc: 1", "--into /app", "a second document"), ("a=2\0\0", "--into /app", "a zero byte"),
      ("a: 9", "--into /app/", "must not end in a slash"), ("a: 9", "/app --salvage", "cannot be combined"),
      ("/app/a: 9", "/app/", "specify it as '/app/*'"), ("a: 9", "a --into /app", "such as /app/a"),
      ("a: 9", "", "--prune needs"), ("a: 9", "--into ''", "--prune needs"),
      ("a: 9", "--into /", "keys in every directory"),
      ("a: 9", "--into /app/$none", "a variable is empty"),
      ("a=2\0\n", "--into /app --allow-incomplete", "a zero byte"), ("a: 5", "--into /app", "not end with a newline"),
      (#"{"key":"/app/a","value":"9"}"#, "/app", "not end with a newline"),
    ])
  func refusals(text: String, flags: String, reason: String) async throws {
    let refused = try await after("let none = echo ''\nimport %f \(flags) --prune", ["f": text])
    #expect(refused.keys == Aftermath.untouched && refused.errors.contains(reason), "\(refused)")
    #expect(refused.errors.contains("Error: "))
  }

  @Test(
    "A source without a final newline may prune if it is closed, deletes nothing, or is declared complete",
    arguments: [
      (#"{"a": 5}"#, ""), (#"[{"key": "a", "value": "5"}]"#, ""), ("a: 5\nb: 1", ""), ("a: 5", "--allow-incomplete"),
    ])
  func withoutNewline(text: String, flags: String) async throws {
    let pruned = try await after("import %f --into /app --prune \(flags)", ["f": text])
    #expect(pruned.keys.contains("/app/a=5") && !pruned.errors.contains("Error"), "\(pruned)")
  }

  @Test("Unattended, --prune deletes more than half of the keys only with --max-delete")
  func defaultLimit() async throws {
    let (put, flags) = ("put /app/c 1\n", "%f --into /app --prune")
    for line in ["import \(flags)", "import \(flags) --yes", "import \(flags) --allow-empty"] {
      let refused = try await after(put + line, ["f": "a: 5\n"], isTyped: line.hasSuffix("--yes"))
      #expect(refused.errors.contains("Error: --prune would delete 2 of 3 keys") && refused.keys.contains("a=2 /app/b"))
    }
    let pruned = "/app=0 /app/a=5 /apple=1"
    #expect(try await after(put + "import \(flags) --max-delete 2").keys == pruned)
    #expect(try await after(put + "import \(flags)", isTyped: true).keys == pruned)
    let changes = "~ /app/a\n- /app/b\n- /app/c\n"
    let diff = try await after(put + "diff --keys-only --with \(flags)")
    #expect(diff.output.hasSuffix(changes) && !diff.errors.contains("Error"))
    let dryRun = try await after(put + "import \(flags) --dry-run")
    #expect(dryRun.output.hasSuffix(changes) && dryRun.errors.contains("Error: the import would be refused"))
    // Exactly half, and a single key that is renamed.
    #expect(try await after(put + "put /app/d 1\nimport \(flags)", ["f": "a: 5\nb: 1\n"]).errors.hasPrefix("deleted"))
    #expect(try await after("del /app/b\nimport \(flags)", ["f": "z: 1\n"]).errors == "deleted: /app/a\n")
  }

  @Test("Unattended, an export deletes more than half of a folder's files only with --max-delete")
  func defaultLimitForFiles() async throws {
    let line = "export /app/ %d --strip /app --format folder --prune"
    let refused = try await after(line, ["d/a": "0", "d/x": "1", "d/y": "1"])
    #expect(try refused.errors.contains("would delete 2 of 3 files") && folder.read("d/a") + folder.read("d/x") == "01")
    #expect(try await after(line + " --max-delete 2").errors == "deleted files: x y\n")
  }

  @Test("A pipe that says nothing is not an empty source", arguments: [("", 3), ("{}", 0)])
  func silentPipe(text: String, status: Int32) async throws {
    let script = "import - --into /app --prune --allow-empty"
    #expect(
      try await Program.run(Program.etch, ["--nodes", "1", "-c", script], input: Array(text.utf8)).status == status)
  }

  @Test("A folder whose export has failed cannot be imported until one succeeds")
  func unfinishedFolder() async throws {
    // The hidden file keeps the key b from replacing the folder b.
    let export = "export /app/ %d --strip /app --format folder"
    #expect(try await after(export, ["d/b/.keep": ""]).errors.contains("may be incomplete"))
    let refused = try await after("import %d --into /app --prune")
    #expect(refused.errors.contains("unfinished export") && refused.keys == Aftermath.untouched)
    try FileManager.default.removeItem(atPath: folder.file("d/b"))
    #expect(try await after(export + "\nimport %d --into /app --prune").errors == "")
  }

  @Test("The export of a subdirectory prunes only its part of the folder")
  func exportsPart() async throws {
    let files = ["d/a": "1", "d/e/n": "0", "d/e/old": "1"]
    let pruned = try await after("put /app/e/n 1\nexport /app/e/ %d --strip /app --format folder --prune", files)
    #expect(try pruned.errors == "deleted files: e/old\n" && folder.read("d/a") == "1")
  }

  @Test("An empty --into is no target, also in a directory")
  func emptyTarget() async throws {
    #expect(try await after("cd /app\nimport %f --into '' --prune", ["f": "a: 2"]).errors.contains("--into is empty"))
  }

  @Test("An empty subfolder is warned of")
  func emptySubfolder() async throws {
    try FileManager.default.createDirectory(atPath: folder.file("d/sub"), withIntermediateDirectories: true)
    #expect(try await after("import %d --into /d", ["d/a": "1"]).errors.contains("sub/ in %d is empty"))
  }

  @Test("A file with Git's conflict markers is neither imported nor exported")
  func conflictMarkers() async throws {
    let refused = try await after("import %d --into /app", ["d/a": "<<<<<<< HEAD\n1\n=======\n"])
    #expect(refused.errors.contains("Git conflict marker") && refused.keys == Aftermath.untouched)
    let export = try await after("put /app/a '<<<<<<< HEAD'\nexport /app/ %e --strip /app --format folder")
    #expect(export.errors.hasPrefix("Error: the value of a contains a Git conflict marker"))
  }

  @Test("--allow-empty empties the target")
  func allowsEmpty() async throws {
    #expect(try await after("import %f --into /app --prune --allow-empty", ["f": ""]).keys == "/app=0 /apple=1")
  }

  @Test(
    "--strip and --into rename the keys of any source",
    arguments: ["snapshot save %f", "export / %f", "export / %f --format yaml"], ["", "/app", "'/app/*'", "/new"])
  func renames(saving: String, name: String) async throws {
    let flags = "--strip /app --into /new --prune"
    let copied = try await after(
      "\(saving)\nput /new/old 1\nimport %f \(name) \(flags)\ndiff \(name) --with %f \(flags) --exit-code")
    #expect(
      copied.keys == Aftermath.untouched + " /new/a=2 /new/b=1" && !copied.errors.contains("Error"), "\(copied)")
  }

  @Test("Names limit a renamed --prune to the same keys in the target")
  func renamedNames() async throws {
    let copied = try await after(
      "snapshot save %f\nput /new/a/x 1\nput /new/y 1\nimport %f /app/a --strip /app --into /new --prune")
    #expect(copied.keys == Aftermath.untouched + " /new/a=2 /new/y=1")
  }

  @Test("With a depth, a value is JSON, and its spacing is no change")
  func depth() async throws {
    let stored = try await after(
      #"put /d/a '{ "x": [1, null], "y": true }'"# + "\nimport %f.yaml --into /d --depth 1",
      ["f.yaml": "a: {x: [1, ~], y: True}\nb: {x: {}, y: '1'}\n"])
    #expect(stored.keys.hasSuffix(#"/d/a={ "x": [1, null], "y": true } /d/b={"x":{},"y":"1"}"#) && stored.errors == "")
  }

  @Test("An export nests maps and lists, and a key that is also a directory keeps its slashes")
  func nested() async throws {
    let puts = ["l/0 x", "l/1 z", "m/k v", "a/b c"].map { "put /app/\($0)\n" }.joined()
    let output = try await after(puts + "export /app/ --strip /app --format yaml --spread-lists").output
    #expect(output == "OK\nOK\nOK\nOK\n" + "a: \"2\"\na/b: c\nb: \"1\"\nl:\n- x\n- z\nm:\n  k: v\n")
  }

  @Test("A shell reads an exported .env file, and runs nothing in it")
  func variables() async throws {
    let value = "it's $HOME `id` \"a\\b\"\nc"
    let etcd = try EtcdNode.boot()
    _ = try await etcd.put(.init("/e/A", value))
    let text = Array("export /e/ \(folder.file("f")) --strip /e --format env".utf8)
    #expect(await CapturedSession(etcd).run(.init(name: "-", text: text)) == 0)
    #expect(try await Program.run("sh", ["-c", #". "$0"; printf %s "$A""#, folder.file("f")]).text == value)
    #expect(try await after("put '/e/a;b' 1\nexport /e/ --strip /e --format env").errors.contains("cannot be a name"))
  }

  @Test("Values that dotenv libraries misread get a note, and import unchanged", arguments: ["it's $5", #"C:\dir\"#])
  func dotenvLibraries(value: String) async throws {
    let etcd = try EtcdNode.boot()
    _ = try await etcd.put(.init("/e/A", value))
    let path = folder.file("f.env")
    let result = try await CapturedSession(etcd).run(
      "export /e/ \(path) --strip /e --format env\nimport \(path) --into /e")
    #expect(result.errors.contains("dotenv libraries") && result.output.hasSuffix("1 unchanged\n"))
  }

  @Test("A folder's hidden files are no keys, and a single line loses its line end")
  func readsFolder() async throws {
    let files = ["d/x": "1\n", "d/e/y": "2\r\n", "d/z": "a\nb\n", "d/.gitkeep": "", "d/.git/HEAD": "h", "secret": "s"]
    let read = try await after("import %d --into /d", files)
    #expect(read.keys.hasSuffix("/apple=1 /d/e/y=2 /d/x=1 /d/z=a\nb\n") && read.errors == "")
    try FileManager.default.createSymbolicLink(atPath: folder.file("d/link"), withDestinationPath: "../secret")
    #expect(try await after("import %d --into /d").errors.contains("points outside the directory"))
    #expect(
      try await after("export /app/ %d --strip /app --format folder --prune").errors.contains("is a symbolic link"))
  }

  @Test("An export deletes a folder's other files only with --prune, and never all of them unasked")
  func writesFolder() async throws {
    let line = "export /app/ %d --strip /app --format folder"
    #expect(try await after(line, ["d/e/old": "1", "d/.gitkeep": ""]).errors.contains("an exported key: e/old"))
    #expect(try await after(line + " --prune").errors.contains("would delete every file: e/old"))
    #expect(try folder.read("d/e/old") == "1")
    #expect(try await after(line + " --prune", ["d/a": "0"]).errors == "deleted files: e/old\n")
    #expect(try FileManager.default.subpathsOfDirectory(atPath: folder.file("d")).sorted() == [".gitkeep", "a", "b"])
    #expect(try folder.read("d/a") == "2\n")
  }

  @Test(
    "With --exit-code, only differences give status 4",
    arguments: [
      ("/a 2 3", 4), ("/a 3 3", 0), ("--prefix / 2", 4), ("--prefix / 3", 0), ("/none 2 3", 1), ("/a --with %same", 0),
      ("/a --with %other", 4), ("/a --with %other -w json", 4), ("/a --with %none", 6), ("--with /dev/null", 3),
      ("/a --with %same --format toml", 1),
    ])
  func status(words: String, expected: Int32) async throws {
    try folder.write("/a: 2", to: "same")
    try folder.write("/a: 3", to: "other")
    let script = "put /a 1\nput /a 2\ndiff --exit-code \(words.replacing("%", with: folder.path + "/"))"
    #expect(await CapturedSession(try EtcdNode.boot()).run(.init(name: "-", text: Array(script.utf8))) == expected)
  }
}
