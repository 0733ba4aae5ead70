import BoltFile
import Synchronization

/// Generates a checkpoint's backend file while it is being read, so that it can be sent without being written to disk.
public final class StreamedCheckpoint: Sendable {
  private struct Progress {
    var pairs: Checkpoint.Pairs
    var encoder = BoltEncoder()
  }

  public let size: Int
  private let progress: Mutex<Progress>

  /// Makes a measuring pass over all records, because the file's size and its leading meta pages depend on them.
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
