import Foundation
import NIOCore
import TestSupport
import Testing

@testable import GRPCWire

@Suite(.timeLimit(.minutes(5))) struct GzipInteropTests {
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
}
