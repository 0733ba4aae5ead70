import TestSupport
import Testing

@testable import ShellTestSupport

@Suite("let keeps results for later lines", .timeLimit(.minutes(1)))
struct LetTests {
  @Test("A lease's ID, a revision and a value go into the next commands, also in a transaction")
  func results() async throws {
    let (status, output, errors) = try await runScript(
      """
      let id = lease grant 600
      put /a $'one\\n' --lease $id
      let old = get /a
      put /copy $old
      get /copy --hex --print-value-only
      txn if mod(/a) > $old_revision then get /a else put "/$old_revision" "$id"
      get /2 --print-value-only
      let new = put /a two
      put /a three --if-rev $new
      let count = get --prefix / --print-value-only
      echo ${count}
      """)
    #expect(status == 0, "\(errors)")
    let pattern = /OK\nOK\n\\x6f\\x6e\\x65\\x0a\nFAILURE\n\nOK\n[0-9a-f]{15,16}\nOK\n[0-9a-f]{15,16}\nthree\none\n\n/
    #expect(output.wholeMatch(of: pattern) != nil, "\(output)")
  }

  @Test("A part of a value, programs after a pipe and a ! get and give values")
  func programs() async throws {
    let folder = TemporaryFolder()
    let (status, output, errors) = try await runScript(
      """
      put /app {"port": 8080}
      let port = get /app | tr -dc 0-9
      put /port $port
      get /port | sed "s/8080/$port$port/" > \(folder.file("port"))
      !test "$port" = 8080 && printf %s "$port" >> \(folder.file("port"))
      let all = put /file < \(folder.file("port"))
      get /file --print-value-only
      """)
    #expect(status == 0, "\(errors)")
    #expect(output == "OK\nOK\n808080808080\n")
  }

  @Test(
    "A line for the system's shell is refused if it needs a variable that a program can't be given",
    arguments: [
      (String(repeating: "x", count: 150_000), "the value is 150000 bytes long, and must be shorter than 100000 bytes"),
      (#"$'\xff'"#, "the value contains a NUL byte or is not valid UTF-8"),
      (#"$'a\x00b'"#, "the value contains a NUL byte or is not valid UTF-8"),
    ])
  func refused(value: String, cause: String) async throws {
    for line in ["!test \"$big\"", "get /big | grep ${big}", "!test ${#big} = 3"] {
      let script = "put /big \(value)\nlet big = get /big\n!true ${bigger-}\n\(line)\n"
      let (status, _, errors) = try await runScript(script)
      #expect(
        status == 1 && errors.hasPrefix("script:4:1: cannot pass the variable big to an external program\n"),
        "\(errors)")
      #expect(errors.contains(cause))
    }
  }

  @Test(
    "A line without a name, a = or a command is refused",
    arguments: ["let x=1", "let x lease grant 5", "let x =", "let 1 = get a"])
  func malformed(line: String) async throws {
    let (status, _, errors) = try await runScript(line)
    #expect(status == 128 && errors.contains("expected `let NAME = COMMAND`, with spaces around the ="), "\(errors)")
  }
}
