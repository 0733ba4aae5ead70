import Foundation
import Testing

@testable import EtcdShell
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax

@Suite("Lines with a password are not kept in the history")
struct SecretFinderTests {
  @Test(arguments: [
    "user add alice:secret", "user add alice --new-user-password secret", "user add alice --new-user-password=secret",
    "user add --no-password=false alice:secret", "--user alice:secret get a", "--user=alice:secret get a",
    "get a --password secret", "login alice:secret", "login alice --password secret", "context a --user me:secret",
    "make-mirror x --dest-user me:secret", "make-mirror x --dest-password secret",
    "time user add alice:secret", "repeat 2 1s user add alice:secret", "explain user add alice:secret",
    "-w json user add alice:secret", "time -w json login alice:secret", "put a 1\nuser add alice:secret",
    "user add alice:secret $'\\q'", "!etcdctl --user alice:secret get a", "ua alice:secret",
    "user passwd alice --interactive=false\nsecret", "login alice secret", "user add alice secret",
    "user passwd alice secret", "time user passwd alice secret", "make-mirror x --dest-pasword secret",
    "!echo etcdctl user add alice:secret", "!ETCDCTL_PASSWORD=secret true", "!echo \"--user=root:secret\"",
    "!export ETCDCTL_USER=root:secret", "!sh -c 'etcdctl user passwd alice secret'",
    "watch a -- etcdctl user add alice:secret", "connect http://alice:secret@127.0.0.1:2379",
    "LOGIN alice secret", "User ADD alice secret", "repeat 2 1s LOGIN alice secret",
    "let password = echo secret", "LET apiToken = echo secret", "let x = login alice:secret",
    // Mistyped commands, which fail.
    "let password=secret", "password=secret",
    "get a -user alice:secret", "get a --usr alice:secret", "context a --endpoints b:1 --users alice:secret",
    "user ad alice secret", "user passwrd alice secret", "logn alice:secret", "logn alice secret",
    "usr add alice:secret", "useradd alice:secret", "time logn alice:secret",
  ])
  func held(_ line: String) throws {
    var settings = Settings()
    settings.aliases["ua"] = try Tokenizer.statements(in: "user add").flatMap(\.words)
    #expect(SecretFinder(table: .standard, settings: settings).holdsSecret(line))
  }

  @Test(arguments: [
    "user add alice", "login alice", "user passwd alice", "user get alice", "put user:1 a", "get a:b",
    "make-mirror 127.0.0.1:2379",
    "put user 1", "put login a:b", "time put user a:b", "member add login http://10.0.0.1:2380",
    "user add alice --no-password", "user grant-role alice reader", "put /app/login a b", "!ls | sort",
    "make-mirror x --dest-user me", "--user alice get a:b", "member add a http://10.0.0.1:2380",
    "login alice --command-timeout 5s", "--hex put login a b", "time get login a b", "put a -- -passenger",
    "put a -- --password b", "! ls -passwd", "! echo user add new person", "make-mirror --dest 1", "user add --new 1",
    "let password", "let user = get /user", "let port = echo 8080", "port=8080",
  ])
  func notHeld(_ line: String) { #expect(!SecretFinder(table: .standard).holdsSecret(line)) }

  @Test(
    "On the program's command line, passwords are found after any other flags",
    arguments: [
      ["--user", "joe:secret"], ["--debug", "--user", "joe:secret"], ["--hex", "--password", "secret"],
      ["-wjson", "--password=secret"], ["--keep-going", "-c", "login joe:secret"], ["--hex", "login", "joe:secret"],
      ["--command", "user add joe:secret"], ["--command=user add joe:secret"], ["-cuser add joe:secret"],
      ["user", "add", "joe", "--new-user-password", "secret"],
    ])
  func arguments(_ words: [String]) {
    var shown = (["etch"] + words).map { Array($0.utf8) }
    for (argument, offset) in SecretArguments.starts(in: shown) { shown[argument].removeSubrange(offset...) }
    #expect(!shown.contains { String(decoding: $0, as: UTF8.self).contains("secret") })
  }

  @Test("Other arguments stay in the list of processes")
  func otherArguments() {
    let words = ["etch", "--debug", "--endpoints", "a:1", "--user", "joe", "-c", "put a:b c:d", "-w", "json"]
    #expect(SecretArguments.starts(in: words.map { Array($0.utf8) }).isEmpty)
  }

  @Test(
    .timeLimit(.minutes(5)),
    arguments: [
      "put /db/password hunter2", "set /api/Token x", "put /db/password --ttl 5 x", "put --ttl 5 /db/password x",
      "put /db/password -- -x", "time put /secrets/db x", "txn if value(/db/password) = x then get a",
      "pt /db/password x",
      "value(\"/db/password\") = \"x\"", "put /db/password <<E\nx\nE", "put a 1\nput /db/password x",
      "put /db/password 'x",
      #"put /c {"user":"u","password":"x"}"#, "put /c password=x", "put /c 'password: x'", #"put /c {"Token" : "x"}"#,
      "put /c <<E\ndb:\n  secret_key: x\nE", "put /s/password=x", #"put /c "{\"secret\":\"x\"}""#,
      "put /c <password>x</password>", "put /db/password -x1",
    ])
  func secretValue(_ line: String) { #expect(SecretFinder(table: .standard).holdsSecret(line)) }

  @Test(
    .timeLimit(.minutes(5)),
    arguments: [
      "get /db/password", "get /db/password --rev 3", "put /db/password < file", "put /db/password $x", "put /a word",
      "cp /secrets/a /b", "user passwd joe", "edit /db/password", "get /db/password | wc -c",
      "get session:token:1", #"put /c {"user":"u","kind":"admin"}"#, "put /c a=b",
    ])
  func noSecretValue(_ line: String) { #expect(!SecretFinder(table: .standard).holdsSecret(line)) }
}
