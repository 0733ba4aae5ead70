import Foundation
import TestSupport
import Testing

@Suite("A denied command says which permission is missing", .timeLimit(.minutes(5)))
struct PermissionAdviceTests {
  private static let setup = """
    put /app/port 1
    user add root:secret
    user add joe:secret
    role add app
    role grant-permission app --prefix readwrite /app/
    user grant-role joe app
    auth enable
    """

  @Test(arguments: [RealEtcd.newest, .etch])
  func advice(release: RealEtcd.Release) async throws {
    let folder = TemporaryFolder()
    let flags = ["--bcrypt-cost", "4", "--quota-backend-bytes", "500000"]
    let server = try await RealEtcd.start(release, .init(arguments: flags))
    defer { server.kill() }
    func run(_ line: String, as user: String = "joe", input: String = "") async throws -> Program.Output {
      let connection = ["--endpoints", server.clientURL, "--user", "\(user):secret"]
      return try await Program.run(
        Program.etch, connection + line.split(separator: " ").map(String.init), input: Array(input.utf8))
    }
    try #require(try await run("", as: "root", input: Self.setup).status == 0)

    let needsRoot = "requires the root role, which user 'joe' does not have\n  remedy: log in as a user with the root"
    let needsSlash = "remedy: use /app/ with the trailing slash"
    for (line, advice) in [
      ("defrag", needsRoot), ("user passwd joe --interactive=false", needsRoot), ("endpoint hashkv", needsRoot),
      ("snapshot save \(folder.file("backup.db"))", needsRoot), ("role grant-permission app read /web", needsRoot),
      ("get /app --prefix", needsSlash), ("del /app --prefix", needsSlash), ("watch /app --prefix", needsSlash),
      ("put /web 1", "no write permission for /web, only for the prefix /app/\n  remedy: log in as another user"),
      ("cp /web /app/web", "no read permission for /web,"), ("cp /app/port /web", "no write permission for /web,"),
      ("get /app/a /b", "no read permission for keys from /app/a up to /b,"),
    ] {
      let output = try await run(line, input: "new\n")
      #expect(output.status != 0 && output.errorText.contains(advice), "\(line): \(output)")
    }

    let label = "run (requires the root role): "
    #expect(try await run("put /app/large", input: String(repeating: "x", count: 600_000)).errorText.contains(label))
    try await eventually { try await run("status").text.contains(label) }

    // The command in a piped report must work in sh.
    let report = try await run("status", as: "root").text
    let command = try #require(report.firstMatch(of: /\ run: (.*fix nospace)/), "\(report)").1
    let repair = try await Program.run("/bin/sh", ["-c", "ETCDCTL_PASSWORD=secret \(command) --dry-run"])
    #expect(repair.status == 0, "\(repair)")
    #expect(try await run("health 1s -w json").text.contains(#""commands":["fix nospace"]"#))
  }
}
