import EtcdServer
import Foundation
import ShellLanguage
import TestSupport
import Testing

@testable import ShellCore
@testable import ShellOutput
@testable import ShellPrompt
@testable import ShellSyntax
@testable import ShellTestSupport

/// A fix for one side of the rule must not break the other, so rows are added to Secrets.tsv and never removed.
@Suite("Every outlet hides the secrets of a table, and shows its other settings", .timeLimit(.minutes(5)))
struct SessionSecretPolicyTests {
  /// The rows that the rule is known to get wrong.
  private static let misjudgedKeys: Set = [
    "/alertmanager/global/slack_api_url", "/service/pg/env/PATRONI_RESTAPI_SERVER_TOKENS",
    "traefik/http/middlewares/m1/forwardAuth/authResponseHeaders/0",
  ]

  private func rows(in name: String) throws -> [[String]] {
    try String(contentsOfFile: Repository.file("Tests/Shell/ShellCoreTests/\(name)"), encoding: .utf8)
      .split(separator: "\n").filter { !$0.hasPrefix("#") }
      .map { $0.replacing("\\n", with: "\n").components(separatedBy: "\t") }
  }

  @Test("A dry run in a pipe misjudges only these difficult values")
  func dryRun() async throws {
    var misjudged: [String: [String]] = [:]
    for row in try rows(in: "SecretsInDocuments.tsv") {
      let stage = try Stage(on: EtcdNode.boot())
      stage.session.change { $0.writes = .dryRun() }
      let isShown = await stage.run("put -- \(row[1]) '\(row[2])'").output.contains(row[3])
      if isShown == (row[0] == "secret") { misjudged[row[0], default: []].append(row[1]) }
    }
    #expect(
      misjudged["secret"]
        == ["redis.conf", "netrc", "pgbouncer/userlist", "sms", "aesKey", "args"].map { "/app/\($0)" })
    #expect(
      misjudged["plain"] == [
        "/app/contact", "/app/kafka/partition_key", "/services/token-service/replicas", "/services/auth",
      ])
  }

  @Test func table() async throws {
    let rows = try rows(in: "Secrets.tsv")
    #expect(rows.count >= 215)
    let session = try Stage(on: EtcdNode.boot()).session
    for row in rows {
      let isHidden = (row[0] == "secret") != Self.misjudgedKeys.contains(row[1])
      let isCommand = row[1] == "-"
      let put = "put \(row[1]) '\(row[2])'"
      for line in isCommand ? [row[2]] : [put, "sudo etcdctl \(put)"] {
        #expect(Entry(line, session.translator, directory: []).holdsSecret == isHidden, "history: \(line)")
        let statement = try #require(try CommandTable.standard.parser.firstStatement(in: line))
        let echo = session.maskedText(of: session.parser.parse(statement), isBackground: false)
        if isHidden { #expect(!echo.contains(row[3]), "\(echo)") }
        if !isCommand { #expect(echo.contains(Secrets.mask) == isHidden, "\(echo)") }
      }
      if isCommand { continue }
      let preview = ValuePreview.text(of: Data(row[2].utf8), named: row[1].utf8, under: SecretPolicy())
      #expect(preview.contains(row[3].prefix(4)) != isHidden, "preview of \(row[1]): \(preview)")
    }
    await session.end()
  }

  @Test("A password is hidden whatever punctuation follows its harmless start", arguments: ["0", "no", "True", "/a/b"])
  func harmlessStart(_ start: String) {
    let punctuation = (UInt8(ascii: " ")...UInt8(ascii: "~")).map { Character(Unicode.Scalar($0)) }
      .filter { !$0.isLetter && !$0.isNumber }
    for (before, after) in [("password: ", "\nport: 80"), ("a=1;pwd=\"", "\";b=2"), ("<token>", "</token>")] {
      #expect(!Secrets.isSecret(Data("\(before)\(start)\(after)".utf8), named: "/app".utf8))
      for character in punctuation {
        let value = "\(before)\(start)\(character)Xy\(after)"
        #expect(Secrets.evidence(for: Data(value.utf8), named: "/app".utf8) == .content, "\(value)")
      }
    }
  }

  @Test("Attributes don't disguise an XML element", arguments: ["", " type='plain'", " a='1' b='2'"])
  func element(attributes: String) {
    for (name, expected) in [("password", SecretEvidence.content), ("secret", .content), ("host", .none)] {
      let value = "<\(name)\(attributes)>hunter2</\(name)>"
      #expect(Secrets.evidence(for: Data(value.utf8), named: "/app".utf8) == expected, "\(value)")
    }
  }

  @Test("The prompt says when it leaves a line out of the history")
  func notice() throws {
    let home = TemporaryFolder()
    let terminal = try PseudoTerminal.run(Program.etch, arguments: [], environment: ["HOME": home.path])
    #expect(try terminal.run("put /redis/requirepass hunter2").contains("not saved in the history"))
    #expect(try !terminal.run("grep password /redis").contains("not saved"))
    let history = try home.read(".etch_history")
    #expect(history.contains("grep") && !history.contains("hunter2"))
  }
}
