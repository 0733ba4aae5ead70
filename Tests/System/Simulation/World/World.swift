import DiskSimulation

/// Shared by everything in a simulation: the time, the random numbers, and a log of events.
///
///     after(3 ms) { … }  ->  [ 1 ms  4 ms  4 ms  9 ms … ]  ->  run(for:) executes the earliest, and it is 1 ms
///
/// Time advances only from one event to the next. Everything runs on one thread, so no class of the simulation needs
/// locks.
final class World: @unchecked Sendable {
  private(set) var now = Duration.zero
  private(set) var eventCount = 0
  /// The first violation of a guarantee. It ends the simulation.
  private(set) var violation: Violation?
  /// One line per event; empty unless the log is kept.
  private(set) var logLines: [String] = []

  private let keepsLog: Bool
  private var events = EventQueue()
  private var generator: SeededGenerator

  init(seed: UInt64, keepsLog: Bool = false) {
    generator = SeededGenerator(seed: seed)
    self.keepsLog = keepsLog
  }

  // MARK: Time

  /// Far more than any run has needed.
  private static let eventCountMax = 2_000_000

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) { at(now + delay, work) }
  func at(_ moment: Duration, _ work: @escaping @Sendable () -> Void) { events.add(work, due: max(now, moment)) }

  /// Executes the events of the next `time`.
  func run(for time: Duration) {
    let end = now + time
    while violation == nil, let event = events.next(upTo: end) {
      now = event.due
      eventCount += 1
      if eventCount > Self.eventCountMax {
        report(Violation("a run ends", "there were over \(Self.eventCountMax) events by \(now)"))
      }
      event.work()
    }
    if violation == nil { now = end }
  }

  /// Drops the remaining events, and with them all references they hold.
  func end() { events = EventQueue() }

  // MARK: Random numbers

  /// - Parameter probability: from 0 to 1.
  func chance(_ probability: Double) -> Bool {
    probability > 0 && Double(generator.next() >> 11) < probability * 0x1p53
  }

  func number(in range: Range<Int>) -> Int { Int.random(in: range, using: &generator) }
  func pick<Element>(_ elements: [Element]) -> Element? { elements.randomElement(using: &generator) }
  func shuffled<Element>(_ elements: [Element]) -> [Element] { elements.shuffled(using: &generator) }

  func duration(in range: ClosedRange<Duration>) -> Duration {
    let span = (range.upperBound - range.lowerBound).nanoseconds
    return range.lowerBound + .nanoseconds(span == 0 ? 0 : Int64(generator.next() % UInt64(span)))
  }

  /// A seed for another generator.
  func nextSeed() -> UInt64 { generator.next() }

  // MARK: Log

  func log(_ line: @autoclosure () -> String) {
    if keepsLog { logLines.append("\(now.milliseconds) \(line())") }
  }

  func report(_ violation: Violation) {
    guard self.violation == nil else { return }
    log("!! \(violation)")
    self.violation = violation
  }
}

/// A guarantee of etcd that was violated, and the evidence.
struct Violation: Error, Equatable, CustomStringConvertible {
  var guarantee: String
  var evidence: String

  init(_ guarantee: String, _ evidence: String) {
    self.guarantee = guarantee
    self.evidence = evidence
  }

  var description: String { "\(guarantee): \(evidence)" }
}

extension Duration {
  var nanoseconds: Int64 { components.seconds * 1_000_000_000 + components.attoseconds / 1_000_000_000 }

  /// For example `1234.567 ms`, aligned in columns.
  var milliseconds: String {
    let (whole, rest) = (nanoseconds / 1000).quotientAndRemainder(dividingBy: 1000)
    let digits = String(whole)
    let padding = String(repeating: " ", count: max(0, 6 - digits.count))
    return "\(padding)\(digits).\(String(rest + 1000).dropFirst()) ms"
  }
}
