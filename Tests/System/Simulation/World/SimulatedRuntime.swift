import EtcdServer

/// The clock and threads of a process.
///
///     running    executes work when it is due
///     held       paused or waiting for its disk; due work waits, in order
///     ended      waiting work is dropped, and the current call's output is discarded
final class SimulatedRuntime: NodeRuntime, @unchecked Sendable {
  private(set) var isEnded = false
  /// True during work that must not wait for the disk.
  private(set) var isOnEventLoop = false
  private var heldUntil = Duration.zero

  private let world: World
  /// The work waiting on each lane.
  private var lanes: [[@Sendable () -> Void]] = NodeLane.allCases.map { _ in [] }
  /// The process's clock showed `clockBase` at `clockStart`, and has run at `clockRate` since.
  private var clockBase: Duration
  private var clockStart: Duration
  private var clockRate = 1.0
  private var lastJump: Duration?

  init(_ world: World) {
    self.world = world
    clockStart = world.now
    clockBase = world.duration(in: .zero ... .seconds(1000))
  }

  // MARK: Used by the node

  var now: Duration { clockBase + (world.now - clockStart) * clockRate }

  func after(_ delay: Duration, _ work: @escaping @Sendable () -> Void) { perform(after: delay / clockRate, work) }

  func run(on lane: NodeLane, _ work: @escaping @Sendable () -> Void) {
    if isEnded { return }
    lanes[lane.rawValue].append(work)
    perform(after: world.duration(in: .microseconds(1) ... .microseconds(50))) { [self] in
      let next = lane == .reads ? world.number(in: 0..<lanes[lane.rawValue].count) : 0
      lanes[lane.rawValue].remove(at: next)()
    }
  }

  /// A server has callers of both kinds.
  func runOnCallersLoop(_ work: @escaping @Sendable () -> Void) -> Bool {
    guard world.number(in: 0..<2) == 0 else { return false }
    perform(after: world.duration(in: .microseconds(1) ... .microseconds(50))) { [self] in
      isOnEventLoop = true
      defer { isOnEventLoop = false }
      work()
    }
    return true
  }

  // MARK: Used by the simulation

  /// Executes work after a delay, once the process isn't held.
  func perform(after delay: Duration = .zero, _ work: @escaping @Sendable () -> Void) {
    perform(at: world.now + delay, work)
  }

  private func perform(at moment: Duration, _ work: @escaping @Sendable () -> Void) {
    world.at(moment) { [self] in
      if isEnded { return }
      if heldUntil > world.now { return perform(at: heldUntil, work) }
      work()
    }
  }

  /// When the current call, including its disk calls, is over and its output can leave.
  var freeAt: Duration { max(heldUntil, world.now) }

  /// Pauses the process, in addition to earlier pauses.
  func hold(for time: Duration) { heldUntil = freeAt + time }

  /// Changes the clock's speed relative to simulated time.
  func setClockRate(_ rate: Double) {
    (clockBase, clockStart, clockRate) = (now, world.now, rate)
  }

  /// Sets the clock forward, as after a pause of a virtual machine. Leases may then end early, so it happens seldom enough
  /// for ``LeaseHolder``.
  func setClockForward(by time: Duration) {
    if let lastJump, world.now - lastJump < .seconds(2) { return }
    lastJump = world.now
    clockBase += time
  }

  func end() {
    isEnded = true
    lanes = []
  }
}
