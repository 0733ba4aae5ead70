import Synchronization

/// Decides whether a large allocation fits beside what the process holds, and beside those that are about to be made.
public final class MemoryBudget: Sendable {
  /// Permission to allocate. Keep it until the allocation has been made, so that other threads can't use its room.
  public final class Claim: Sendable {
    private let budget: MemoryBudget?
    private let bytes: Int

    /// For at most ``MemoryBudget/smallBytes``.
    public static let small = Claim(0, of: nil)

    fileprivate init(_ bytes: Int, of budget: MemoryBudget?) {
      self.bytes = bytes
      self.budget = budget
    }

    deinit { budget?.state.withLock { $0.claimed -= bytes } }
  }

  private struct State {
    var claimed = 0
    /// The bytes that may be claimed before the heap is measured again, which is slow.
    var credit: Int
  }

  /// An allocation up to this size is always allowed.
  public static let smallBytes = 64 << 10
  public static let process = MemoryBudget(bytes: SizeLimit.heap.bytes, room: Heap.room)

  /// The memory to leave for small and unmeasured allocations.
  private let reserve: Int
  private let creditMax: Int
  private let room: @Sendable (_ blockSize: Int) -> Int
  private let state: Mutex<State>

  /// - Parameter room: measures how much of the heap's `bytes` is available for blocks of a size.
  public init(bytes: Int, room: @escaping @Sendable (_ blockSize: Int) -> Int) {
    reserve = bytes / 16
    creditMax = bytes / 32
    self.room = room
    state = Mutex(State(credit: creditMax))
  }

  /// Returns nil if the bytes don't fit.
  public func claim(_ bytes: Int) -> Claim? {
    if bytes <= Self.smallBytes { return .small }
    let fits = state.withLock { state in
      if bytes > state.credit {
        let room = room(bytes) - reserve - state.claimed
        if bytes > room { return false }
        state.credit = min(room, bytes + creditMax)
      }
      state.credit -= bytes
      state.claimed += bytes
      return true
    }
    return fits ? Claim(bytes, of: self) : nil
  }
}
