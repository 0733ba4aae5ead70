import ShellLanguage
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellPrompt
@testable import ShellSyntax

@Suite("Commands and flags from other tools")
struct TranslatorTests {
  private let translator = Translator(table: .standard)

  private func statement(_ line: String) throws -> Statement {
    try #require(try CommandTable.standard.parser.firstStatement(in: line))
  }

  @Test(
    arguments: #"""
      cat /a => get /a
      CAT '/a b'; => get '/a b'
      cat /a /b => txn get /a ; get /b
      cat /a | grep 'x|y' => get /a | grep 'x|y'
      head -n 2 /a | grep '>' => get /a | head -n 2 | grep '>'
      tail -3 /a => get /a | tail -3
      tail -f /a & => watch --prefix /a &
      time ll /a => time ls -l /a
      ls -laR => ls -l -r
      ls -a -- -a => ls -- -a
      ls -lh /a => ls -l /a
      du -h => du
      du -sh /a => du /a
      find / -type f -name '*x' => find '*x' /
      find /a -type f => ls -r /a
      grep -Rn x /a => grep -r -n x /a
      grep -rw port /a => grep -r --word-regexp port /a
      grep -wi json /a => grep --word-regexp -i json /a
      grep -Rw json x => grep -r -w json x
      grep -rhoE x /a | sort => grep -r --no-filename -o -E x /a | sort
      grep -h -A2 -e -w /a => grep --no-filename -A 2 -e -w /a
      grep --context=2 x => grep --context-lines 2 x
      du -h | sort => du | sort
      du -d 1 /a => du /a
      get /a -oyaml => get /a -w yaml
      get /a --output=json => get /a -w json
      member ls -o wide => member list
      consul kv get -recurse a => get -r a
      git log -n5 /a => log --limit 5 /a
      git log -1 /a => log --limit 1 /a
      git log /a -1 => log --limit 1 /a
      log /a -2 -o yaml => log /a -2 -w yaml
      lease grant --ttl 30 => lease grant 30
      kill -9 %1 %2 => unwatch 1 2
      fg %1 => fg 1
      cp /a{,.bak} => cp /a /a.bak
      history /a => log /a
      ttl /a => lease of /a
      kubectl get pods -n shop => ls -r /registry/pods/shop/
      describe svc web => get /registry/services/specs/default/web
      \q => exit
      .. => cd ..
      cd ~ => cd
      get /a --print-value => get /a --print-value-only
      put /a two words --ttl 5 => put /a 'two words' --ttl 5
      put /a=b=c => put /a b=c
      del a b c => rm a b c
      get a b c => txn get a ; get b ; get c
      mset a 1 b 2 => txn put a 1 ; put b 2
      cp -n a b => cp --if-rev 0 a b
      mv -i a b => mv --if-rev 0 a b
      find /a => keys /a
      jq ".a | '" /a => get /a | jq '.a | '\'''
      git diff HEAD~2 /a => diff /a -2
      kubectl get ing/web => get /registry/ingress/default/web
      rm -rf /a => rm -r /a
      delete '|' => del '|'
      touch /a => put --if-absent /a ''
      setex /a 10 "x $y" => put /a "x $y" --ttl 10
      put /q '{"a":1}'; => put /q '{"a":1}'
      export HOSTS=$a:2379 => HOSTS=$a:2379
      $ sudo -E ETCDCTL_API=3 /bin/etcdctl --user joe get /a --endpoints=h:1 --prefix => get /a --prefix
      etcdctl put -- /a --user => put -- /a --user
      etcdctl compact 5 => compact 5
      etcdctl del a b => del --range a b
      """#.split(separator: "\n"))
  func translates(_ example: Substring) throws {
    let parts = example.split(separator: " => ").map(String.init)
    var translator = translator
    for name in ["a", "y"] { translator.variables.setParameter(Array("value".utf8), as: name) }
    #expect(translator.translate(command: try statement(parts[0])).statement.text == parts[1])
  }

  @Test(arguments: [
    "history 5", "get pods", "set a b", "ls -h", "put a 'b;'", "put a -f", "nope", "less a b", "get a b",
    "del a b", "get a|b", "get 'a|wc'", "put a b|wc", "del '/t/*'", "del --prefix /t/*", "del -r /t/*", "put a=b c",
    "put a=b < file",
    "echo a '>' b", "grep -h", "grep -rw json x", "grep -wyaml x", "grep -o json /a", "grep x --help",
  ])
  func leavesOtherLinesAlone(_ line: String) throws {
    #expect(!translator.translate(command: try statement(line)).isChanged)
  }

  @Test(arguments: ["cat", "etcdctl"])
  func aliasWins(_ name: String) throws {
    var settings = Settings()
    settings.aliases[name] = [Word("pwd")]
    let translator = Translator(table: .standard, settings: settings)
    #expect(!translator.translate(command: try statement("\(name) ls")).isChanged)
  }

  @Test(arguments: [("cat", "get"), ("ll", "ls -l"), ("sudo etcdctl lease", "lease"), ("nope", "nope")])
  func completion(_ typed: String, _ expected: String) throws {
    #expect(translator.wordsForCompletion(try statement(typed).words).map(\.text).joined(separator: " ") == expected)
  }

  @Test(arguments: [("ls -R", "recursive"), ("get a -o yaml", "write-out"), ("get a -keys-only", "keys-only")])
  func unknownFlagNamesTheFlagThatWasMeant(_ line: String, _ flag: String) throws {
    let words = try statement(line).words
    let error = #expect(throws: ShellError.self) { try CommandTable.standard.parse(words) }
    #expect(error?.remedy == "did you mean --\(flag)?")
  }

  @Test(arguments: [
    "$ sudo etcdctl user add joe x", "etcdctl -ujoe:x ls", "$ ETCDCTL_AUTH_JWT_TOKEN=x etcdctl get a",
    "export ETCDCTL_USERNAME=joe:x", "etcdctl get a \\\n --user=joe:x",
  ])
  func pastedPasswordIsSecret(_ line: String) { #expect(SecretFinder(table: .standard).holdsSecret(line)) }
}
