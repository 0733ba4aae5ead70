import Crypto
import DiskIO

/// The state of the SHA-256 that follows the pages of a snapshot.
public enum SnapshotDigest: Sendable {
  case right
  case wrong
  /// The file has no digest, because it comes from a data directory or was truncated.
  case missing

  public static let size = SHA256.byteCount

  /// Verifies a file's digest. This reads the whole file, unless the digest is missing.
  public init(of file: any DiskFile) throws(DiskError) {
    let end = try file.size() - Self.size
    // Page sizes are multiples of 512, so the file's size shows whether a digest follows the pages.
    guard end % 512 == 0 else {
      self = .missing
      return
    }
    var digest = SHA256()
    for offset in stride(from: 0, to: end, by: 1 << 20) {
      digest.update(data: try file.read(min(1 << 20, end - offset), at: offset))
    }
    self = try file.read(Self.size, at: end).elementsEqual(digest.finalize()) ? .right : .wrong
  }
}
