import DiskIO
import Documents
import EtcdAPI
import Foundation
import JSONSyntax
import MVCC
import NIOCore
import Platform
import SwiftASN1
import X509

@testable import BoltFile
@testable import EtcdServer
@testable import EtcdServices
@testable import EtcdShell
@testable import GRPCWire
@testable import PeerTransport
@testable import ShellCore
@testable import ShellLanguage
@testable import ShellSyntax
@testable import TransportSecurity
@testable import WAL

/// The readers of foreign data. Errors are expected; only a crash, a hang or too much memory is a bug.
private enum Reader: String, CaseIterable {
  case frames, gzip, peers, log, backend, buckets, gateway, words, lines, yaml, certificates

  func read(_ bytes: [UInt8]) throws {
    switch self {
    case .frames: try Self.readFrames(bytes)
    case .gzip:
      let header: [UInt8] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0]
      for input in [bytes, header + bytes] { _ = try? Gzip.decompress(ByteBuffer(bytes: input), limit: 1 << 16) }
    case .peers:
      for kind in [StreamKind.message, .append] {
        var decoder = StreamDecoder(kind, from: 1, to: 2)
        var buffer = ByteBuffer(bytes: bytes)
        while (try? decoder.next(&buffer)) != nil {}
      }
    case .log: try Self.readLog(bytes)
    case .backend: try Self.readBackend(bytes)
    case .buckets: try Self.readBuckets(bytes)
    case .gateway:
      let methods = RPCs.all.filter { !$0.gatewayPaths.isEmpty }
      guard let first = bytes.first else { return }
      let method = methods[Int(first) % methods.count]
      var scanner = JSONScanner(bytes.dropFirst())
      while let json = try scanner.next() {
        let message = try MessageFromJSON.encode(json, as: method.request)
        _ = JSONFromMessage.text(of: message, as: method.request)
      }
    case .words:
      var tokenizer = Tokenizer()
      bytes.withUnsafeBufferPointer { input in
        var position = 0
        while position < input.count { _ = try? tokenizer.next(input, &position) }
      }
      _ = try tokenizer.finish()
    case .lines: try Self.readLines(bytes)
    case .yaml: _ = try Document.all(inYAML: bytes).map(\.yaml)
    case .certificates: try Self.readCertificate(bytes)
    }
  }

  /// The bytes as a script, and as a line that is still being typed.
  private static func readLines(_ bytes: [UInt8]) throws {
    let table = CommandTable.standard
    let parser = Parser(table, aliases: ["a": try table.parser.statements(in: "get k | jq '.a>0'")[0].words])
    let text = String(decoding: bytes, as: UTF8.self)
    _ = TypedLine(text, parser)
    let source = Array(text.utf8)
    let unfinished = Draft(source, parser, continuation: { _ in true }, until: { _ in false }).statements
    for statement in unfinished + ((try? parser.statements(in: text)) ?? []) {
      let words = parser.parse(statement).parts.flatMap(\.leadingWords)
      precondition(words.allSatisfy { $0.span.lowerBound >= 0 && $0.span.upperBound <= source.count })
    }
  }

  /// The bytes as a certificate, and as the value of an extension, which the first byte chooses.
  private static func readCertificate(_ bytes: [UInt8]) throws {
    _ = ParsedCertificate(bytes)?.defect
    guard let kind = bytes.first, let size = UInt8(exactly: bytes.count - 1), size < 120 else { return }
    let item = try DER.parse([0x30, size + 7, 6, 3, 0x55, 0x1d, kind, 4, size] + bytes.dropFirst())
    let extensions = CertificateExtensions([item])
    let address = GeneralName.ipAddress(ASN1OctetString(contentBytes: [1, 2, 3, 4]))
    let usual: [GeneralName] = [.dnsName("*.a"), .rfc822Name("a@b"), .uniformResourceIdentifier("a://b"), address]
    let constraints = extensions.nameConstraints ?? NameConstraints(permittedSubtrees: [], excludedSubtrees: usual)
    for name in extensions.alternativeNames + usual { _ = (name.text, name.isAllowed(by: constraints)) }
  }

  private static func readFrames(_ bytes: [UInt8]) throws {
    let preface = ByteBuffer(string: "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
    for role in [ConnectionCodec.Role.server, .client] {
      var codec = ConnectionCodec(role: role, limits: Limits())
      if role == .server { codec.receive(preface, now: 0) }
      if role == .client { _ = codec.openCall(RequestHead(path: "/a/b")) }
      codec.receive(ByteBuffer(bytes: bytes), now: 0)
    }
  }

  /// The bytes as a segment, and as records whose checksums are right.
  private static func readLog(_ bytes: [UInt8]) throws {
    var chain = CRC32C()
    var frames: [UInt8] = []
    Frame.encode(.checksum, [], chain: &chain, into: &frames)
    var rest = bytes[...]
    while let kind = rest.popFirst(), let payload = rest.popField() {
      Frame.encode(.init(rawValue: UInt64(kind % 5) + 1)!, payload[...], chain: &chain, into: &frames)
    }
    for segment in [bytes, frames] {
      let disk = MemoryDisk()
      try disk.createDirectory("/wal")
      try disk.replace("/wal/\(Segment(sequence: 0, firstIndex: 0).fileName)", with: segment)
      var history = LogHistory(after: LogPosition(), folder: "/wal")
      try? LogReader.forEachRecord(in: "/wal", on: disk) { try history.add($0) }
      try? history.finish()
    }
  }

  /// The bytes as the pages behind two valid meta pages.
  private static func readBackend(_ bytes: [UInt8]) throws {
    let pageCount = 2 + bytes.count / 512
    let meta = Meta(pageSize: 512, root: 2, freelist: 3, pageCount: UInt64(pageCount), transaction: 7)
    var page = [UInt8](repeating: 0, count: Page.headerSize) + meta.bytes
    page.pad(to: 512)
    let disk = MemoryDisk()
    try disk.replace("/db", with: page + page + bytes)
    _ = try Checkpoint(disk.open("/db", .read))
  }

  /// The bytes as the pairs of a backend file whose pages are right: a bucket, a key and a value, each with its length.
  private static func readBuckets(_ bytes: [UInt8]) throws {
    let buckets = Checkpoint.Bucket.allCases
    var pairs: [Checkpoint.Bucket: [[UInt8]: [UInt8]]] = [:]
    var rest = bytes[...]
    while let bucket = rest.popFirst(), let key = rest.popField(), let value = rest.popField(), !key.isEmpty {
      pairs[buckets[Int(bucket) % buckets.count], default: [:]][key] = value
    }
    let disk = MemoryDisk()
    let file = try disk.open("/db", .create)
    var writer = BoltWriter(file)
    for bucket in buckets {
      try writer.beginBucket(bucket.rawValue)
      let sorted = pairs[bucket, default: [:]].sorted { $0.key.lexicographicallyPrecedes($1.key) }
      for (key, value) in sorted { try writer.add(key, value) }
    }
    _ = try writer.finish()

    // A state that was accepted must be usable.
    let checkpoint = try Checkpoint(file)
    _ = try checkpoint.write(to: disk.open("/copy", .create))
    var store = checkpoint.state.store
    _ = try store.hash()
    _ = store.sweep()
  }
}

extension ArraySlice<UInt8> {
  /// Removes a byte that gives a length, and returns as many of the following bytes.
  fileprivate mutating func popField() -> [UInt8]? {
    guard let length = popFirst().map(Int.init) else { return nil }
    defer { self = dropFirst(length) }
    return Array(prefix(length))
  }
}

private let reader: Reader = {
  let name = ProcessInfo.processInfo.environment["ETCH_FUZZ_READER"] ?? ""
  guard let reader = Reader(rawValue: name) else {
    fatalError("ETCH_FUZZ_READER must be one of \(Reader.allCases.map(\.rawValue).joined(separator: ", "))")
  }
  return reader
}()

@_cdecl("LLVMFuzzerTestOneInput") public func testOneInput(_ bytes: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
  try? reader.read(Array(UnsafeBufferPointer(start: bytes, count: count)))
  return 0
}
