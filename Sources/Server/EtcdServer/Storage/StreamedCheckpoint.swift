import BoltFile
import Synchronization

/// The backend file of a checkpoint, made as it is read. Sending it needs no space on the disk, and no time to write there.
public final class StreamedCheckpoint: Sendable {
  private struct Progress {
    var pairs: Checkpoint.Pairs
    var encoder = BoltEncoder()
  }

  public let size: Int
  private let progress: Mutex<Progress>

  /// Goes through all records once, to find out the head of the file.
  public init(_ checkpoint: Checkpoint) {
    var progress = Progress(pairs: Checkpoint.Pairs(of: checkpoint))
    var measuring = Progress(pairs: progress.pairs, encoder: BoltEncoder(onlyMeasures: true))
    while !measuring.pairs.isAtEnd { measuring.pairs.addSome(to: &measuring.encoder) }
    let head = measuring.encoder.finish()
    size = head.fileSize
    progress.encoder.bytes = head.metaPages
    self.progress = Mutex(progress)
  }

  /// Passes the next bytes to `body`: `count` of them, or fewer at the end.
  public func read<Result: Sendable>(_ count: Int, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    progress.withLock { progress in
      while progress.encoder.bytes.count < count, !progress.pairs.isAtEnd {
        progress.pairs.addSome(to: &progress.encoder)
        if progress.pairs.isAtEnd { _ = progress.encoder.finish() }
      }
      let count = min(count, progress.encoder.bytes.count)
      defer { progress.encoder.bytes.removeFirst(count) }
      return progress.encoder.bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }
  }
}
