import Synchronization

/// A flag that one task sets and another task reads. Once set, it stays set.
final class Latch: Sendable {
  private let value: Atomic<Bool>

  init(_ isSet: Bool) { value = Atomic(isSet) }

  var isSet: Bool { value.load(ordering: .relaxed) }

  func set() { value.store(true, ordering: .relaxed) }
}
