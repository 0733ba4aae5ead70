import Foundation
import NIOCore
import TestSupport
import Testing

@testable import GRPCWire

@Suite(.timeLimit(.minutes(5))) struct GzipTests {
  static let dynamic = "H4sIAAAAAAACA0stSU5RSB0liCEAbvBW7iwBAAA="
  private static let fixed = "H4sIAAAAAAACA8tIzcnJV8hAkACAiPnlEQAAAA=="
  private static let stored = "H4sIAAAAAAAEAwEGAPn/c3RvcmVkC/lDVgYAAAA="

  @Test(
    "All kinds of blocks are decompressed",
    arguments: [
      (dynamic, String(repeating: "etcd etcd etcd ", count: 20)), (fixed, "hello hello hello"), (stored, "stored"),
    ])
  func blocks(compressed: String, expected: String) throws {
    #expect(try Self.decompress(compressed) == expected)
  }

  @Test(
    "Invalid codes are refused, even if the content can be read with them",
    arguments: [
      "H4sIAAAAAAAAAwXhAQkAAACAIGz1/4lUQ7636AEAAAA=",  // an incomplete literal code
      "H4sIAAAAAAAAAwXhAQkAAACAIGz1/wlNQ7636AEAAAA=",  // an incomplete distance code
      "H4sIAAAAAAAAAwXgAQkAAACAIGz1/wkTQ7636AEAAAA=",  // a single distance code of two bits
      "H4sIAAAAAAAAAwXhAQkAAADAIGS1fwlVQ7636AEAAAA=",  // an incomplete code for the lengths
      "H4sIAAAAAAAAA/XhAQkAAACAIGz1/wmfqEO+t+gBAAAA",  // 287 literal codes
      "H4sIAAAAAAAAAwX+AQkAAACAIGz1/wl1iUO+t+gBAAAA",  // 31 distance codes
    ])
  func invalidCodes(compressed: String) {
    #expect(throws: Gzip.Failure.undecodable("flate: corrupt input")) { try Self.decompress(compressed) }
  }

  @Test(
    "A block may have no distance code, or a single one of one bit",
    arguments: [
      "H4sIAAAAAAAAAwXgAQkAAACAIGz1/wkRQ7636AEAAAA=",
      "H4sIAAAAAAAAAwXgAQkAAACAIGz1/wkVQ7636AEAAAA=",
    ])
  func fewDistances(compressed: String) throws {
    #expect(try Self.decompress(compressed) == "a")
  }

  @Test("Several members in sequence are decompressed")
  func members() throws {
    var both = ByteBuffer(bytes: Data(base64Encoded: Self.fixed)!)
    both.writeBytes(Data(base64Encoded: Self.stored)!)
    #expect(String(buffer: try Gzip.decompress(both, limit: 100)) == "hello hello hellostored")
  }

  @Test("Data beyond the limit isn't decompressed, and the error has its length")
  func limit() throws {
    #expect(try Self.decompress(Self.fixed, limit: 17) == "hello hello hello")
    #expect(throws: Gzip.Failure.tooLong(length: 17)) { try Self.decompress(Self.fixed, limit: 16) }
    #expect(throws: Gzip.Failure.tooLong(length: 300)) { try Self.decompress(Self.dynamic, limit: 10) }
  }

  @Test("A wrong checksum is detected")
  func checksum() {
    var bytes = Array(Data(base64Encoded: Self.stored)!)
    bytes[15] ^= 1
    #expect(throws: Gzip.Failure.undecodable("gzip: invalid checksum")) {
      try Gzip.decompress(ByteBuffer(bytes: bytes), limit: 100)
    }
  }

  @Test(
    "The output of the gzip program is decompressed",
    .needsProgram("gzip"))
  func random() async throws {
    var random = SeededGenerator(seed: TestSeed.make())
    for level in ["-1", "-6", "-9"] {
      // Words that repeat at all distances, and random bytes.
      var bytes: [UInt8] = []
      while bytes.count < 200_000 {
        if let from = bytes.indices.randomElement(using: &random), Bool.random(using: &random) {
          bytes += bytes[from..<min(bytes.count, from + Int.random(in: 1...400, using: &random))]
        } else {
          bytes += (0..<Int.random(in: 1...40, using: &random)).map { _ in UInt8.random(in: 0...255, using: &random) }
        }
      }
      let compressed = try await Program.run("gzip", [level, "--name", "-c"], input: bytes).stdout
      let output = try Gzip.decompress(ByteBuffer(bytes: compressed), limit: bytes.count)
      #expect(output == ByteBuffer(bytes: bytes))
    }
  }

  @Test("zlib and the reader agree on every kind of stream, whole and damaged", .needsPython("zlib"))
  func zlib() async throws {
    // Prints lines of compressed bytes and their content, or - if zlib refuses them.
    let script = """
      import base64, random, sys, zlib
      random.seed(sys.argv[1])
      for case in range(400):
          words = [random.randbytes(random.randint(1, 9)) for _ in range(random.randint(1, 40))]
          content = b"".join(random.choices(words, k=random.randint(0, 300)))
          writer = zlib.compressobj(case % 10, zlib.DEFLATED, 16 + random.randint(9, 15), random.randint(1, 9), case // 10 % 5)
          flush = random.choice([zlib.Z_NO_FLUSH, zlib.Z_SYNC_FLUSH, zlib.Z_FULL_FLUSH])
          packed = bytearray(writer.compress(content[:50]) + writer.flush(flush) + writer.compress(content[50:]) + writer.flush())
          if random.random() < 0.5:
              packed[random.randrange(10, len(packed))] ^= 1 << random.randrange(8)
          try:
              answer = base64.b64encode(zlib.decompress(packed, 31)).decode()
          except zlib.error:
              answer = "-"
          print(base64.b64encode(packed).decode(), answer)
      """
    let output = try await Program.run("python3", ["-c", script, "\(TestSeed.make())"]).stdout
    let lines = String(decoding: output, as: UTF8.self).split(separator: "\n")
    #expect(lines.count == 400)
    for line in lines {
      let parts = line.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
      let content = try? Gzip.decompress(ByteBuffer(bytes: Data(base64Encoded: parts[0])!), limit: 1 << 20)
      #expect(content.map { Data($0.readableBytesView).base64EncodedString() } ?? "-" == parts[1], "\(parts[0])")
    }
  }

  @discardableResult
  private static func decompress(_ base64: String, limit: Int = 1000) throws -> String {
    String(buffer: try Gzip.decompress(ByteBuffer(bytes: Data(base64Encoded: base64)!), limit: limit))
  }
}
