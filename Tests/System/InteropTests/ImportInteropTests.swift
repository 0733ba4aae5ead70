import Foundation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(5))) struct ImportInteropTests {
  @Test("An import into etcd that is killed and repeated is complete", .needsEtcd35)
  func killed() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    let folder = TemporaryFolder()
    let file = folder.file("keys")
    let lines = (0..<30_000).map { number in
      let value = Data((0..<20).map { _ in UInt8.random(in: 0...255, using: &random) }).base64EncodedString()
      return "{\"key\":\"/k/\(100_000 + number)\",\"value_base64\":\"\(value)\"}\n"
    }
    try lines.joined().data.write(to: URL(filePath: file))
    let etcd = try await RealEtcd.start(.v35)
    func count() async throws -> Int {
      let fields = try await etcd.etcdctl("get", "--prefix", "/k/", "--count-only", "--write-out=fields").text
      return fields.firstMatch(of: /"Count" : (\d+)/).flatMap { Int($0.1) } ?? 0
    }

    // Without the last lines, in case the import ends before the signal arrives.
    let most = try folder.write(lines.dropLast(1000).joined(), to: "most")
    let shell = try Conversation(
      Program.etch, ["--endpoints", etcd.clientURL, "import", most])
    try await eventually { try await count() >= 2000 }
    _ = try shell.end(by: SIGKILL)
    #expect(try await count() < 30_000)

    let output = try await etcd.etch("import", file)
    #expect(output.status == 0 && output.text.hasPrefix("30000 keys: "), "\(output)")
    let exported = try await etcd.etch("export", "/k/")
    let keys = exported.text.split(separator: "\n").map { line in
      line.replacing(/,"create_revision".*/, with: "}\n")
    }
    // Values that are text by chance aren't in Base64.
    #expect(keys.count == lines.count)
    #expect(zip(keys, lines).allSatisfy { $0 == $1 || !$0.contains("value_base64") })
  }
}
