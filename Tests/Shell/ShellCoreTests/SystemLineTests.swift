import TestSupport
import Testing

@testable import ShellCore
@testable import ShellTestSupport

@Suite("Lines for the system shell", .timeLimit(.minutes(5)))
struct SystemLineTests {
  private func run(_ lines: String) async throws -> Stage.Outcome {
    let stage = try await Stage(for: .named("get"))
    let outcome = await stage.run(lines)
    await stage.session.end()
    return outcome
  }

  @Test("Bash runs each of them, without a start-up file")
  func bash() async throws {
    let output = try await runInShell(
      #"""
      echo 'echo started' | tee rc > .bashrc
      BASH_ENV=rc SSH_CLIENT=1 etch --nodes 1 -v 'j=c:\\temp' -c '!echo "$j" {a,b}' -c 'keys | echo {1..2}' \
        -c '!echo {3..4} &' -c '!wait' -c 'let v = !echo a | cat &>/dev/null'; echo $?
      """#)
    #expect(output.text == "c:\\\\temp a b\n1 2\n3 4\n0\n", "\(output)")
  }

  @Test("The name after an etch command's > is one name")
  func fileName() async throws {
    let output = try await runInShell(
      "echo keep > x1; etch --nodes 1 -v 'a=x[1]' -v 'b=y z' -c 'version > $a' -c 'version >> $b' && cat x1 && ls x?1? y*"
    )
    #expect(output.text == "keep\nx[1]\ny z\n", "\(output)")
  }

  @Test(
    "One that only changes its own shell is refused",
    arguments: [
      "cd /", "cd", "cd / || exit 1", "cd / && export A=1", "A=1", "A=$(date)", "export A=$(date)", ". ./env",
      "source env", "test -d / && cd /", "umask 077", "set -e", "pushd / > /dev/null",
    ])
  func futile(line: String) async throws {
    let outcome = try await run("!\(line)\necho next")
    #expect(outcome.status == 128 && outcome.errors.contains("no effect on later lines") && outcome.output == "")
  }

  @Test(
    "One that acts, prints or checks is not",
    arguments: [
      "cd / && pwd && cd -", "(cd /)", "umask", "export -p", "A=1 printenv A", "eval 'echo a'", "set | head -1",
      "> out.txt",
      "true", ". /dev/null && pwd", "bash /dev/null",
    ])
  func useful(line: String) async throws { #expect(try await run("!\(line)").status == 0) }

  @Test(
    "An unset variable is refused before the line runs",
    arguments: [
      "!echo ran $absent", #"!echo ran "absent=${absent}""#, "!echo ran absent; echo $absent",
      "!echo ran $(echo $absent)", "!absent=1 echo ran $absent", "get /app/port | echo ran $absent",
      "get /app/port > $absent.txt", "let v = !echo $absent", "!echo ${#absent} $absent", "!echo ran $ETCH_ENDPOINTS",
    ])
  func unset(line: String) async throws {
    let outcome = try await run(line)
    #expect(outcome.status == 128 && outcome.errors.contains("there is no variable") && outcome.output == "")
  }

  @Test(
    "A variable may be optional, or set by the line or the shell",
    arguments: [
      "echo ${absent-}", "echo ${absent:+-x $absent}", "echo '$absent' \\$absent $1 $? $$", "a=1; echo $a",
      "export a=1; echo $a", "export $(echo a=1) && echo $a", "for a in 1; do echo $a; done",
      "for ((a=0; a<2; a++)); do echo $a; done",
      "echo 1 | while read -r b a; do echo $a; done", "printf -v a 1; echo $a", "a+=1; echo $a", "a=(1 2); echo $a",
      "f() { local a; echo $a; }; f", "eval a=1; echo $a", "echo $PWD $RANDOM $BASH_VERSION $PATH",
    ])
  func set(line: String) async throws {
    let outcome = try await run("let b2 = echo 1\n!\(line)")
    #expect(outcome.status == 0, "\(outcome)")
  }
}
