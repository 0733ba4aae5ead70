import Foundation
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellLanguage

@Suite("Assignments and expansions", .timeLimit(.minutes(10)))
struct WordTests {
  private static let home = ProcessInfo.processInfo.environment["HOME"] ?? ""

  @Test(
    "They mean what they mean in Bash",
    arguments: [
      ("a='x  y'\nb=$a/\"$a\"\nc=\necho \"$b[$c]\"", "x  y/x  y[]"),
      ("n=$(get /n)\necho $n $n_revision", "5 2"),
      (#"echo "<$(get /a)>" $(echo $(get /a)) $(get /doc | tr -cd 0-9)"#, "<one> one 80"),
      (#"echo $(basename "/a b/c d") $(X=1 printenv X) $(printf 'a\n\n')."#, "c d 1 a."),
      ("echo $(printf 'a\\nb\\n' | wc -l | tr -d ' ') $(!printf a|tr a b) $(env echo e)", "2 b e"),
      ("echo $(get /a |\n  tr o 0)", "0ne"),
      ("echo $HOME ${HOME} ${HOME:-x}\nHOME=own\necho $HOME", "\(home) \(home) \(home)|own"),
      (#"e=\#necho ${u:-a  b}. ${u-c} ${e:-d} [${e-d}] "${u:-"x y"}" ${u:-${v:-$(get /a)}}"#, "a  b. c d [] x y one"),
      ("x=1\necho ${x:-$(put /never 1)} ${x:?} ${x:-$unset}", "1 1 1"),
      ("k=/a/b.tar.gz\necho ${k#*/} ${k##*/} ${k%.*} ${k%%.*} ${k#x}", "a/b.tar.gz b.tar.gz /a/b.tar /a/b /a/b.tar.gz"),
      ("k='é*é'\np='*'\necho ${k#?} ${k%?} ${k#?$p} ${k%'*'?} ${k#$p}", "*é é* é é é*é"),
      ("n=7\necho $((n + 2 * 3)) $(( ($n + 2) * -3 )) $((-n / 2)) $((n % 4 - ${u:-1} - $(get /n)))", "13 -27 -3 -3"),
      ("n=$'4\\n'\necho $((n))", "4"),
      ("n=0\nrepeat 3 n=$((n + 1))\necho $n\nrepeat $(echo 2) echo $(put /a one)", "3|3|4"),
      ("alias next echo $(put /a one)\nnext\nnext", "3|4"),
      ("ls /t | each t echo $(basename $t)=$(get $t/x) ${t#/t}/x ${t%/}", "a=1 /a/x /t/a|b=2 /b/x /t/b"),
      ("ls /t/$(basename $(keys /a)) | each k echo $k", "/t/a/x"),
      ("get /n -w $(echo simple) --print-value-only", "5"),
      ("echo \"[$(get /none --missing-ok)]\"", "[]"),
      ("a=$(etcdctl get /a)\nb=$(etcdctl get /none)\necho \"$a[$b]\" $(etcdctl put /a one)", "/a|one[] OK"),
      ("ETCDCTL_API=3\necho $ETCDCTL_API\nETCDCTL_API=3 echo $(get /a)", "3|one"),
      ("echo '$1' a$1 $10 \\$1 '$(x)' \"\\$(x)\" ${a.b}", "$1 a$1 $10 $1 $(x) $(x) ${a.b}"),
    ])
  func accepted(lines: String, output: String) async throws {
    for source in [ScriptCase.Source.file, .prompt] {
      let result = try await ScriptCase(lines, from: source)
      #expect(result.status == 0 && result.output == output && result.changes == [], "\(source): \(result)")
    }
  }

  @Test(
    "What Bash would read differently is refused before the first line",
    arguments: [
      ("put /b $1", "special param"), ("put /b \"$?\"", "special param"), ("put /b ${10}", "special param"),
      ("del --prefix /t/$1/", "special param"), ("txn put /t/$@ 1; put /b 1", "special param"),
      ("a=x$1", "special param"), ("a=$(echo a$$)", "special param"), ("a=${1:-x}", "special param"),
      ("a=~/x", "~ is not"), ("a=b:~/x", "~ is not"), ("a=$(cat ~/x)", "~ is not"), ("a=${u:-~}", "~ is not"),
      ("a=x`date`", "backticks"), ("put /b `date`", "backticks"),
      ("a=x;y", "unquoted ;"), ("a=http://h/?a&b", "unquoted &"), ("a=(1)", "no arrays"),
      ("put /b $(get /a)>f", "unquoted >"), ("a=$(date|wc)", "unquoted |"), ("a=$(cat *.txt)", "unquoted *"),
      ("a=$(printf {a,b})", "unquoted {"), ("a=x y", "whole statement"), ("a=1 get /a", "whole statement"),
      ("a={\"b\":1}", "lose its quotes"), ("a=C:\\temp", "lose its quotes"), ("a=\"${u:-'b'}\"", "lose quotes"),
      ("IFS=,", "meaning in Bash"), ("let a = b=c", "needs a command"),
      ("put /b ${#HOME}", "modifiers"), ("put /b ${HOME^^}", "modifiers"), ("put /b ${HOME/a/b}", "modifiers"),
      ("put /b ${HOME:1}", "modifiers"), ("put /b ${HOME%[a]}", "only the wildcards"),
      ("put /b ${u:?give a value}", "u: give a value"), ("put /b ${u#x}", "no variable u"),
      ("a=$((010))", "leading zero"), ("a=$((n++))", "only integers"), ("a=$((2**3))", "only integers"),
      ("a=$((1/0))", "by zero"), ("a=$((9223372036854775807 + 1))", "64 bits"),
      ("a=$(cd /t)", "belongs to the session"), ("a=$(b=1)", "belongs to the session"), ("a=$(pwd)", "env pwd"),
      ("a=$(put /b)", "further lines"), ("a=$()", "one command"), ("a=$(get /a\nget /n)", "one command"),
      ("a=$(gte /a)", "did you mean get"), ("put /b $(get /a --prefx)", "--prefx"), ("$(echo get) /a", "command name"),
      ("put /b $(get /a\nput /c 1", "never closed"), ("put /b < $(echo f)", "file after <"),
      ("a=" + String(repeating: "$(echo ", count: 17) + String(repeating: ")", count: 17), "16 levels"),
      (#"put /b {"at": "$(date +%F)"}"#, "only $NAME"), (#"put /b "{\"at\": \"$(date)\"}""#, "only $NAME"),
      (#"put /b {"at":$(date)}"#, "only $NAME"), (#"put /b {"at": "${HOME}"}"#, "`HOME=$HOME`"),
      (#"put /b "{\"at\": \"$HOME\"}""#, "`HOME=$HOME`"), ("put /b <<E\n$HOME\nE", "`HOME=$HOME`"),
      ("put /b <<E\n$((1 + 1))\nE", "only $NAME"), ("put /b <<E\n$(./version.sh)\nE", "only $NAME"),
      ("put /b <<E\n${name%.txt}\nE", "only $NAME"),
    ])
  func refusedEarly(line: String, message: String) async throws {
    try await ScriptCase("put /first 1\n" + line).expectRefusal(message)
  }

  @Test(
    "A failed or doubtful value writes nothing",
    arguments: [
      ("put /b $(get /none)", "--missing-ok"), ("put /b x$(env false)", "status 1"),
      ("put /b $(env false | cat)", "status 1"),
      ("put /b $(( $(get /a) + 1 ))", "not a decimal"), ("e=\nput /b $((e))", "is empty"),
      ("put /b $(get /a | sed s/one/null/)", "is null"),
      ("v=$(get /a | sed s/one/null/)\nk=/t/$v\nput $k/x 1", "is null"),
      ("del --prefix /t/$(echo)", "is empty"), ("del --prefix /t/${u:-}", "is empty"),
      ("e=\np=/t/$e\ndel --prefix $p", "is empty"), ("e=\np=/t/$e/x\nput $p 1", "is empty"),
      ("e=\ndel --prefix ${u:-/t/$e}", "is empty"), ("k=a\ndel --prefix /t/${k#a}", "is empty"),
      ("ls /t | each t del --prefix /t/${t##*/}", "basename"), ("ls /t | each t del --prefix ${t%/}", "listed key"),
      ("put /b $(ls /etc)", "`env` before ls"), ("put /b $(grep root /etc/passwd)", "`env` before grep"),
      ("e=\np=/t/$e\ndel --prefix \"${p%/}/\"", "empty variable"), ("del $(keys /t/)", "several lines"),
      ("del --prefix /t/ --exclude=$(get /a | sed s/one/null/)", "is null"),
      ("assert --fails put /b $(get /none)\nput /c 1", "not found"),
      ("v=$(get /a)\nv=$(get /a | cat)\nput /b $v_revision", "no variable v_revision"),
      ("f=--prefix\nget /t $f", "never a flag"), ("etcdctl put /b $(echo 'a b')", "double quotes"),
      ("put /b $(etcdctl --endpoints 127.0.0.9:1 get /a)", "other endpoints"),
      ("ETCDCTL_ENDPOINTS=127.0.0.9:1\nput /b 1", "does not change the connection"),
      ("ETCDCTL_ENDPOINTS=127.0.0.9:1 put /b 1", "other endpoints"),
      (#"p='a\nb'\#nput /b "{\"p\": \"$p\"}""#, "already be JSON's escapes"),
      (#"v='1, "admin": true'\#nput /b {"a": $v}"#, "not valid JSON"),
      (#"v='1], "b": [2'\#nput /b {"a": [0, $v]}"#, "not valid JSON"), (#"v=5\#nput /b {"a": 0$v}"#, "not valid JSON"),
    ])
  func refusedLate(lines: String, message: String) async throws {
    try await ScriptCase(lines).expectRefusal(message)
  }

  @Test(
    "Documents take variables, and other programs' syntax",
    arguments: [
      (#"m=05\#ni='"a", "b"'\#nput /b "{\"r\": 0.$m, \"l\": [1, $i]}""#, #"/b={"r": 0.05, "l": [1, "a", "b"]}"#),
      (#"p='a\nb'\#nput /b {"p": "$p"}"#, #"/b={"p": "a\\nb"}"#),
      (#"p='a\nb'\#np="\"$p\""\#nput /b "{\"p\": $p}""#, #"/b={"p": "a\nb"}"#),
      (
        #"put /b ["$(POD_IP)", "$(params.url)", "${PORT:80}", "$1"]"#,
        #"/b=["$(POD_IP)", "$(params.url)", "${PORT:80}", "$1"]"#
      ),
      ("e=\nimport - <<E\n/b: http://h/$e/x\nE", "/b=http://h//x"),
    ])
  func documents(lines: String, change: String) async throws {
    let result = try await ScriptCase(lines)
    #expect(result.changes == [change], "\(result)")
  }

  @Test(
    "The data in a generated line runs nothing, and reveals nothing",
    arguments: ["$(put /b 1)", "${u:-$(put /b 1)}", "$HOME", "${HOME:-}", "$((1))", "$(x\" \"y)"])
  func generated(data: String) async throws {
    for form in ["put /c \"@\"", "etcdctl put /c \"@\"", "let v = echo \"@\"", "ls /t | each t put $t/c \"@\""] {
      let result = try await ScriptCase(form.replacing("@", with: data), from: .pipe)
      #expect(result.status != 0 && result.changes == [] && !result.errors.contains("\(Self.home)\n"), "\(result)")
    }
    let assigned = try await ScriptCase("v=\"$(echo $HOME)$HOME\"\nput /b $v", from: .pipe)
    #expect(assigned.changes == ["/b=" + Self.home + Self.home])
  }

  @Test(
    "A secret stays hidden",
    arguments: [
      "put /b $(get /db/password)", "v=$(get /db/password)\nw=x$v\nput /b ${w#x}", "put /b ${u:-$(get /db/password)}",
      "put /b $(echo $(get /db/password))", "let v = echo $(get /db/password)\nput /b $v",
      "put /b $(printf %s $(get /db/password))", "put /b $(( $(get /db/password) + 0 ))",
      "put /b ${DB_PASSWORD:-73920154}", "password=73920154\nput /b $password", "a=$(user add joe:73920154)",
      "lease revoke x$(get /db/password)", "a=$(lease revoke x$(get /db/password))",
    ])
  func secrets(lines: String) async throws {
    let result = try await ScriptCase("put /db/password 73920154\n" + lines) {
      $0.echoes = true
      $0.writes = .dryRun(runsKeptPrograms: true)
    }
    #expect(!"\(result)".contains("73920154") && "\(result)".contains("***"), "\(result)")
  }

  @Test func otherModes() async throws {
    let lines = "put /b $(get /a)\nput /c $(get /b)$(printf x)"
    for mode in [WriteMode.atomic, .batched] {
      #expect(try await ScriptCase(lines) { $0.writes = mode }.changes == ["/b=one", "/c=onex"])
    }
    try await ScriptCase(lines) { $0.writes = .dryRun(runsKeptPrograms: false) }.expectRefusal("--run-let")
    try await ScriptCase("echo $(del /a)") { $0.isReadOnly = true }.expectRefusal("read-only")
    try await ScriptCase("every 1 echo $(del /a)").expectRefusal("only run read-only")
    try await ScriptCase("HOME=$(get /none)\nput /b $HOME") { $0.keepsGoing = true }.expectRefusal("no variable HOME")
    try await ScriptCase("e=$(get /none)\ndel --prefix /t/${e:-a}/") { $0.keepsGoing = true }.expectRefusal(
      "no variable e")
    let shared = try await ScriptCase("ls /t | each t get $t/x | cat | put /$(echo b)")
    #expect(shared.errors.contains("earlier item") && shared.changes == ["/b=1"])
  }

  @Test func sizeAfterExpansion() async throws {
    let large = "v=$(head -c 1000000 /dev/zero | tr '\\0' x)\n"
    let uses = String(repeating: "$v", count: 100)
    for line in [
      "put /b \(uses)", "w=${u:-\(uses)}", "put /b <<E\n\(uses)\nE", "echo " + uses.replacing("v", with: "v "),
    ] {
      try await ScriptCase(large + line).expectRefusal("would be longer")
    }
  }
}
