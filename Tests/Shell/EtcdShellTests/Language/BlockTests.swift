import EtcdAPI
import EtcdServer
import Keyspace
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage
@testable import ShellTestSupport

/// `BashScriptTests` compares generated blocks with Bash itself.
@Suite("Lists, conditions and loops", .timeLimit(.minutes(10)))
struct BlockTests {
  @Test(
    "They mean what they mean in Bash, in a file, in a pipe and at the prompt",
    arguments: [
      ("set -euo pipefail\nset -e -o nounset\necho a; echo b;\necho \"c;\" && echo d ||\nexit 1", "a|b|c;|d"),
      ("get /none || echo a; get /a >/dev/null && echo b || echo c; [ 1 = 2 ] && echo d\necho e", "a|b|e"),
      ("if get /none; then echo a; elif ! get /a &>/dev/null; then echo b\nelse\n  echo c\nfi", "c"),
      ("if false || [ -n x ] &&\n  ! test 2 -lt 1\nthen { echo a; }; fi", "a"),
      ("[ \"$(get /none)\" = '' ] && [ ! -z \"$(get /a)\" ] && [ $'5\\n' -eq 05 ] && [ '!' != '=' ] && echo a", "a"),
      ("v='-z'; [ \"$v\" ] && [ $v = -z ] && echo a", "a"),
      ("v=old; v=$(get /none) || echo \"[$v]\"; n=$(printf a | grep -c b) || true; echo $n", "[]|0"),
      ("if get /a | grep -q n; then echo a; fi; if get /doc | grep none >/dev/null; then echo b; fi", "a"),
      (
        "if env test -d /; then !true; fi; if ! sh -c 'exit 7' 2>/dev/null; then echo b | cat >/dev/null; else exit 1; fi",
        ""
      ),
      ("if true; then get /n | while read -r x; do exit 0; done; fi; echo a", "a"),
      (
        "assert number(/n) > 7 || echo a; put /a x --if-absent || echo b; rm /none || echo c; ls /none || echo d",
        "a|b|c|d"
      ),
      ("grep none / || echo a; diff /a /n >/dev/null || echo b; user get joe || echo c", "a|b|c"),
      ("txn if version(/a) = 0 then put /b 1; put /c 1 >/dev/null || echo a", "a"),
      ("endpoint health >/dev/null && echo a", "a"),
      ("for i in {1..3} {0..-1}; do [ $i = 2 ] && continue; [ $i = -1 ] && break; echo $i; done; echo $i", "1|3|0|-1"),
      (
        "l='a  b'; e=; for x in $l \"$l\" $e \"$e\" $(printf 'c\\nd'); do echo \"<$x>\"; done",
        "<a>|<b>|<a  b>|<>|<c>|<d>"
      ),
      ("for t in $(ls /t) $(keys /none) $(keys /t | grep b); do echo $t/y; done", "/t/a/y|/t/b/y|/t/b/x/y"),
      ("n=0\nwhile [ $n -lt 2 ]; do n=$((n + 1)); until true; do :set; done; echo $n; done", "1|2"),
      ("if [ -n \"${UNSET:-}\" ]; then del --prefix /t/$UNSET; fi; e=\n[ -z \"$e\" ] || del --prefix /t/$e", ""),
      ("echo -n a; echo b >&2; v=$(echo c | tr c d); echo $v", "ad"),
      ("etcdctl put /a one > /dev/null 2>&1 && [ -z \"$(etcdctl get /none)\" ] && echo a", "a"),
      ("for k in $(\n  keys /t/a  # a comment\n); do echo $k; done", "/t/a/x"),
      ("for i in 1 2; do if [ $i = 2 ]; then echo $last; fi; last=$i; done", "1"),
      ("if ! get /none; then exit; fi", ""),
      ("if true; then exit; fi\necho never", ""),
      ("get /t || echo a; get t/a/x || echo b; if time ls t; then echo no; fi; v=x; [ ${v#*y} = x ]", "a|b"),
      ("etcdctl del /none >/dev/null", ""), ("get /a > `echo /dev/null`", ""),
    ])
  func accepted(lines: String, output: String) async throws {
    for source in ScriptCase.Source.allCases {
      let result = try await ScriptCase(lines, from: source)
      #expect(result.status == 0 && result.output == output && result.changes == [], "\(source): \(result)")
    }
  }

  @Test(
    "A block with a mistake doesn't run in part, not even from a pipe or with --keep-going",
    arguments: [
      ("ptu /b 2", "did you mean put"), ("if false; then get /a --prefx; fi", "--prefx"),
      ("if true; then\nput /b 1", "no `fi`"), ("for i in 1; do\nput /b 1\nfi", "expected `done`"),
      ("put /b 1 &&", "no command follows"), ("if true then put /b 1; fi", "expected `then`"),
      ("for i in 1; do put /b 1; done | cat", "no pipe"), ("{ put /b 1; } &", "background"),
      ("for i in 1; do echo a; done > out.txt", ">> FILE"), ("while true; do del /a; done < in.txt", "!cat FILE"),
      ("break", "outside a loop"), ("if (( 1 > 2 )); then del /a; fi", "-gt 10"),
      ("(( n += 1 ))", "no (("), ("f() {", "no functions"), ("f (){", "no functions"),
      ("del /a || true", "never answers"), ("if get --prefix /; then del /a; fi", "never answers"),
      ("if assert --fails get /none; then del /a; fi", "never answers"),
      ("if etcdctl get /none; then del /a; fi", "never answers"), ("{ get /a; } || del /a", "single command"),
      ("if !true; then del /a; fi", "negate"), ("if gte /a; then del /a; fi", "did you mean get"),
      ("if [[ a ]]; then del /a; fi", "no [["), ("if [ -f x ]; then del /a; fi", "env test"),
      ("[ a = a -o b = b ] && del /a", "a test takes"), ("a=1; [ $a=2 ] && del /a", "a test takes"),
      ("[ 1 > 2 ] && del /a", "-gt"), ("[ t/a = t/* ] || del /a", "no pattern"), ("get /t/ || del /a", "never answers"),
      ("get /t/* || del /a", "never answers"), ("for k in /t/*; do del $k; done", "wildcard"),
      ("for k in $(get --prefix /t); do del $k; done", "--keys-only"), ("if true; then txn; fi", "further lines"),
      ("if txn put /b 1; then del /a; fi", "new line"), ("if true; then put /b x$1; fi", "special param"),
      ("if true; then put /b a;b; fi", "unquoted ;"), ("echo a > out.txt b", "only one file"),
      ("echo >&2 a", "a final >/dev/null"), ("echo -e a", "only the option -n"), ("set +e", "keep-going"),
      ("n=0; get /a | grep -q o && n=1", "cannot reach"), ("!true && exit 0", "cannot reach"),
      ("for i in 1; do !false || continue; done", "cannot reach"), ("!echo $(get /a)", "cannot reach"),
      ("if ! get /a | grep -q x && [ 1 = 2 ]; then del /a; fi", "whole list"),
      ("[ 1 = 2 ] && echo a > out.txt || echo b", "whole list"), ("get /a || echo a > out.txt; echo b", "whole list"),
      ("if true; then echo a > out.txt; exit; fi", "cannot reach"), ("echo a > out.txt; v=1", "cannot reach"),
      ("get /a | grep -q o || {\ndel /a\n}", "same line"), ("if gte /a; then true; fi\ndel /a", "did you mean"),
      ("for k in \"$(ls /t --exclude x)\"; do rm -r $k; done", "excluded keys"),
      (String(repeating: "{ ", count: 10_000), "32 levels"),
    ])
  func refused(lines: String, message: String) async throws {
    try await ScriptCase("put /first 1\n" + lines).expectRefusal(message)
    try await ScriptCase("put /first 1; " + lines, from: .pipe) { $0.keepsGoing = true }.expectRefusal(message)
  }

  @Test(
    "An error is no answer, and stops even --keep-going",
    arguments: [
      ("[ x -lt 1 ]", "not an integer"), ("get $(get /none)", "not found"), ("[ -n \"$(ls /none)\" ]", "not found"),
      ("get /a --rev 99", "future revision"), ("get /a | grep '['", "status 2"),
      ("get /a | grep '[' | cat", "status 126"),
      ("get /a | no-such-program | cat", "status 126"), ("sh -c 'exit 126'", "status 126"), ("rm /t", "Not a file"),
      ("grep root /etc/passwd", "local path"), ("get /a > /none/f", "status"),
    ])
  func errorInCondition(condition: String, message: String) async throws {
    let lines = "if \(condition); then put /b 1; else put /c 1; fi\nput /d 1"
    try await ScriptCase(lines) { $0.keepsGoing = true }.expectRefusal(message)
    let typed = try await ScriptCase(lines, from: .prompt)
    #expect(typed.status != 0 && typed.changes == [], "\(typed)")
  }

  @Test("An outage or a denial takes no branch, except for a health command", arguments: Command.names { $0.no != nil })
  func unavailable(name: String) async throws {
    let command = Command.named(name)
    guard command.needsNode, !command.effects.contains(.judgesHealth) else { return }
    let others = [
      "put": "put /a 1 --if-absent", "set": "set /a 1 --swap-with-value 2", "get": "get /a", "diff": "diff /a /b",
    ]
    let example = try #require(others[name] ?? command.examples.first { command.isRun(by: $0) })
    for error in [EtcdError(.unavailable, "no connection"), .permissionDenied] {
      let stage = try Stage(on: FailingEtcd(base: EtcdNode.boot(), error: error))
      let outcome = await stage.run("if \(example)\nthen echo yes; else echo no; fi")
      #expect(outcome.status != 0 && outcome.output == "" && outcome.errors.contains(error.message), "\(outcome)")
      await stage.session.end()
    }
  }

  private struct FailingEtcd: EtcdWrapper {
    let base: any Etcd
    let error: EtcdError

    func rangeInParts(_ request: RangeRequest) async throws(EtcdError) -> RangeResponse { throw error }

    func call<Request, Response>(_ rpc: RPC<Request, Response>, _ request: Request, at endpoint: String?)
      async throws(EtcdError) -> Response
    { throw error }
  }

  @Test func noBeforeAndStopsTheScript() async throws {
    try await ScriptCase("get /none && put /b 1\nput /c 1").expectRefusal("`if COMMAND; then")
    try await ScriptCase("diff /a /n && put /b 1\nput /c 1").expectRefusal("differences")
    try await ScriptCase("[ a = b ]\nput /c 1").expectRefusal("false")
  }

  @Test func exitKeepsTheStatusOfNo() async throws {
    for lines in ["get /none || exit", "if get /none; then true; else exit; fi"] {
      let result = try await ScriptCase("put /b 1\n" + lines) { $0.writes = .atomic }
      #expect(result.status == 4 && result.changes == [], "\(result)")
    }
  }

  @Test(
    "With --keep-going, nothing runs that a failed line was to guard",
    arguments: ["get /a --rev 99 || exit 1", "case a in", "f() {"])
  func failedGuard(line: String) async throws {
    try await ScriptCase(line + "\ndel /a") { $0.keepsGoing = true }.expectRefusal(":")
  }

  @Test(
    "An empty variable widens no list",
    arguments: [
      "for k in $(keys /t/$e)", "for k in $(etcdctl get --prefix --keys-only /t/$e)", "for k in $(time keys /t/$e)",
      "l=$(keys /t/$e | sort)\nfor k in $l", "l=\"/none /t/$e\"\nfor k in $l",
    ])
  func emptyVariable(header: String) async throws {
    try await ScriptCase("e=\n\(header); do del --prefix $k; done").expectRefusal("empty")
  }

  @Test func listedNames() async throws {
    let exact = try await ScriptCase("put '/t/a b' 1\nfor k in $(ls /t --exclude x); do rm -r $k; done\nput /z 1")
    #expect(exact.changes == ["/z=1"], "\(exact)")
    try await ScriptCase("for t in $(ls /t); do [ $t = /t/a ] || rm -r $t; done").expectRefusal("ends in /")
    try await ScriptCase("for k in $(ls /none); do del $k; done\ndel /a").expectRefusal("not found")
    #expect(try await ScriptCase("put /z 1\nfor i in 1 2; do put /k$i 1; del /a; done\nundo").changes == ["/z=1"])
  }

  @Test("A listing in a variable keeps its directories, or is refused if it needs a loop's guards")
  func savedListing() async throws {
    let loop = "\nfor t in $l; do put $t/y 3; done"
    #expect(try await ScriptCase("l=$(ls /t)" + loop).changes == ["/t/a/y=3", "/t/b/y=3"])
    #expect(try await ScriptCase("t=$(ls /t | sed 1q)\nput $t/y 3").changes == ["/t/a/y=3"])
    #expect(try await ScriptCase("l=$(keys /t/)\nput /l $l\nfor k in $l; do del $k; done").changes.count == 3)
    try await ScriptCase("l=$(ls /t)\nfor t in $l; do [ $t = /t/a ] || rm -r $t; done").expectRefusal("ends in /")
    for listing in ["ls /t --exclude b", "ls /t --exclude b | each d echo $d"] {
      try await ScriptCase("l=$(\(listing))" + loop).expectRefusal("put the listing into the loop")
    }
    try await ScriptCase("e=\nl=$(ls /t | grep \"$e\")" + loop).expectRefusal("put the listing into the loop")
    try await ScriptCase("e=\nl=$(ls /t/$e)\nfor t in $l; do rm -r /t/$(basename $t); done").expectRefusal("empty")
    let inner = "put /t/a/s 1\nfor t in $(ls /t --exclude s); do l=$(keys $t); for k in $l; do del $k; done; done"
    #expect(try await ScriptCase(inner).changes == ["/t/a/s=1", "-/t/a/x", "-/t/b/x"])
  }

  @Test(arguments: [
    ("for k in $(keys /t/ | xargs); do del $k; done", "one item or several"),
    ("for k in $(keys /t/ | sed 's/^/ /'); do put $k 3; done", "white space"),
    ("keys /t/ | sed 's/^/ /' | each k put $k 3", "white space"),
    ("l='a? b'\nfor k in $l; do put $k 1; done", "remedy: for a program's lines"),
    ("!echo null | each v put /a $v", "output is null"), ("!echo null | each k put /t/$k 1", "output is null"),
    ("v=$(get /doc | sed s/.*/null/)\nput /a $v", "output is null"), ("repeat 3 1s", "needs a command"),
    ("get /a > /dev/null && ! true\ndel /a", "could negate"),
    ("e=\ncd $e\nls | each t rm -r $t", "in the last `cd`"), ("du /t | sort | each k put $k/q 1", "whole row"),
    ("n=$(!seq 2)\nput /x/$n/k 1", "several lines"), ("ks=$(keys /t/)\ndel $ks", "several lines"),
    ("n=$(!seq 2)\nput /x/v$n 1", "several lines"), ("put /a \"api:$1\"", "-v NAME"), ("put /a \"rc $?\"", "-v NAME"),
    ("! [ a = a ] || exit 1\ndel /a", "could negate"), ("keys /t|head", "add spaces"),
    ("[ a = b ] && put /a 1 || put /a 2", "else C"), ("for k in $(grep 1 /t); do put $k 2; done", "add -l"),
    ("if get /a; then !echo found; rm -f a; fi", "could be the system's"),
    ("get /a; !true && rm -f a", "put `command` before"),
    ("if get /a | grep -q o && [ -z \"$(ls /t)\" ]; then del /a; fi", "`env` before ls"),
    ("put /a {\"port\": $(get /n)}", "no $(…)"),
    ("for t in $(ls /t); do [ $t = a/ ] || rm -r $t; done", "full name /t/a/"),
    ("cd /t/a\nfor k in $(ls); do [ $k = x ] || rm $k; done", "full name /t/a/x"),
    ("put /a \"backup-$1.json\"", "-v NAME"),
    ("put /a Server=db; User=sa; Database=app", "quote the whole value"),
    ("if get /none | grep -q x || true; then del /a; fi", "`elif`"),
    ("diff /a /n > f || exit 1\ndel /a", "would be lost"),
    ("if grep z /t | head -1; then del /a; fi", "would be lost"),
    ("if txn if value(/a) = x then put /b 1 | cat\nthen del /a; fi", "would be lost"),
    ("!false || { echo no; exit; }\ndel /a", "`exit` would run"), ("e=\nget --prefix /t/$e | tee f", "empty"),
    ("for t in a; do\nput /$t Server=\"$t\"; Database=${DB:-app}\ndone", "quote the whole value"),
    ("etcdctl put /a text/html; charset=utf-8", "quote the whole value"),
    ("keys /t/ | each k del $k > /dev/null || exit 1", "remove `|| exit`"),
    ("v=$(!head -c 100000 /dev/zero | tr '\\0' x)\n!printenv v", "cannot pass"),
    ("for t in $(ls /t); do n=${t#/t/}; [ $n = a ] || rm -r $t; done", "ends in /"),
    ("for t in $(ls /t); do if ! get /o/${t#/t/}; then rm -r $t; fi; done", "a final /"),
    ("for t in $(ls /t); do del --prefix /t/$(basename $t); done", "end the name with a /"),
    ("c=/t/a/x\nfor k in $(keys /t/); do [ $k = \"${c##*/}\" ] || del $k; done", "full name"),
    ("del --prefix /t/ --exclude \"$(printf 'a\\nb')\"", "does not protect"),
    ("r=2\nif ! get /a@$r; then del /a; fi", "@REVISION"), ("PWD=x\n!echo \"$PWD\"", "another name"),
    ("diff /a /n -w json | jq . || exit 1", "would be lost"), ("log() { echo a; }", "no functions"),
    ("for k in a; do continue ;; done", "no `case`"),
    ("if true; then\nput /a max-age=300; Path=/\nfi", "quote the whole value"),
    ("txn if value(/a) = no then put /b ok else put /b fail | cat || exit 1", "would be lost"),
    ("for ETCDCTL_ENDPOINTS in a:1; do etcdctl del /a; done", "change the connection"),
    ("for u in $(!echo 'a?b'); do put /u $u; done", "for a program's lines"),
    ("e=\nif grep -q \"$e\" /a; then del /a; fi", "empty"),
    ("for t in $(ls /t); do [ $t = /t/a ] || rm -r $t; done", "end this text with a /"),
    ("i=1\nput /a ${a[i]}", "no arrays"),
    ("l=$(ls /t | each t keys $t --exclude y)\nfor k in $l; do del $k; done", "put the listing into the loop"),
    ("e=\nif [ \"$(get /t/$e/x)\" != 1 ]; then del /a; fi", "empty"), ("e=\nget /t/$e/x || del /a", "empty"),
  ])
  func doubtfulValue(lines: String, refusal: String) async throws {
    try await ScriptCase(lines).expectRefusal(refusal)
  }

  @Test("Rows, lines and searches that are used on purpose")
  func intendedValue() async throws {
    #expect(try await ScriptCase("du /t/a | tail -1 | cut -f3 | each d put ${d}q 1").changes == ["/t/a/q=1"])
    #expect(try await ScriptCase("!printf 'a\\tb\\n' | each r put /r $r").changes == ["/r=a\tb"])
    #expect(try await ScriptCase("n=$(!seq 2)\nput \"/x/$n\" $n").changes == ["/x/1\n2=1\n2"])
    let text = try await ScriptCase("put /p \"costs $5, or $5-$9\"\nput /r \"/new/$1x\"\nput '/k|head' 'api:$1'")
    #expect(text.changes == ["/k|head=api:$1", "/p=costs $5, or $5-$9", "/r=/new/$1x"], "\(text)")
    let full = try await ScriptCase("for k in $(keys /t/); do [ $k = /t/a/x ] || [ $k = none ] || del $k; done")
    #expect(full.changes == ["-/t/b/x"], "\(full)")
    let assigned = try await ScriptCase("put /b 1; n=$((1 + 1))\nput /c $n; m=3; put /d $m")
    #expect(assigned.changes == ["/b=1", "/c=2", "/d=3"], "\(assigned)")
    let answered = try await ScriptCase(
      """
      if grep 1 /t | grep -q /t/a && true; then put /b 1; fi
      if true || get /none | grep -q x; then put /c 1; changed=1
      fi
      !true || { echo no; exit 1; }
      grep z /t | head -1 || true
      txn put /b 1 | cat || exit 1
      txn if value(/b) = 1 then put /b 1 else get /b ; fail | cat || exit 1
      for t in $(ls /t); do n=${t#/t/}; [ "${n%/}" != "$n" ]; [ "$n" != "" ]; done
      k=$(get --prefix /n --keys-only); del $k
      for t in $(ls /t); do get --prefix /t/$(basename $t)/ > /dev/null; get /${t#/}x; done
      for k in $(keys /t/); do if [ "${k#/t/a/}" = "$k" ]; then del $k; fi; done
      """)
    #expect(answered.changes == ["/b=1", "/c=1", "-/n", "-/t/b/x"], "\(answered)")
    let programs = try await ScriptCase("! true\nif get /a; then\n!true && rm -f absent\n!true; echo x; fi")
    #expect(programs.status == 0, "\(programs)")
    let piped = try await ScriptCase("if ! get /a | grep -qx one; then del /a; fi") { $0.format = .json }
    #expect(piped.status == 0 && piped.changes == [], "\(piped)")
    let search = try await ScriptCase(
      "put /t/a/s 1\nfor t in $(ls /t --exclude s); do n=$(grep -l 1 $t); echo $n; done")
    #expect(search.output.hasPrefix("/t/a/x") && !search.output.contains("/t/a/s"), "\(search)")
  }

  @Test("A value's last line reaches `read` and `wc -l`, and other programs get the exact bytes")
  func lastLine() async throws {
    let result = try await ScriptCase(
      """
      put /l $'a\\nb'
      put /b $(get /l | while IFS=, read -ra x; do printf %s "$x"; done)
      put /c $(($(get /l | wc -l) * 10 + $(get /l | wc -c)))
      """)
    #expect(result.changes == ["/b=ab", "/c=23", "/l=a\nb"], "\(result)")
  }

  @Test("A stored value's final newline is copied, but is no part of a longer argument")
  func finalNewline() async throws {
    let head = "put /e $'p\\n'\ne=$(get /e)\n"
    let used = try await ScriptCase(head + "put /c $e\nput /d/$e/x \"<$(get /e)>\"\nset /e 1 --swap-with-value=$e")
    #expect(used.changes == ["/c=p\n", "/d/p/x=<p>", "/e=1"], "\(used)")
    let exact = try await ScriptCase(head + "assert value(/e)=$e\nput /e $'a\\nb\\n'\nput /e \"$(get /e)c\"")
    #expect(exact.changes == ["/e=a\nb\nc"], "\(exact)")
    let text = try await ScriptCase(
      head + "put /e \"f(x) = $e\"\nassert \"value(/e) != $e\"\nput /c $e-x\nassert value(/c)=$e-x")
    #expect(text.status == 0 && text.changes == ["/c=p-x", "/e=f(x) = p"], "\(text)")
    let ending = try await ScriptCase(head + "assert value(/e) =$e\nput /c \"a $e\"\nassert \"value(/c) = a $e\"")
    #expect(ending.status == 0, "\(ending)")
    let filtered = try await ScriptCase(
      head + "for k in $(keys /t/ | grep \"$e\"); do del $k; done\nif env test \"$e\" = p; then del /a; fi")
    #expect(filtered.changes == ["/e=p\n", "-/a"], "\(filtered)")
    for line in ["if ! get \"$e\"; then del /a; fi", "if grep -q \"$e\" /a; then del /a; fi"] {
      let asked = try await ScriptCase(head + line)
      #expect(asked.errors.contains("ends in a newline") && asked.changes == ["/e=p\n"], "\(asked)")
    }
    let lines = try await ScriptCase("put /e $'a\\nb\\n'\ne=$(get /e)\nput \"$e\" 1")
    #expect(lines.errors.contains("ends in a newline"), "\(lines)")
    let asName = try await ScriptCase(head + "put $e 1")
    #expect(asName.errors.contains("ends in a newline") && asName.changes == ["/e=p\n"], "\(asName)")
  }

  @Test("A secret reaches a program in $(…), but not the command line of its shell")
  func secretInProcessList() async throws {
    let lines = """
      password='hunter 2'
      x=$(printf %s "a:$password:" | { cat; echo "$BASH_EXECUTION_STRING"; })
      y=$(P=$password printenv P | cat)
      put /x $x
      put /y $y
      """
    let result = try await ScriptCase(lines)
    try #require(result.changes.count == 2, "\(result)")
    #expect(result.changes[0].hasPrefix("/x=a:hunter 2:") && result.changes[0].contains("printf"), "\(result)")
    #expect(result.changes[0].ranges(of: "hunter").count == 1 && result.changes[1] == "/y=hunter 2", "\(result)")
    let line = try await ScriptCase("put /token $'tok1\\n'\ntoken=$(get /token)\nput /x $(T=a$token. printenv T)")
    #expect(line.changes.contains("/x=atok1."), "\(line)")
    let nested = try await ScriptCase("put /password hunter2\nx=$(P=$(get /password) printenv P)")
    #expect(nested.errors.contains("process list"), "\(nested)")
  }

  @Test func dryRun() async throws {
    func preview(_ lines: String, runsPipes: Bool = false) async throws -> ScriptCase {
      try await ScriptCase(lines) { $0.writes = .dryRun(runsKeptPrograms: runsPipes) }
    }
    let followed = try await preview("put /b 1\nif get /b; then put /c 1; fi\nuntil get /none; do sleep 9; done")
    #expect(followed.status == 0 && followed.errors.contains("create 2 keys") && followed.changes == [], "\(followed)")
    let locked = try await preview(
      "until put /l 1 --if-absent; do sleep 1; done\nuntil v=$(get /l); do sleep 1; done\nput /c $v")
    #expect(locked.status == 0 && locked.errors.contains("create 2 keys"), "\(locked)")
    try await preview("role add r\nif role get r; then put /c 1; fi").expectRefusal("cannot know")
    let listed = "role add r\nif role list | grep -qx r; then put /c 1; fi"
    try await preview(listed, runsPipes: true).expectRefusal("cannot know")
    #expect(try await preview("role get r || role add r\nrole get q || role add q").status == 0)
    try await preview("until v=$(get /none); do sleep 1; done\nput /a $v").expectRefusal("when the loop ends")
    let piped = "if get /a | grep -q o; then put /c 1; fi"
    #expect(try await preview(piped, runsPipes: true).errors.contains("create 1 key"))
    try await preview(piped).expectRefusal("cannot know")
    try await preview("if env true; then put /c 1; fi", runsPipes: true).expectRefusal("cannot know")
    try await preview("until get /none; do put /c 1; sleep 9; done").expectRefusal("when the loop ends")
  }

  @Test func atomicScript() async throws {
    try await ScriptCase("put /b 1\nuntil get /a; do sleep 1; done") { $0.writes = .atomic }.expectRefusal(
      "loop that waits")
    let node = try EtcdNode.boot()
    let stage = try Stage(on: node)
    stage.session.change { $0.writes = .atomic }
    let script = Task { await stage.run("if ! get /a; then put /b 1; fi\nx=$(sh -c '\(Self.handshake(in: stage))')") }
    try await eventually { (try? stage.folder.read("ready")) != nil }
    _ = try await node.txn(TxnRequest([.put("/a", "1")]))
    try stage.folder.write("", to: "resume")
    #expect(await script.value.errors.contains("/a changed in the cluster"))
    await stage.session.end()
  }

  private static func handshake(in stage: Stage) -> String {
    "touch \(stage.folder.file("ready")); until [ -e \(stage.folder.file("resume")) ]; do sleep 0.01; done"
  }

  @Test(
    "A signal stops a loop that sends no request",
    arguments: ["while true; do a=1; done", "for i in {1..999999999}; do continue; done"])
  func signal(loop: String) async throws {
    let folder = TemporaryFolder()
    try folder.write("echo > ready\n\(loop)\n", to: "script")
    let output = try await folder.bash(
      "etch --nodes 1 -f script & until [ -e ready ]; do sleep 0.01; done; kill $!; wait $!")
    #expect(output.status == 143 && output.errorText.contains("interrupted by SIGTERM"), "\(output)")
    #expect(!output.errorText.contains("gave up"))
  }

  @Test(
    "A script takes the reads that the prompt takes",
    arguments: [
      ("n=$(get /t/ --prefix --count-only); echo $n; get /none --count-only", "2|0"),
      ("diff -r /t/a /t/b --keys-only", "~ /t/a/x"), ("diff /t/a/ /t/b/ >/dev/null || echo differs", "differs"),
    ])
  func reads(lines: String, output: String) async throws {
    for source in ScriptCase.Source.allCases {
      let result = try await ScriptCase(lines, from: source)
      #expect(result.status == 0 && result.output == output, "\(source): \(result)")
    }
    try await ScriptCase("etcdctl get /a --count-only").expectRefusal("--write-out=fields")
  }

  @Test(
    "A script puts keys where the prompt does",
    arguments: [
      ("mkdir /d\nmv /a /d\ncp /n /d", ["/d/a=one", "/d/n=5", "-/a"]), ("cd /t\ncd ..\nput b 1", ["/b=1"]),
    ])
  func places(lines: String, changes: [String]) async throws {
    for source in ScriptCase.Source.allCases { #expect(try await ScriptCase(lines, from: source).changes == changes) }
  }

  @Test(arguments: ["cd $HOME/backups 2>/dev/null", "mkdir \"$HOME/b\""])
  func localDirectory(line: String) async throws {
    try await ScriptCase("\(line)\nput b 1").expectRefusal("local path")
    #expect(try await ScriptCase("HOME=/h\n\(line)").status == 0)
  }

  @Test func secretInTest() async throws {
    let result = try await ScriptCase(
      "password=x\n[ \"$password\" = Hunter2Xy ] || [ $(get /db/password) != Hunter2Xy ]"
    ) {
      $0.echoes = true
    }
    #expect(result.status == 0 && !result.errors.contains("Hunter2Xy"), "\(result)")
  }

  @Test func echoWritesTextAsItIs() async throws {
    let stage = try Stage(on: EtcdNode.boot())
    stage.session.change { $0.format = .json }
    await stage.run(#"j='{"dir":"C:\\temp"}'; echo "$j" > out.txt"# + "\necho -n a >> out.txt")
    #expect(try stage.folder.read("out.txt") == #"{"dir":"C:\\temp"}"# + "\na")
    await stage.session.end()
  }
}
