/// The contents of a file on a ``SimulatedDisk``, with the information to undo unsynced changes.
///
///     synced -> write A -> resize B -> write C   crash:   back to synced, then each change, whole, partial or not
final class SimulatedInode: @unchecked Sendable {
  // Guarded by the disk's mutex.
  private(set) var content = SimulatedBytes()
  var isLocked = false
  /// Changes since the last sync, oldest first.
  private var unsynced: [Change] = []

  private struct Change {
    enum Kind {
      case write([UInt8])
      case resize
    }

    var kind: Kind
    /// The bytes changed; for a resize, those cut off or added.
    var offset: Int
    var sizeBefore: Int
    var bytesBefore: [UInt8]
  }

  func write(_ bytes: UnsafeRawBufferPointer, at offset: Int) {
    unsynced.append(
      Change(
        kind: .write(Array(bytes)), offset: offset, sizeBefore: content.size,
        bytesBefore: content.read(bytes.count, at: offset)))
    content.write(bytes, at: offset)
  }

  func resize(to size: Int) {
    unsynced.append(
      Change(
        kind: .resize, offset: size, sizeBefore: content.size,
        bytesBefore: content.read(content.keptCount - size, at: size)))
    content.resize(to: size)
  }

  func sync() { unsynced = [] }

  func flipBit(at offset: Int, _ bit: Int) {
    content.flipBit(at: offset, bit)
    for index in unsynced.indices where offset >= unsynced[index].offset {
      let place = offset - unsynced[index].offset
      if place < unsynced[index].bytesBefore.count { unsynced[index].bytesBefore[place] ^= 1 << bit }
    }
  }

  func crash(_ generator: inout SeededGenerator) {
    for change in unsynced.reversed() {
      change.bytesBefore.withUnsafeBytes { content.write($0, at: change.offset) }
      content.resize(to: change.sizeBefore)
    }
    for change in unsynced {
      switch change.kind {
      case .resize: if Bool.random(using: &generator) { content.resize(to: change.offset) }
      case .write(let bytes): writeSome(bytes, at: change.offset, &generator)
      }
    }
    unsynced = []
    isLocked = false
  }

  /// Writes a random selection of the sectors.
  private func writeSome(_ bytes: [UInt8], at offset: Int, _ generator: inout SeededGenerator) {
    bytes.withUnsafeBytes { bytes in
      var start = 0
      while start < bytes.count {
        let sectorEnd = ((offset + start) / SimulatedDisk.sectorSize + 1) * SimulatedDisk.sectorSize
        let end = min(bytes.count, sectorEnd - offset)
        if Bool.random(using: &generator) {
          content.write(.init(rebasing: bytes[start..<end]), at: offset + start)
        }
        start = end
      }
    }
  }
}
