import Foundation
import TestSupport
import Testing

@Suite("Editing never breaks a value without a question", .timeLimit(.minutes(2)))
struct EditTests {
  private func edit(_ value: String, _ editor: String) async throws -> Program.Output {
    let variables = ["VISUAL": editor]
    let commands = ["--nodes", "1", "-c", "put a \(value)", "-c", "edit a"]
    return try await Program.run(Program.etch, commands, environment: variables)
  }

  @Test("A Kubernetes object is edited as get shows it, and only with fields that it can have")
  func kubernetes() async throws {
    let labelled = try await edit(quotedPod("web"), ScriptedEditor.command(sed: "s/name:/labels: {a: website}\\\n  &/"))
    #expect(labelled.status == 0 && labelled.text.contains("\u{7}website"), "\(labelled)")
    let extended = try await edit(quotedPod("web"), ScriptedEditor.command(sed: "s/name:/nom: a\\\n  &/"))
    #expect(extended.status == 1)
    #expect(extended.errorText.contains("line 4: metadata.nom is not a known field of meta.v1.ObjectMeta"))
    let file = String(try #require(extended.errorText.firstMatch(of: /your text is in (.+)/)).output.1)
    try FileManager.default.removeItem(atPath: file)
  }

  @Test(
    "A value of Kubernetes that is encrypted or damaged is not opened in an editor",
    arguments: [
      ("k8s:enc:aescbc:v1:key1:red", "is encrypted by Kubernetes (aescbc v1, key1)"),
      (#"$'\xd9\xd9\xf7\xa1\x45color\x44red'"#, "in a form that cannot be read here"),
    ])
  func opaque(value: String, message: String) async throws {
    let output = try await edit(value, ScriptedEditor.command(sed: "s/red/green/"))
    #expect(output.status == 4)
    #expect(output.errorText.hasSuffix(" \(message)\n  remedy: use kubectl to change this object\n"))
  }

  @Test("-w yaml decodes objects for get, log, diff and grep, and writes other keys as a map")
  func yaml() async throws {
    let script = """
      put /a \(quotedPod("web")) > /dev/null
      put /a \(quotedPod("db")) > /dev/null
      put /b 007 > /dev/null
      put /c k8s:enc:kms:v2:vault:name > /dev/null
      :set output yaml
      get /a
      get /a /c
      log /b
      diff /a
      grep name: /
      grep -l ^k8s. /
      """
    let output = try await Program.run(Program.etch, ["--nodes", "1", "-c", script])
    let pod = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: db\n"
    #expect(
      output.text == """
        \(pod)--- # /a
        \(pod)---
        /b: "007"
        --- # PUT /b@4
        /b: "007"
        --- /a@2
        +++ /a@5
         apiVersion: v1
         kind: Pod
         metadata:
        -  name: web
        +  name: db
        /a:  name: db
        /a
        /c

        """)
    #expect(output.errorText.contains("could not search 1 key encrypted by Kubernetes"))
  }

  @Test("A protobuf message is not replaced by one that cannot be read")
  func protobuf() async throws {
    let message = "$'\\n\\x05hello\\x10\\x07'"
    let longer = try await edit(message, ScriptedEditor.command(sed: "s/hello/hello-world/"))
    #expect(longer.status == 1)
    #expect(longer.errorText.contains("the value was a protobuf message, but isn't one after this change"))
    let file = String(try #require(longer.errorText.firstMatch(of: /your text is in (.+)/)).output.1)
    try FileManager.default.removeItem(atPath: file)
    #expect(try await edit(message, ScriptedEditor.command(sed: "s/hello/jello/")).status == 0)
  }

  @Test func editSaysThatARecreatedKeyIsPermanent() async throws {
    let server = try await RealEtcd.start(.etch)
    let folder = TemporaryFolder()
    let editor = try folder.write(
      "echo 2 > \"$1\"\n'\(Program.etch)' --endpoints \(server.clientURL) del k\n", to: "editor")
    let terminal = try PseudoTerminal.prompt(
      ["--endpoints", server.clientURL], environment: ["VISUAL": "sh \(editor)"])
    try terminal.run("put k 1 --ttl 600")
    terminal.type("edit k\r")
    try terminal.wait(for: "recreate the key?")
    withExtendedLifetime((server, folder)) { #expect(terminal.output.contains("no longer expire")) }
  }
}
