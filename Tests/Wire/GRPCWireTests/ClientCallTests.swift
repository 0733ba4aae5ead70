import NIOCore
import NIOPosix
import Synchronization
import TestSupport
import Testing

@testable import GRPCTestSupport
@testable import GRPCWire

/// The client's behaviour, tested over a real socket.
@Suite(.timeLimit(.minutes(3))) struct ClientCallTests {
  /// Records what a server sees. Tests wait for the events that they expect.
  final class Record: Sendable {
    private let events = Mutex<[String]>([])

    func add(_ event: String) { events.withLock { $0.append(event) } }
    var all: [String] { events.withLock { $0 } }

    func wait(for event: String) async throws {
      try await eventually(orElse: "'\(event)' is not among \(all)") { all.contains(event) }
    }
  }

  /// Never responds, and records how its calls end.
  private static func silent(_ record: Record) -> TestServer.Behaviour {
    { event, _ in
      switch event {
      case .request(_, let head): record.add("request \(head.path) \(head.timeout.map { "\($0 > 0)" } ?? "-")")
      case .ended(_, let status): record.add("ended \(status.code)")
      default: break
      }
    }
  }

  @Test("Concurrent calls from a hundred tasks each get their own response")
  func concurrentCalls() async throws {
    let server = try await TestServer.start(Behaviours.echo)
    let connection = try await connect(to: server.port)
    let executor = EventLoopTaskExecutor(MultiThreadedEventLoopGroup.singleton.next())
    try await withThrowingTaskGroup { group in
      for task in 0..<100 {
        group.addTask(executorPreference: task % 2 == 0 ? executor : nil) {
          for call in 0..<20 {
            let message = ByteBuffer(string: "\(task)/\(call)")
            let answer = try await connection.unary(path: "/a/b", message: message, timeout: .seconds(20))
            #expect(answer == message)
          }
        }
      }
      try await group.waitForAll()
    }
  }

  @Test("A deadline is sent to the server, and also enforced by the client")
  func deadline() async throws {
    let record = Record()
    let server = try await TestServer.start(Self.silent(record))
    let connection = try await connect(to: server.port)
    do {
      _ = try await connection.unary(path: "/a/b", message: ByteBuffer(), timeout: .milliseconds(50))
      Issue.record("answered")
    } catch {
      #expect(error.code == .deadlineExceeded)
      #expect(error.origin == .local(.deadlineExceeded, mayHaveBeenProcessed: true))
    }
    try await record.wait(for: "ended cancelled")
    #expect(record.all.first == "request /a/b true")
    // An earlier deadline must not hide a later one.
    await withTaskGroup(of: ByteBuffer?.self) { group in
      group.addTask { try? await connection.unary(path: "/a/late", message: ByteBuffer(), timeout: .milliseconds(60)) }
      group.addTask { try? await connection.unary(path: "/a/early", message: ByteBuffer(), timeout: .milliseconds(20)) }
      for await response in group { #expect(response == nil) }
    }
  }

  @Test("Cancelling a task cancels its call, also at the server")
  func cancellation() async throws {
    let record = Record()
    let server = try await TestServer.start(Self.silent(record))
    let connection = try await connect(to: server.port)
    let unary = Task { try await connection.unary(path: "/a/unary", message: ByteBuffer()) }
    try await record.wait(for: "request /a/unary -")
    unary.cancel()
    let result = await unary.result
    #expect(throws: GRPCStatus.cancelledLocally) { try result.get() }
    try await record.wait(for: "ended cancelled")

    let stream = try await connection.open(path: "/a/stream")
    let reader = Task { try await stream.next() }
    try await record.wait(for: "request /a/stream -")
    reader.cancel()
    let streamResult = await reader.result
    #expect(throws: GRPCStatus.cancelledLocally) { try streamResult.get() }
  }

  @Test("A task that was already cancelled makes no call")
  func cancelledBefore() async throws {
    let record = Record()
    let server = try await TestServer.start(Self.silent(record))
    let connection = try await connect(to: server.port)
    let task = Task {
      while !Task.isCancelled { await Task.yield() }
      return try await connection.unary(path: "/a/b", message: ByteBuffer())
    }
    task.cancel()
    do {
      _ = try await task.value
      Issue.record("answered")
    } catch let error as GRPCStatus {
      #expect(error.code == .cancelled)
      #expect(error.isSafeToRetry)
    }
    #expect(record.all.isEmpty)
  }

  @Test("Calls beyond the server's stream limit wait, and can be cancelled or expire meanwhile")
  func waitingForStreams() async throws {
    var limits = Limits()
    limits.maxConcurrentStreams = 1
    let record = Record()
    let server = try await TestServer.start(limits: limits) { event, codec in
      switch event {
      case .request(let id, let head):
        record.add(head.path)
        if head.path != "/a/blocker" { codec.finish(id, GRPCStatus(.aborted, head.path)) }
      default: break
      }
    }
    let connection = try await connect(to: server.port)
    let blocker = Task { try await connection.unary(path: "/a/blocker", message: ByteBuffer()) }
    try await record.wait(for: "/a/blocker")
    do {
      _ = try await connection.unary(path: "/a/late", message: ByteBuffer(), timeout: .milliseconds(30))
      Issue.record("answered")
    } catch {
      #expect(error.code == .deadlineExceeded)
      #expect(error.isSafeToRetry)
    }
    let cancelled = Task { try await connection.unary(path: "/a/cancelled", message: ByteBuffer()) }
    cancelled.cancel()
    _ = await cancelled.result
    let patient = Task { try await connection.unary(path: "/a/patient", message: ByteBuffer()) }
    blocker.cancel()
    let result = await patient.result
    #expect(throws: GRPCStatus(.aborted, "/a/patient")) { try result.get() }
    #expect(record.all == ["/a/blocker", "/a/patient"])
  }

  @Test("Messages stream in both directions, and a slow reader slows the server down without losing any")
  func streaming() async throws {
    let server = try await TestServer.start(Behaviours.echo)
    let connection = try await connect(to: server.port)
    let stream = try await connection.open(path: "/a/b")
    let sender = Task {
      for number in 0..<400 {
        try await stream.send(ByteBuffer(repeating: UInt8(number % 251), count: 20_000 + number))
      }
      stream.finish()
    }
    var number = 0
    while let message = try await stream.next() {
      #expect(message.readableBytes == 20_000 + number)
      #expect(message.readableBytesView.first == UInt8(number % 251))
      number += 1
    }
    #expect(number == 400)
    try await sender.value
    // Further reads report the end again.
    #expect(try await stream.next() == nil)
    await #expect(throws: GRPCStatus.self) { try await stream.send(ByteBuffer()) }
  }

  @Test("Little memory is used for a stream that isn't read")
  func backPressure() async throws {
    let sent = Atomic(0)
    let server = try await TestServer.start { event, codec in
      let message = ByteBuffer(repeating: 1, count: 60_000)
      switch event {
      case .requestEnded(1), .writable(1):
        while sent.load(ordering: .relaxed) < 1000 {
          sent.add(1, ordering: .relaxed)
          if !codec.send(message, on: 1) { return }
        }
        codec.finish(1, GRPCStatus(.ok, ""))
      default: break
      }
    }
    let connection = try await connect(to: server.port)
    let stream = try await connection.open(path: "/a/b")
    stream.finish()
    // Unary calls on the same connection still work, and their responses show that the server has sent everything it
    // could.
    let first = try #require(await stream.next())
    #expect(first.readableBytes == 60_000)
    for _ in 0..<20 {
      await #expect(throws: GRPCStatus.self) {
        try await connection.unary(path: "/a/c", message: ByteBuffer(), timeout: .milliseconds(5))
      }
    }
    #expect(sent.load(ordering: .relaxed) < 40)
    var count = 1
    while try await stream.next() != nil { count += 1 }
    #expect(count == 1000)
  }

  @Test("A lost connection ends its calls with the reason, and new ones are refused as unsent")
  func connectionLost() async throws {
    let server = try await TestServer.start { event, codec in
      if case .request(_, let head) = event, head.path == "/a/break" {
        codec.output.writeBytes([0, 0, 0, 6, 0, 0, 0, 0, 9])
      }
    }
    let connection = try await connect(to: server.port)
    let stream = try await connection.open(path: "/a/b")
    let broken = await status { () async throws(GRPCStatus) in
      try await connection.unary(path: "/a/break", message: ByteBuffer())
    }
    #expect(broken?.code == .unavailable)
    #expect(broken?.origin == .local(.connectionClosed, mayHaveBeenProcessed: true))
    #expect(broken?.message.contains("PING") == true)
    await #expect(throws: GRPCStatus.self) { try await stream.next() }
    guard case .protocolViolated(let error) = await connection.closed() else {
      Issue.record("unexpected end")
      return
    }
    #expect(error.code == .protocolError)
    #expect(!connection.isOpen)
    do {
      _ = try await connection.unary(path: "/a/b", message: ByteBuffer())
      Issue.record("answered")
    } catch {
      #expect(error.isSafeToRetry)
    }
  }

  @Test("When the server shuts down, open calls finish and new ones are refused")
  func goingAway() async throws {
    let waiting = Mutex<UInt32?>(nil)
    let server = try await TestServer.start { event, codec in
      switch event {
      case .request(let id, let head) where head.path == "/a/slow": waiting.withLock { $0 = id }
      case .requestEnded(let id) where waiting.withLock({ $0 }) != id:
        codec.finish(id, GRPCStatus(.aborted, "last"))
        codec.shutDown()
        codec.finish(waiting.withLock { $0! }, GRPCStatus(.aborted, "slow"))
      default: break
      }
    }
    let connection = try await connect(to: server.port)
    let slow = Task { try await connection.unary(path: "/a/slow", message: ByteBuffer()) }
    try await eventually { waiting.withLock({ $0 }) != nil }
    await #expect(throws: GRPCStatus(.aborted, "last")) {
      try await connection.unary(path: "/a/b", message: ByteBuffer())
    }
    guard case .goneAway(.noError, _) = await connection.closed() else {
      Issue.record("unexpected end")
      return
    }
    let result = await slow.result
    #expect(throws: GRPCStatus(.aborted, "slow")) { try result.get() }
    #expect(!connection.isOpen)
  }

  @Test("A graceful close waits for open calls, an immediate one ends them")
  func closing() async throws {
    let record = Record()
    let server = try await TestServer.start { event, codec in
      switch event {
      case .request(_, let head): record.add(head.path)
      case .requestEnded(1): break
      case .requestEnded(let id): codec.finish(id, GRPCStatus(.aborted, "done"))
      case .goingAway:
        record.add("goodbye")
        codec.finish(1, GRPCStatus(.aborted, "late"))
      default: break
      }
    }
    let connection = try await connect(to: server.port)
    let call = Task { try await connection.unary(path: "/a/b", message: ByteBuffer()) }
    try await record.wait(for: "/a/b")
    connection.close(graceful: true)
    let result = await call.result
    #expect(throws: GRPCStatus(.aborted, "late")) { try result.get() }
    guard case .closedLocally = await connection.closed() else {
      Issue.record("unexpected end")
      return
    }

    let other = try await connect(to: server.port)
    let stream = try await other.open(path: "/a/c")
    other.close(graceful: false)
    await #expect(throws: GRPCStatus.self) { try await stream.next() }
    guard case .closedLocally = await other.closed() else {
      Issue.record("unexpected end")
      return
    }
  }

  @Test("A connection is closed when it is released")
  func abandoned() async throws {
    let record = Record()
    let server = try await TestServer.start { event, _ in
      if case .goingAway = event { record.add("goodbye") }
    }
    do {
      let connection = try await connect(to: server.port)
      #expect(connection.isOpen)
    }
    try await record.wait(for: "goodbye")
  }
}
