import Foundation
import TestSupport
import Testing

@Suite("The end of a server's process", .timeLimit(.minutes(3))) struct ServeExitTests {
  @Test("A member that can't write its log exits with status 1, and loses no acknowledged write")
  func fullDisk() async throws {
    let folder = TemporaryFolder("etch-serve")
    let port = FreePort.pick()
    let url = "http://127.0.0.1:\(port)"
    let flags = ["--data-dir", folder.file("d"), "--listen-client-urls", url, "--advertise-client-urls", url]
    func ask(_ method: String, _ body: String) async -> HTTPAnswer? {
      try? await HTTPClient.request("POST", "/v3/kv/\(method)", body: body, to: port)
    }
    // Limit files to 2 MB, and ignore the signal, so that the next write fails with an error.
    let limited = "trap '' XFSZ; ulimit -f 4096; exec \"$0\" \"$@\""
    let first = try await ServedProcess.start(
      ["-c", limited, Program.etch, "serve"] + flags, program: "sh", isServe: false)
    let value = String(repeating: "QUFB", count: 25_000)
    var count = 0
    while await ask("put", #"{"key":"\#(Data("\(100 + count)".utf8).base64EncodedString())","value":"\#(value)"}"#)?
      .status == 200
    { count += 1 }
    #expect(count > 5)
    #expect(await first.end(by: 0) == 1)
    let last = try #require(first.log.split(separator: "\n").last)
    for text in [#""level":"fatal""#, ": File too large", "start the node again"] { #expect(last.contains(text)) }

    let second = try await ServedProcess.start(flags)
    let found = try #require(await ask("range", #"{"key":"MQ==","range_end":"Mg==","count_only":true}"#)).body
    // The last write was not acknowledged, but may have been applied.
    let isThere = [count, count + 1].contains { found.contains(#""count":"\#($0)""#) }
    #expect(isThere, "\(count): \(found)")
    #expect(await ask("put", #"{"key":"YQ=="}"#)?.status == 200)
    #expect(await second.end(by: SIGTERM) == 0)
  }
}
