import Essentials
import BoltFile
import Crypto
import DiskIO
import EtcdAPI
import Logging
import Metrics
import Synchronization

/// Sends a state like etcd's snapshot: the backend file in chunks, then its SHA-256.
///
///     [32 KiB][32 KiB]…[rest][SHA-256]        each with the bytes of the file that are still to come
public final class SnapshotSender: Sendable {
  /// etcd's chunk size.
  static let chunkSize = 32 << 10

  private struct Progress {
    var offset = 0
    var hash = SHA256()
    var isDone = false
  }

  private let file: any DiskFile
  private let size: Int
  private let progress = Mutex(Progress())
  private let begun = ContinuousClock.now
  private let time: Histogram
  private let logger: Logger

  /// Writes the file on the calling thread.
  /// - Parameter time: receives the time until everything was sent.
  init(_ checkpoint: Checkpoint, through file: any DiskFile, time: Histogram, logger: Logger) throws(EtcdError) {
    do throws(BoltError) {
      size = try checkpoint.write(to: file)
    } catch {
      throw EtcdError("cannot write the snapshot", error)
    }
    self.file = file
    self.time = time
    self.logger = logger
    logger.info("sending database snapshot to client", metadata: ["total-bytes": .stringConvertible(size)])
  }

  /// Stops sending: the next response is nil.
  public func cancel() { progress.withLock { $0.isDone = true } }

  /// The next response, nil after the last.
  public func next() throws(EtcdError) -> SnapshotResponse? {
    try progress.withLock { progress throws(EtcdError) in
      if progress.isDone { return nil }
      var response = SnapshotResponse()
      if progress.offset == size {
        progress.isDone = true
        let took = begun.duration(to: .now)
        time.observe(took)
        logger.info(
          "successfully sent database snapshot to client",
          metadata: ["total-bytes": .stringConvertible(size), "took": .stringConvertible(took)])
        response.blob = Data(progress.hash.finalize())
        return response
      }
      let chunk: [UInt8]
      do throws(DiskError) {
        chunk = try file.read(min(Self.chunkSize, size - progress.offset), at: progress.offset)
      } catch { throw EtcdError("cannot read the snapshot back", error) }
      progress.hash.update(data: chunk)
      progress.offset += chunk.count
      response.blob = Data(chunk)
      response.remainingBytes = UInt64(size - progress.offset)
      return response
    }
  }
}
