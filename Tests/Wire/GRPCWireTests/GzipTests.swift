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

  @discardableResult
  private static func decompress(_ base64: String, limit: Int = 1000) throws -> String {
    String(buffer: try Gzip.decompress(ByteBuffer(bytes: Data(base64Encoded: base64)!), limit: limit))
  }
}
