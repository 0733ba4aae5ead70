import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("One grammar", .timeLimit(.minutes(2)))
struct ArgumentResolverTests {
  @Test(
    "A read takes its revision after the key, or in --rev",
    arguments: ["get /app/a%", "ls /app%", "tree /app%", "find '*' /app%", "grep 1 /app%", "du /app%", "export /app/%"])
  func reads(line: String) async throws {
    let past = try await Aftermath("at 2\n" + line.replacing("%", with: ""))
    #expect(try await past != Aftermath(line.replacing("%", with: "")))
    for revision in ["@2", "@-4", " --rev 2", " --rev -4"] {
      #expect(try await Aftermath(line.replacing("%", with: revision), isTyped: true) == past, "\(revision)")
    }
  }

  @Test(
    "A command about changes starts from a revision in three spellings", arguments: ["diff", "revert", "log", "await"])
  func starts(command: String) async throws {
    let expected = try await Aftermath("\(command) /app/a --rev 3", isTyped: true)
    #expect(expected.errors == "" && expected.output != "")
    for revision in ["@3", " 3", " -3"] {
      #expect(try await Aftermath("\(command) /app/a\(revision)", isTyped: true) == expected, "\(revision)")
    }
  }

  @Test(
    "-r X is --prefix X/",
    arguments: [
      "get %", "del %", "cp % /new/", "mv % /new/", "diff % 2", "log %", "revert % 2", "await % 2 --count 3",
      "export %",
      "ls %", "tree %", "find '*' %", "grep '[12]' %", "du %", "txn del %", "txn get %", "bigkeys %",
    ])
  func directories(line: String) async throws {
    let expected = try await Aftermath(line.replacing("%", with: "--prefix /app/"))
    #expect(!expected.errors.contains("Error"))
    #expect(try await Aftermath(line.replacing("%", with: "-r /app")) == expected)
  }

  @Test(
    "A dry run of one write lists its key and changes nothing",
    arguments: [
      ("put /app/a 3", "~ /app/a\n"), ("put /n 3 --ttl 5", "+ /n\n"), ("set /n 3", "+ /n\n"), ("mk /n 3", "+ /n\n"),
      ("update /app/a 3", "~ /app/a\n"), ("mk /app/a 3", ""), ("txn put /n 3", ""), ("txn del /app", ""),
    ])
  func dryRun(line: String, listed: String) async throws {
    let after = try await Aftermath(line + " --dry-run")
    #expect(after.output == listed && after.keys == Aftermath.untouched)
    #expect(after.errors.contains("Error") == listed.isEmpty)
  }

  @Test(
    "Lines leave the keys that they name",
    arguments: [
      ("cp /app/a /app/a --rev 2", "/app=0 /app/a=1 /app/b=1 /apple=1"), ("rm -r /app", "/apple=1"),
      ("rm --prefix /app/", "/app=0 /apple=1"), ("cp /app/a@2 /n", Aftermath.untouched),
      ("del -r --prefix /app", Aftermath.untouched),
      ("revert /app/a@2 3", Aftermath.untouched), ("lock --ttl 30s /l true", Aftermath.untouched),
      ("let k = echo /app/a@2\nrevert $k", Aftermath.untouched),
      ("k=/app/a\nr=2\nrevert $k@$r", "/app=0 /app/a=1 /app/b=1 /apple=1"),
      ("let k = echo /app/a@2\nput $k x\nput $k y\nrevert $k", "/app=0 /app/a=2 /app/a@2=x /app/b=1 /apple=1"),
    ])
  func keys(lines: String, keys: String) async throws { #expect(try await Aftermath(lines).keys == keys) }

  @Test("A key that ends like a revision wins at the prompt")
  func keyWins() async throws {
    #expect(try await Aftermath("put /app/a@2 x\nget /app/a@2", isTyped: true).output == "OK\n/app/a@2\nx\n")
    #expect(try await Aftermath("cd /app/x\nls ..@2", isTyped: true).output == "/app/a\n")
  }

  @Test("A wildcard from a variable is literal")
  func wildcards() async throws {
    let folder = TemporaryFolder()
    let start = "export '' \(folder.file("f"))\ndel --prefix ''\n"
    #expect(try await Aftermath(start + "let n = echo *\ncd /app\nimport \(folder.file("f")) $n/").keys == "")
    #expect(try await Aftermath(start + "let n = echo *\nimport \(folder.file("f")) /app/$n").keys == "")
    let whole = try await Aftermath(start + "let n = echo [ab]\ncd /app\nimport \(folder.file("f")) $n")
    #expect(whole.keys == "")
  }

  @Test("log and diff end at the revision of at")
  func history() async throws {
    let after = try await Aftermath("at 3\nlog /app/a\ndiff /app/a 2")
    #expect(after.output == "/app/a@2 PUT\n1\n" && after.errors == "")
  }

  @Test("let keeps the output of the program of a lock")
  func lockOutput() async throws {
    #expect(try await Aftermath("let x = lock /l echo hi\necho got $x").output == "got hi\n")
  }
}
