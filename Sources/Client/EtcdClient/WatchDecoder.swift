import EtcdAPI
import GRPCWire
import NIOCore
import SwiftProtobuf

/// Decodes a watch's responses from the fragments of ``ResponseSize/unbounded(window:)``.
///
/// A response can be huge: to a watch that is behind, etcd sends 1,000 revisions at once, whatever their size.
/// etcd's own `fragment` option is no help, because it takes the server quadratic time.
struct WatchDecoder {
  private static let partSize = 1 << 20

  /// Whether a large response is returned as several, each with whole revisions.
  private let splitsResponses: Bool
  /// The start of a field that is still arriving.
  private var bytes = ByteBuffer()
  private var response = WatchResponse()
  private var bytesSinceLastPart = 0

  init(splitsResponses: Bool) { self.splitsResponses = splitsResponses }

  /// Returns the response, or the part of it, that this fragment completes; nil if more fragments are needed.
  mutating func decode(_ fragment: ByteBuffer) throws -> WatchResponse? {
    if bytes.readableBytes == 0 {
      bytes = fragment
    } else {
      bytes.discardReadBytes()
      bytes.writeImmutableBuffer(fragment)
    }
    let isLastFragment = fragment.readableBytes < ResponseSize.fragmentSize
    if isLastFragment {
      defer { self = WatchDecoder(splitsResponses: splitsResponses) }
      try response.merge(serializedBytes: BufferBytes(bytes))
      return response
    }
    try response.merge(serializedBytes: BufferBytes(bytes.readWholeFields()))
    bytesSinceLastPart += fragment.readableBytes
    return splitsResponses && bytesSinceLastPart >= Self.partSize ? takeWholeRevisions() : nil
  }

  /// Takes all events but those of the newest revision, which may be incomplete. A watch can't resume mid-revision.
  private mutating func takeWholeRevisions() -> WatchResponse? {
    guard let newest = response.events.last?.kv.modRevision,
      let startOfNewest = response.events.firstIndex(where: { $0.kv.modRevision == newest }), startOfNewest > 0
    else { return nil }
    var part = response
    response.events = Array(part.events[startOfNewest...])
    part.events.removeSubrange(startOfNewest...)
    bytesSinceLastPart = 0
    return part
  }
}
