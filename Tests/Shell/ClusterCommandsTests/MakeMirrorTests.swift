import EtcdAPI
import EtcdClient
import EtcdServer
import Foundation
import TestSupport
import Testing

@testable import ClusterCommands
@testable import ShellTestSupport

@Suite("make-mirror", .timeLimit(.minutes(5)))
struct MakeMirrorTests {
  @Test("A mirror stops if its destination is wiped while no key changes")
  func wipedDestination() async throws {
    let (source, destination) = (try EtcdNode.boot(), try await RealEtcd.start(.etch))
    _ = try await source.put(PutRequest("/a", "1"))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    let captured = CapturedSession(source)
    let script = captured.start("make-mirror \(destination.clientURL)")
    // The mirror has had the answer to its first write once it makes the second.
    for value in ["1", "2"] {
      _ = try await source.put(PutRequest("/a", value))
      try await eventually { try await reader.range(RangeRequest("/a")).values == [value] }
    }
    try await destination.wipe()
    #expect(await script.cancellableValue == 1)
    #expect(captured.sink.errors.contains("destination's history went back") && !captured.sink.errors.contains("run: "))
  }

  @Test("A mirror stops if its own write takes a wiped destination back to the old revision")
  func wipedDestinationAtSameRevision() async throws {
    let (source, destination) = (try EtcdNode.boot(), try await RealEtcd.start(.etch))
    for key in ["/skipped", "/copied"] { _ = try await source.put(PutRequest(key, "1")) }
    // This deletion leaves the destination's revision unchanged, which is no sign of a wipe.
    _ = try await source.deleteRange(DeleteRangeRequest("/skipped"))
    let client = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    let mirror = Mirror(from: source, Data(), startingAt: 3, to: client, Data())
    let running = Task { try await mirror.run() }
    defer { running.cancel() }
    try await eventually { mirror.resumeRevision == 5 }
    try await destination.wipe()
    _ = try await source.put(PutRequest("/later", "1"))
    try await eventually { mirror.resumeRevision != 5 }
    try #require(mirror.resumeRevision == nil)
    let error = await #expect(throws: EtcdError.self) { try await running.value }
    #expect(error?.message == "the destination's history went back")
  }

  @Test("A mirror waits for its destination, and stops without writing when its source is wiped")
  func mirror() async throws {
    let (source, destination) = (try await RealEtcd.start(.etch), try await RealEtcd.start(.etch))
    let writer = try RemoteEtcd(.init(endpoints: [source.clientURL]))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    func copy() async -> [String]? { try? await reader.range(RangeRequest("/", "0")).values }
    _ = try await writer.put(PutRequest("/a", "1"))
    let captured = CapturedSession(try RemoteEtcd(.init(endpoints: [source.clientURL])), isRemote: true)
    let script = captured.start("make-mirror \(destination.clientURL)")
    try await eventually { await copy() == ["1"] }
    destination.kill()
    _ = try await writer.put(PutRequest("/b", "2"))
    try await eventually { captured.sink.errors.contains("cannot write to the destination, retrying") }
    try await destination.restart()
    try await eventually { await copy() == ["1", "2"] }
    try await source.wipe()
    #expect(await script.cancellableValue == 1)
    #expect(captured.sink.errors.contains("history went back") && captured.sink.errors.contains("deletes nothing"))
    #expect(await copy() == ["1", "2"])
  }

  @Test("The command that an interrupted mirror prints also copies the deletions since then")
  func mirrorResumes() async throws {
    let (source, destination) = (try await RealEtcd.start(.etch), try await RealEtcd.start(.etch))
    let writer = try RemoteEtcd(.init(endpoints: [source.clientURL]))
    let reader = try RemoteEtcd(.init(endpoints: [destination.clientURL]))
    func copy() async throws -> [String] { try await reader.range(RangeRequest("/my copy/", "/my copy0")).values }
    let first = try Conversation(
      Program.etch,
      [
        "--endpoints", source.clientURL, "make-mirror", destination.clientURL, "--prefix=/a/",
        "--dest-prefix=/my copy/",
      ])
    for value in ["1", "2"] {
      _ = try await writer.put(PutRequest("/a/\(value)", value))
      try await eventually { try await copy().last == value }
    }
    let errors = try first.end(by: SIGTERM).errorText
    let command = try #require(errors.firstMatch(of: /run: (.*)/)?.1, "\(errors)")
    _ = try await writer.deleteRange(DeleteRangeRequest("/a/1"))
    let second = try Conversation("sh", ["-c", "exec \(command)"])
    try await eventually { try await copy() == ["2"] }
    #expect(try second.end(by: SIGTERM).status == 0)
  }
}
