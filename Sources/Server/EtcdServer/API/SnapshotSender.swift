import Essentials
import Crypto
import EtcdAPI
import Logging
import Metrics
import Synchronization

/// Produces the responses of the Snapshot RPC: the backend file in chunks, then its SHA-256.
///
///     [256 KiB][256 KiB]…[rest][SHA-256]      each response also has the number of remaining bytes
public final class SnapshotSender: Sendable {
  /// Eight times etcd's chunk size, to reduce the overhead per message. gRPC clients accept at least 4 MiB.
  static let chunkSize = 256 << 10

  private struct Progress {
    var offset = 0
    var hash = SHA256()
    var isDone = false
  }

  private let file: StreamedCheckpoint
  private var size: Int { file.size }
  private let progress = Mutex(Progress())
  private let begun = ContinuousClock.now
  private let time: Histogram
  private let logger: Logger

  /// Computes the size of the file on the calling thread.
  /// - Parameter time: receives the time until everything was sent.
  init(_ checkpoint: Checkpoint, time: Histogram, logger: Logger) {
    file = StreamedCheckpoint(checkpoint)
    self.time = time
    self.logger = logger
    logger.info("sending database snapshot to client", metadata: ["total-bytes": .stringConvertible(size)])
  }

  /// Stops sending: the next response is nil.
  public func cancel() { progress.withLock { $0.isDone = true } }

  /// The next response, nil after the last.
  public func next() -> SnapshotResponse? { response(with: nextChunk()) }

  /// Reads the next chunk, which is empty at the end of the file. Reading takes about as long as hashing, so it is
  /// separate from ``response(with:)``, which can run on another thread.
  func nextChunk() -> Data { file.read(Self.chunkSize) { Data($0) } }

  /// Adds a chunk to the hash, and wraps it in a response. Pass chunks in order; an empty one yields the SHA-256.
  public func response(with chunk: Data) -> SnapshotResponse? {
    progress.withLock { progress in
      if progress.isDone { return nil }
      var response = SnapshotResponse()
      if chunk.isEmpty {
        progress.isDone = true
        let took = begun.duration(to: .now)
        time.observe(took)
        logger.info(
          "successfully sent database snapshot to client",
          metadata: ["total-bytes": .stringConvertible(size), "took": .stringConvertible(took)])
        response.blob = Data(progress.hash.finalize())
        return response
      }
      response.blob = chunk
      progress.hash.update(data: chunk)
      progress.offset += chunk.count
      response.remainingBytes = UInt64(size - progress.offset)
      return response
    }
  }
}
