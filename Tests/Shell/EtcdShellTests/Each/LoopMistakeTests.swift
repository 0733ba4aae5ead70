import EtcdAPI
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import Keyspace
@testable import ShellCore
@testable import ShellTestSupport

@Suite("Mistakes in loops, and their repairs", .timeLimit(.minutes(10)))
struct LoopMistakeTests {
  private static let plans = "/t/a/plan=free /t/b/plan=paid"

  /// Runs lines on two tenants, with an empty `$empty`. `%` stands for a new folder.
  private func run(_ lines: String, in mode: Session.Mode = .script, writes: WriteMode = .direct) async throws
    -> (status: Int32, output: String, errors: String, keys: String)
  {
    let stage = try Stage(on: EtcdNode.boot(), mode: mode)
    _ = try await stage.node.txn(TxnRequest([.put("/t/a/plan", "free"), .put("/t/b/plan", "paid")]))
    stage.session.changeVariables { $0.setParameter([], as: "empty") }
    stage.session.change { $0.writes = writes }
    let outcome = await stage.run(lines.replacing("%/", with: stage.folder.path + "/"))
    let keys = try await stage.contents().map { "\($0)=\($1.prefix { $0 != "@" })" }.sorted().joined(separator: " ")
    await stage.session.end()
    return (outcome.status, outcome.output, outcome.errors, keys)
  }

  private static let trim = "sed 's/^[[:space:]]*//; s/[[:space:]]*$//'"

  /// A line, a part of its error, the repair that the error offers, and the keys after that.
  private static let mistakes = [
    ("!cd %/ || true 2>/dev/null", "no effect", "!cd %/ && ls > /dev/null", plans),
    ("keys $empty | each k del $k", "every key", "keys '' | each k del $k", ""),
    ("keys /t/a$empty | each k del $k", "is empty", "keys /t/a | each k del $k", "/t/b/plan=paid"),
    ("cd /t\ncd $empty\nls | each k rm -r $k", "last `cd`", "cd /t\nls | each k rm -r $k", ""),
    (#"grep -l -e "$empty" -e x /t | each k del $k"#, "pattern is empty", "grep -l '' /t | each k del $k", ""),
    ("find *$empty /t | each k del $k", "pattern is empty", "find '*' /t | each k del $k", ""),
    ("export /t/$empty %/f", "is empty", "export /t/ %/f", plans),
    ("alias g get --prefix /t/$empty\ntime g | gzip >> %/f", "is empty", "get --prefix /t/ | gzip >> %/f", plans),
    (
      "ls /t --exclude plam | each k rm -r $k", "--exclude-optional plam",
      "ls /t --exclude-optional plam | each k rm -r $k", ""
    ),
    (
      "keys /t/ | each k mv $k /one", "replaced for /t/b/plan", "keys /t/ | each k mv $k /archive$k",
      "/archive/t/a/plan=free /archive/t/b/plan=paid"
    ),
    ("keys /t/ | each k cp $k /one", "/archive$k", "keys /t/a | each k cp $k /one", "/one=free \(plans)"),
    (
      "keys /t/ | each k get $k | cat | put /all", "one pipeline",
      "get --prefix /t/ --print-value-only | tr -d '\\n' | put /all", "/all=freepaid \(plans)"
    ),
    (
      "ls /t | each t get $t/plan > %/f", "basename",
      #"ls /t | each t get $t/plan > "%/$(basename "$t").txt""# + "\n!cat %/a.txt %/b.txt | put /all",
      "/all=freepaid \(plans)"
    ),
    (#"keys /t/ | each k get $k > "%/${k##*/}""#, "replaced for /t/b/plan", "export /t/ %/f", plans),
    (
      #"keys /t/ | each k !echo "$k" > "%/f$empty""#, "replaced for", #"keys /t/ | each k !echo "$k" > /dev/null"#,
      plans
    ),
    (#"keys /t/ | each k get $k > "%/$(hostname)""#, "not made from $k", "export /t/ %/f", plans),
    (#"keys /t/ | each k !f="${k##*/}"; echo > "%/$f""#, "not made from $k", "export /t/ %/f", plans),
    (
      #"keys /t/ | each k get $k > "%/$(echo "$k" | sed 's,.*/,,')""#, #"$(echo "$k" | tr / _)"#,
      #"keys /t/ | each k get $k > "%/$(echo "$k" | tr / _).txt""#, plans
    ),
    ("keys /t/ | each k mv $k /x/", "replaced for", "keys /t/a | each k mv $k /x/", "/t/b/plan=paid /x/plan=free"),
    (
      "keys /t/ | each k get $k | cat | put /t/a/plan", "replaced for", "keys /t/ | each k get $k | cat | put $k", plans
    ),
    (
      "keys /t/ | each k get $k | cat | put /t/b/plan", "replaced for", "keys /t/ | each k get $k | cat | put $k", plans
    ),
    (
      #"keys /t/ | grep "^/t/$empty" | each k del $k"#, "${empty-}",
      #"keys /t/ | grep "^/t/${empty-}" | each k del $k"#, ""
    ),
    (
      ":set output json\nkeys /t/ | grep -v /a/ | each k del $k", "-w simple",
      ":set output json\nkeys /t/ -w simple | grep -v /a/ | each k del $k", "/t/a/plan=free"
    ),
    (
      "ls /t | each t export $t %/d --format folder --strip $t", "strip less",
      "ls /t | each t export $t %/d --format folder --strip /t/", plans
    ),
    (
      ":set output json\nkeys /t/ | grep -v /a/ | each k assert value($k) = paid", "-w simple",
      ":set output json\nkeys /t/ -w simple | grep -v /a/ | each k assert value($k) = paid", plans
    ),
    (
      ":set hex on\nkeys /t/ | grep /b/ | each k del $k", "--hex=false",
      ":set hex on\nkeys /t/ --hex=false | grep /b/ | each k del $k", "/t/a/plan=free"
    ),
    (
      "keys /t/ | each k get $k | grep paid | put $k", "grep -l TEXT DIR",
      "grep -l paid /t | each k get $k | tr a A | put $k", "/t/a/plan=free /t/b/plan=pAid"
    ),
    (
      "ls /t | each t export $t %/f", "cut -d/ -f3", "ls /t | cut -d/ -f3 | each t export /t/$t/ %/$t.ndjson", plans
    ),
    ("ls /t | each t export $t %/f", "replaced for /t/b/", "ls /t | each t export $t", plans),
    ("keys /t/ | each k get $k | grep paid", "grep TEXT DIR", "keys /t/ | each k get $k | grep paid || true", plans),
    (
      "ls -l /t/a | sort | each k del $k", "whole row", "ls -l /t/a | sed 's/.* //' | each k del $k",
      "/t/b/plan=paid"
    ),
    (
      "!printf '/t/a/plan\\n/t/b/plan \\n' | each k del $k", trim,
      "!printf '/t/a/plan\\n/t/b/plan \\n' | \(trim) | each k del $k", ""
    ),
    ("!printf '/t/a/plan\\n/b\\302\\240' | each k del $k", "line 2 of", "keys /t/ | each k del $k", ""),
    (
      "!printf '/t/a/plan\\nK\\366ln' | each k put $k 1", "iconv",
      "!printf 'K\\366ln' | iconv -f latin1 -t utf-8 | each k put $k 1", "\(plans) Köln=1"
    ),
  ]

  @Test(arguments: mistakes.indices, [Session.Mode.script, .prompt])
  func refusal(index: Int, mode: Session.Mode) async throws {
    let (line, message, repair, keys) = Self.mistakes[index]
    let refused = try await run(line, in: mode)
    #expect(
      refused.status != 0 && refused.errors.contains(message) && refused.keys == Self.plans, "\(line): \(refused)")
    let repaired = try await run(repair, in: mode)
    #expect(repaired.status == 0 && repaired.keys == keys, "\(repair): \(repaired)")
  }

  @Test(
    "Loops that look alike keep working",
    arguments: [
      ("ls /t | each t put /progress $t", "/progress=/t/b/ \(plans)"),
      ("put /n 1\nls /t | each t get /n | sed s/^/1/ | put /n", "/n=111 \(plans)"),
      ("!printf 'x\\nx\\n' | each h cp /t/a/plan /$h", "\(plans) /x=free"),
      ("let out = echo /dev/null\nkeys /t/ | each k get $k > $out", plans),
      ("!cd %/ && : > f\n!test -f %/f", plans),
      ("put /t/a 1\nput /c/t/a/x 1\nls /t | grep -v '/$' | each t rm -r /c$t\ndel /t/a", plans),
      ("ls /t/a$empty | each k del $k", "/t/b/plan=paid"),
      ("keys /t/ | each k get $k >> %/f\nput /all < %/f", "/all=freepaid \(plans)"),
      (
        "!printf 'cp $k /tmp\\nmv /tmp /scratch\\nmv /scratch $k.2\\n' > %/f\nkeys /t/ | each k source %/f",
        "/t/a/plan.2=free /t/a/plan=free /t/b/plan.2=paid /t/b/plan=paid"
      ),
      ("!printf '/t/a/plan\\r\\n \\r\\n' | iconv -t UTF-16 | each k del $k", "/t/b/plan=paid"),
      ("put '/t/c ' 1\nkeys /t/ | grep -v a/ | each k del $k", "/t/a/plan=free"),
      ("put $'/t/\\xff' 1\nkeys /t/ -w json | each k del $k", ""),
      ("grep -l x /none | each k del $k\nfind x /none | each k del $k", plans),
      ("lease grant 60\nlease list | sort | each l lease revoke $l", plans),
      ("let v = ls /t | each t get $t/plan\nput /v $v", "\(plans) /v=free\npaid"),
    ])
  func correct(lines: String, keys: String) async throws {
    let result = try await run(lines)
    #expect(result.status == 0 && result.keys == keys, "\(result)")
  }

  @Test(
    "An item doesn't replace what an earlier one has moved or copied into a directory",
    arguments: ["ls /t | each k mv -r $k /x/", "ls /t | each k cp -r $k /x/", "keys /t/ | each k source %/f"])
  func collision(line: String) async throws {
    let result = try await run("!echo 'mv $k /x/' > %/f\n\(line)")
    #expect(
      result.errors.contains("an earlier item") && result.keys.hasSuffix("/t/b/plan=paid /x/plan=free"), "\(result)")
  }

  @Test("A listed key doesn't bring back the directory of its name", arguments: ["rm", "del"])
  func droppedDirectory(command: String) async throws {
    let refused = try await run("put /t/a 1\nls /t | grep -vx /t/a/ | each t \(command) -r $t")
    #expect(refused.errors.contains("two loops") && refused.keys.hasPrefix("/t/a/plan=free /t/a=1 /t/b"), "\(refused)")
    let second = try await run("put /t/a 1\nls /t | grep -v '/$' | each t rm -r /t/b $t", in: .prompt)
    #expect(second.errors.contains("two loops") && second.keys == refused.keys, "\(second)")
    let repaired = try await run(
      """
      put /t/a 1
      ls /t | grep -v '/$' | each t \(command) $t
      ls /t | grep -vx /t/a/ | grep '/$' | each t \(command) -r $t
      """)
    #expect(repaired.status == 0 && repaired.keys == "/t/a/plan=free", "\(repaired)")
  }

  @Test("A name that a filter may drop as binary is refused", arguments: ["\\xff", "\\x00"])
  func binary(name: String) async throws {
    let result = try await run("put $'/t/\(name)' 1\nkeys /t/ | grep -a /t/ | each k del $k")
    #expect(result.status == 3 && result.keys.contains(Self.plans), "\(result)")
  }

  @Test(
    "An excluded key is spared, or the command is refused",
    arguments: [
      ("ls /t %e | each k rm -r $k", 0), ("ls /t %e | cut -d/ -f3 | each k del -r /t/$k", 0),
      ("ls /t %e | each k txn del -r $k", 1), ("ls /t %e | each k put $k/keep 2", 1),
      ("ls /t %e | each k source %/f", 1), ("keys /t/ %e | cut -d/ -f3 | each k rm -r /t/$k", 0),
      ("grep free /t %e | cut -d/ -f1-3 | each k rm -r $k", 0), ("ls /t %e | each k del -r /t", 1),
      ("ls /t %e | each k del --prefix $k/kee", 128), ("ls /t %e | each k revert --prefix $k/kee --rev 2", 128),
      ("!printf 'cd $k\\nrm -r .\\n' > %/g\ncd /t/a\nls /t %e | each k source %/g", 0),
      ("put /t/a/x 1\nkeys /t/ %e | cut -d/ -f3 | each k del -r /t/$k", 0),
      ("!printf 'cd $k\\nrm -r .\\n' > %/g\nls /t %e | each k source %/g", 0),
      ("keys /t/ %e | cut -d/ -f3 | each k txn del -r /t/$k", 1),
    ], [WriteMode.direct, .batched])
  func excluded(test: (line: String, status: Int32), writes: WriteMode) async throws {
    let line = test.line.replacing("%e", with: "--exclude keep")
    let result = try await run("!echo 'del $k/keep' > %/f\nput /t/a/keep 1\n\(line)", writes: writes)
    #expect(result.status == test.status && result.keys.hasPrefix("/t/a/keep=1"), "\(result)")
  }

  @Test(
    "An exclusion also holds for a key that the listing didn't see",
    arguments: [
      ("put /t/a/keep 1\nls /t --rev 2 %e | each t rm -r $t", "/t/a/keep=1"),
      ("!printf 'put $t/keep 1\\nrm -r $t\\n' > %/f\nls /t %e | each t source %/f", "/t/a/keep=1 /t/b/keep=1"),
      ("put /t/a/keep 1\ndel /t/a/keep\nls /t %e | each t revert --prefix $t --rev 3", plans),
      (
        "put /t/a/c/x 1\nput /t/a/c/keep 1\ndel /t/a/c/x\nls /t %e | each t revert -r $t/c --rev 4",
        "/t/a/c/keep=1 /t/a/c/x=1 \(plans)"
      ),
      ("put /t/a/keep 1\ngrep free /t --rev 2 %e | cut -d/ -f3 | each t del -r /t/$t", "/t/a/keep=1 /t/b/plan=paid"),
      ("put /c/a/keep 1\ngrep free /t %e | cut -d/ -f3 | each t del -r /c/$t", plans),
      ("put /c/a/keep 1\nls /t %e | cut -d/ -f3 | each t del -r /c/$t", plans),
    ])
  func excludedLater(lines: String, keys: String) async throws {
    let result = try await run(lines.replacing("%e", with: "--exclude-optional keep"))
    #expect(result.status == 0 && result.keys == keys, "\(result)")
  }

  @Test(
    "An excluded key that has been deleted isn't saved from the past",
    arguments: [
      "export $t --rev 3", "get -r $t --rev 3 >> %/f\nput /f < %/f\nget /f",
      "log --prefix $t >> %/f\nput /f < %/f\nget /f",
    ])
  func excludedInPast(body: String) async throws {
    let result = try await run("put /t/a/keep 1\ndel /t/a/keep\nls /t --exclude-optional keep | each t \(body)")
    #expect(result.status == 0 && result.output.contains("/t/a/plan") && !result.output.contains("keep"), "\(result)")
  }

  @Test("Each name of rm has the exclusions of its own keys", arguments: ["ls /t", "grep free /t"])
  func severalNames(listing: String) async throws {
    let puts = ["/c/a/keep", "/t/a/c/keep", "/t/a/c/x", "/t/a/d/keep", "/t/a/d/x"].map { "put \($0) 1\n" }.joined()
    let loop = "\(listing) --exclude keep | cut -d/ -f3 | grep a | each t rm -r /c/$t /t/$t/c /t/$t/d"
    let result = try await run(puts + loop, in: .prompt)
    #expect(result.status == 0 && result.keys == "/t/a/c/keep=1 /t/a/d/keep=1 \(Self.plans)", "\(result)")
  }

  @Test("A directory's own key is no item, and a read sees excluded keys")
  func placeholder() async throws {
    #expect(try await run("put /t/ 1\nls /t --exclude a | each k rm -r $k").keys == "/t/=1 /t/a/plan=free")
    let beside = try await run("put /t/ab 1\nls /t --exclude ab | cut -d/ -f3 | each k del --prefix /t/$k")
    #expect(beside.keys == "/t/ab=1")
    let named = try await run("put /t/a-old/x 1\nls /t --exclude '*-old' | cut -d/ -f3 | each t del -r /t/$t-old")
    #expect(named.keys == Self.plans)
    let constant = try await run("!printf 'cd /t\\nexport /t/\\n' > %/f\nls /t --exclude b | each t source %/f")
    #expect(constant.output.contains("/t/b/plan"), "\(constant)")
    #expect(try await run("ls /t --exclude a | each t cp -r /t/a $t/copy").keys.contains("/t/b/copy/plan=free"))
    #expect(try await run("put /t/a/keep 1\nls /t --exclude keep | each k get -r $k").output.contains("/t/a/keep"))
  }

  @Test(
    "A filter reads the same text with and without each",
    arguments: ["ls -l /t", "ls -lr /t", "member list", "lease list -l", "ls /t -w json", "ls /t -w yaml"],
    [Session.Mode.script, .prompt])
  func sameText(listing: String, mode: Session.Mode) async throws {
    let filtered = "\(listing) | sed 's/[0-9]*s//' | tee"
    let result = try await run(
      """
      put /t/k 1 --ttl 60
      \(filtered) %/alone | sed d
      \(filtered) %/looped | each line echo $line
      !test -s %/alone && cmp %/alone %/looped
      """, in: mode)
    #expect(result.status == 0, "\(result)")
  }

  @Test("A piped ls -l has fixed columns, and a heading is no item")
  func columns() async throws {
    let count = "| sed -E 's/[^ ]+/x/g; s/ //g' | each n echo $n"
    let counts = try await run("put /t/k 1 --ttl 60 > /dev/null\nls -l /t \(count)\nls -l /t/a \(count)", in: .prompt)
    #expect(counts.output == String(repeating: "xxxxxxx\n", count: 4), "\(counts)")
    #expect(try await run("ls /t -w table | sort | each row echo $row").output == "| /t/a/ |\n| /t/b/ |\n")
  }

  @Test(
    "The prompt doesn't correct the name of a selection", arguments: ["ls t | each k rm -r $k -y", "export t/ %/f"])
  func inexactName(line: String) async throws {
    let result = try await run(line, in: .prompt)
    #expect(result.status != 0 && result.errors.contains("no leading slash") && result.keys == Self.plans, "\(result)")
  }

  @Test("A program's item is named by its line", arguments: [Session.Mode.script, .prompt])
  func secretItem(mode: Session.Mode) async throws {
    let result = try await run("!printf '\\nZq7w%s\\n' Xk29 | each row put /k $row --lease 1", in: mode)
    #expect(result.errors.contains("stopped at line 2") && !result.errors.contains("Zq7wXk29"), "\(result)")
  }

  @Test("A script's undo reverts a loop of any length, and no more")
  func undo() async throws {
    let lines = "put /first 1\n!seq 2500 | each n put /n/$n 1\nput /last 1\nundo\nundo"
    #expect(try await run(lines).keys == "/first=1 \(Self.plans)")
    let mixed = try await run("!printf 'put $k 1\\nlease grant 60\\n' > %/f\nkeys /t/ | each k source %/f\nundo")
    #expect(mixed.status != 0 && mixed.errors.contains("cannot be undone"), "\(mixed)")
  }

  @Test("A loop that the journal has not kept whole is not undone", arguments: ["undo", "undo --partial"])
  func forgottenLoop(line: String) async throws {
    let stage = try Stage(on: EtcdNode.boot())
    let journal = stage.session.withWriteLog { $0.journal }
    await journal.grouping(as: "each") {
      for _ in 0..<Journal.loopDepth { journal.add(RecordedWrite(title: "put")) }
      await stage.run("put /k 1")
    }
    let outcome = await stage.run(line)
    #expect(outcome.status != 0 && outcome.errors.contains("revert --prefix"), "\(outcome)")
    #expect(try await stage.contents().keys.contains("/k"))
    await stage.session.end()
  }

  @Test(
    "A dry run fails without a list or a value",
    arguments: ["keys /t/ | grep b | each k del $k", "keys /t/ | each k get $k | tr a-z A-Z | put $k"])
  func dryRun(line: String) async throws {
    let refused = try await run(line, writes: .dryRun())
    #expect(refused.status == 4 && refused.errors.contains("--run-let") && !refused.errors.contains("not change"))
    let repaired = try await run(line, writes: .dryRun(runsKeptPrograms: true))
    #expect(repaired.status == 0 && repaired.output.contains("-paid") && repaired.keys == Self.plans, "\(repaired)")
  }

  @Test(
    "A dry run doesn't conclude from a stale file that nothing would change",
    arguments: [
      ("keys /t/ > %/f", "/none", 4), ("!cp %/g %/f", "/none", 4), ("keys /t/ | tee %/f", "/none", 4),
      ("!cp %/f %/g", "/t/a/plan", 0), ("!test -s %/f && echo found", "/none", 0),
    ])
  func staleList(skipped: String, content: String, status: Int32) async throws {
    let folder = TemporaryFolder()
    try folder.write(content, to: "f")
    let lines = "\(skipped)\n!cat %/f | each k del $k".replacing("%/", with: folder.path + "/")
    let result = try await run(lines, writes: .dryRun(runsKeptPrograms: true))
    #expect(result.status == status && result.errors.contains("not known") == (status == 4), "\(result)")
    #expect(result.errors.contains("out of date") == (skipped.contains("cp") || skipped.contains("tee")), "\(result)")
  }

  @Test(
    "Only a list from outside the cluster is in doubt after a skipped program",
    arguments: [
      ("!cat %/se*.etch | tr -d ' ' | each k del $k", 4), ("keys /t/ | grep -f %/setup.etch | each k del $k", 4),
      ("keys /t/ | grep none | each k del $k", 0), ("let v = !cat %/setup.etch", 0),
    ])
  func doubtfulList(line: String, status: Int32) async throws {
    let result = try await run("!date\n\(line)", writes: .dryRun(runsKeptPrograms: true))
    #expect(result.status == status && result.errors.contains("run that program first") == (status == 4), "\(result)")
  }

  @Test("A check that fails after a skipped step leaves the result of a dry run open")
  func checkAfterSkippedStep() async throws {
    let result = try await run("role add r\nrole list | grep r", writes: .dryRun(runsKeptPrograms: true))
    #expect(result.status != 0 && result.errors.contains("not known") && !result.errors.contains("would fail"))
  }

  @Test(
    "--run-let runs checks, and nothing that may act",
    arguments: [
      ("grep -q paid", 1), ("grep -q paid > %/f", 0), ("sh -c false", 0), ("grep paid >& %/f$empty", 0),
      ("sort -o %/absent/f", 0), ("grep -q paid > /dev/null", 1), ("grep -q free > /dev/shm/absent/f", 0),
      ("grep free && sh -c false", 0),
    ])
  func checks(pipeline: String, status: Int32) async throws {
    #expect(try await run("get /t/a/plan | \(pipeline)", writes: .dryRun(runsKeptPrograms: true)).status == status)
  }
}
