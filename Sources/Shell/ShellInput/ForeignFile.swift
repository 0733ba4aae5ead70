/// A compressed file or an archive that was given in place of its contents.
package struct ForeignFile {
  /// The number of bytes at the start of a file that identify its type.
  package static let headSize = 512

  /// The type of the file, as the end of a sentence: `is compressed with gzip`.
  package let kind: String
  package let remedy: String

  /// Whether the file is a bbolt database, which begins with a 16-byte page header and a magic number.
  package static func isDatabase(head: [UInt8]) -> Bool { head.dropFirst(16).starts(with: [0xed, 0xda, 0x0c, 0xed]) }

  /// Recognizes a type by the bytes at the start of a file; nil for any other file.
  package init?(head: [UInt8]) {
    let kinds: [(offset: Int, mark: [UInt8], kind: String, program: String)] = [
      (0, [0x1f, 0x8b], "is compressed with gzip", "gunzip"),
      (0, [0xfd, 0x37, 0x7a, 0x58, 0x5a], "is compressed with xz", "unxz"),
      (0, [0x28, 0xb5, 0x2f, 0xfd], "is compressed with zstd", "unzstd"),
      (0, Array("BZh".utf8), "is compressed with bzip2", "bunzip2"),
      (0, [0x50, 0x4b, 0x03, 0x04], "is a zip archive", "unzip"),
      (257, Array("ustar".utf8), "is a tar archive", "tar -xf"),
    ]
    guard let found = kinds.first(where: { head.dropFirst($0.offset).starts(with: $0.mark) }) else { return nil }
    kind = found.kind
    remedy = "unpack the file first with `\(found.program)`"
  }
}
