import Foundation
import TestSupport
import Testing

@Suite("Keys of the v2 store", .timeLimit(.minutes(2)))
struct V2StoreTests {
  @Test("check v2store finds what a client wrote to etcd 3.5, in the log and in a snapshot", .needsEtcd35)
  func content() async throws {
    let etcd = try await RealEtcd.start(.v35, .init(arguments: ["--enable-v2", "--snapshot-count", "20"]))
    func check() async throws -> Program.Output {
      etcd.stop()
      return try await Program.run(Program.etch, ["check", "v2store", "--data-dir", etcd.dataDirectory])
    }
    func write(_ count: Int) async throws {
      for number in 0..<count { _ = try await etcd.etcdctl("put", "a", "\(number)") }
    }
    try await write(25)
    #expect(try await check().text == "No custom content found in both v2store and WAL records.\n")

    try await etcd.restart()
    let answer = try await HTTPClient.request(
      "PUT", "/v2/keys/a", headers: [("Content-Type", "application/x-www-form-urlencoded")], body: "value=1",
      to: etcd.clientPort)
    try #require(answer.status == 201, "\(answer)")
    let inLog = try await check()
    #expect(inLog.status == 1 && inLog.errorText.contains("detected custom v2 content in WAL records"), "\(inLog)")

    try await etcd.restart()
    try await write(25)
    let inSnapshot = try await check()
    #expect(
      inSnapshot.status == 1 && inSnapshot.errorText.contains("detected custom content in v2store"), "\(inSnapshot)")
  }

  @Test("Beside a real v2 store, a v2 write fails and a read has a note", .needsEtcd35, arguments: [false, true])
  func note(hasV2Store: Bool) async throws {
    let etcd = try await RealEtcd.start(.v35, .init(arguments: ["--enable-v2=\(hasV2Store)"]))
    func run(_ words: String..., api: String = "2") async throws -> Program.Output {
      try await Program.run(
        try #require(RealEtcd.program("etcdctl", .etch)), ["--endpoints", etcd.clientURL] + words,
        environment: ["ETCDCTL_API": api])
    }
    _ = try await run("put", "/a", "old", api: "3")
    let write = try await run("set", "/a", "new")
    #expect((write.status != 0 && write.errorText.contains("separate v2 store")) == hasV2Store, "\(write)")
    #expect(try await (run("mkdir", "/d").status != 0) == hasV2Store)
    #expect(try await run("set", "--help").status == 0)
    #expect(try await run("set", "/a").errorText.contains("needs <value>"))
    let read = try await run("get", "/a")
    #expect(read.status == 0 && read.text == (hasV2Store ? "old\n" : "new\n"), "\(read)")
    #expect(read.errorText.contains("note: this server has a separate v2 store") == hasV2Store, "\(read)")
    let repair = try await Program.run(Program.etch, ["--endpoints", etcd.clientURL, "set", "/a", "v3"])
    #expect(repair.text == "v3\n", "\(repair)")
    #expect(try await run("member", "list").errorText.isEmpty)
    #expect(try await run("get", "/a", api: "3").errorText.isEmpty)
  }
}
