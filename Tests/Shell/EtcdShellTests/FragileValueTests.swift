import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import ShellLanguage

@Suite("Editing never breaks a value without a question", .timeLimit(.minutes(2)))
struct FragileValueTests {
  /// A Pod called `name`, as the API server stores it.
  static func pod(_ name: String) -> String {
    let size = name.utf8.count
    func byte(_ number: Int) -> String { "\\x" + (number < 16 ? "0" : "") + String(number, radix: 16) }
    return "$'k8s\\x00\\n\\x09\\n\\x02v1\\x12\\x03Pod\\x12\(byte(size + 4))\\n\(byte(size + 2))\\n\(byte(size))\(name)'"
  }

  private func edit(_ value: String, _ editor: String) async throws -> Program.Output {
    let variables = Program.environment.merging(["VISUAL": editor]) { $1 }
    let commands = ["-c", "put a \(value)", "-c", "edit a"]
    return try await Program.run(Program.etch, commands, environment: variables)
  }

  @Test("A Kubernetes object is edited as get shows it, and only its values can change")
  func kubernetes() async throws {
    let renamed = try await edit(Self.pod("web"), "sed -i s/web/website/")
    #expect(renamed.status == 0 && renamed.text.contains("\u{7}website"), "\(renamed)")
    let extended = try await edit(Self.pod("web"), "sed -i s/name:/nom:/")
    #expect(extended.status == 1)
    #expect(
      extended.errorText.contains("only values can be changed in a Kubernetes object, and not like this: nom: web"))
    let file = String(try #require(extended.errorText.firstMatch(of: /your text is in (.+)/)).output.1)
    try FileManager.default.removeItem(atPath: file)
  }

  @Test(
    "A value of Kubernetes that is encrypted or in CBOR is not opened in an editor",
    arguments: ["k8s:enc:aescbc:v1:key1:red", #"$'\xd9\xd9\xf7\xa1\x45color\x43red'"#])
  func opaque(value: String) async throws {
    let output = try await edit(value, "sed -i s/red/green/")
    #expect(output.status == 4)
    #expect(output.errorText.hasSuffix(" in a form that cannot be read here\n  remedy: change it with kubectl\n"))
  }

  @Test("A protobuf message is not replaced by one that cannot be read")
  func protobuf() async throws {
    let message = "$'\\n\\x05hello\\x10\\x07'"
    let longer = try await edit(message, "sed -i s/hello/hello-world/")
    #expect(longer.status == 1)
    #expect(longer.errorText.contains("the value was a protobuf message, but isn't one after this change"))
    let file = String(try #require(longer.errorText.firstMatch(of: /your text is in (.+)/)).output.1)
    try FileManager.default.removeItem(atPath: file)
    #expect(try await edit(message, "sed -i s/hello/jello/").status == 0)
  }

  @Test("A terminal sees the difference of two Kubernetes objects as get shows them")
  func difference() async throws {
    let captured = CapturedSession(try EtcdNode.boot(), isTerminal: true)
    let script = "put a \(Self.pod("web"))\nput a \(Self.pod("website"))\ndiff a@2\ndiff a@1 a@2"
    for statement in try Tokenizer.statements(in: script) { try await captured.session.run(statement) }
    await captured.session.end()
    #expect(
      captured.sink.output.hasSuffix(
        """
        --- a@2
        +++ a@3
         apiVersion: v1
         kind: Pod
         metadata:
        -  name: web
        +  name: website
        +++ a@2
        +apiVersion: v1
        +kind: Pod
        +metadata:
        +  name: web

        """))
  }
}
