import Synchronization

/// A fact that one task finds, and another reads.
final class Latch: Sendable {
  private let value: Atomic<Bool>

  init(_ isSet: Bool) { value = Atomic(isSet) }

  var isSet: Bool { value.load(ordering: .relaxed) }

  func set() { value.store(true, ordering: .relaxed) }
}
