import Platform

/// The loads, each on one thread.
struct Load {
  let endpoint: String

  /// From `/load/000/0000` on: 10,000 keys in each directory, or all in one if the separator is not a slash.
  static func key(_ number: Int, separator: Unicode.Scalar = "/") -> [UInt8] {
    var key = Array("/load/000/0000".utf8)
    // Replaces the zeros with the number's digits, from the right. Formatting a string would slow the load down.
    var rest = number
    for index in key.indices.reversed() where key[index] == UInt8(ascii: "0") {
      key[index] += UInt8(rest % 10)
      rest /= 10
    }
    let separatorIndex = "/load/000".utf8.count
    key[separatorIndex] = UInt8(ascii: separator)
    precondition(rest == 0, "there are 10,000,000 keys")
    return key
  }

  /// A value of 100 bytes that ends with the time.
  private static func stampedValue() -> [UInt8] {
    [UInt8](repeating: UInt8(ascii: "v"), count: 92) + withUnsafeBytes(of: now(), Array.init)
  }

  /// Adds the age of each event's stamped value.
  private static func addDelays(of response: LoadConnection.Message, to delays: inout [UInt64]) {
    let arrived = now()
    Messages.forEachEvent(of: response) { event in
      delays.append(arrived - event.loadUnaligned(fromByteOffset: event.count - 8, as: UInt64.self))
    }
  }

  /// Keeps calls in flight until `count` have been answered. Returns how long each took, in nanoseconds.
  /// - Parameter width: the number of calls in flight on each connection.
  /// - Parameter onOneStream: whether the calls are messages on one stream, which the server answers in order.
  func run(
    _ method: String, _ count: Int, clients: Int, width: Int, onOneStream: Bool = false,
    answered: (LoadConnection.Message) -> Void = { _ in }, message: (Int) -> [UInt8]
  ) -> [UInt64] {
    let connections = (0..<clients).map { _ in LoadConnection(endpoint: endpoint, method: method) }
    let streams = onOneStream ? connections.map { $0.open() } : []
    var begun = [[UInt32: UInt64]](repeating: [:], count: clients)
    var answers = [UInt32](repeating: 0, count: clients)
    var calls = [UInt32](repeating: 0, count: clients)
    var times: [UInt64] = []
    times.reserveCapacity(count)
    var sent = 0

    func call(_ client: Int) {
      guard sent < count else { return }
      let connection = connections[client]
      let id = onOneStream ? calls[client] : connection.open()
      calls[client] += 1
      begun[client][id] = now()
      connection.send(message(sent), on: onOneStream ? streams[client] : id, isLast: !onOneStream)
      sent += 1
    }

    for _ in 0..<width { for client in 0..<clients { call(client) } }
    for connection in connections { connection.flush() }
    wait(for: connections, until: { times.count == count }) { client, stream, response in
      let id = onOneStream ? answers[client] : stream
      answers[client] += 1
      times.append(now() - begun[client].removeValue(forKey: id)!)
      answered(response)
      call(client)
    }
    return times
  }

  /// Opens watches for as many keys, spread over the connections.
  func openWatches(_ watchers: Int, keys: Int, clients: Int = 10) -> [LoadConnection] {
    let connections = (0..<clients).map { _ in LoadConnection(endpoint: endpoint, method: "Watch/Watch") }
    let streams = connections.map { $0.open() }
    for watcher in 0..<watchers {
      let client = watcher % clients
      connections[client].send(Messages.watch(Self.key(watcher % keys)), on: streams[client], isLast: false)
    }
    for connection in connections { connection.flush() }
    var opened = 0
    wait(for: connections, until: { opened == watchers }) { _, _, _ in opened += 1 }
    return connections
  }

  /// Writes the keys in turn, and returns how long each event took from the sending of its put to its arrival.
  /// - Parameter rate: puts a second; 0 for as many as the server takes with `width` of them in flight.
  func watch(_ watchers: Int, keys: Int, puts: Int, width: Int, rate: Int) -> [UInt64] {
    let connections = openWatches(watchers, keys: keys)
    let writer = LoadConnection(endpoint: endpoint, method: "KV/Put")
    let expected = watchers / keys * puts
    var delays: [UInt64] = []
    delays.reserveCapacity(expected)
    var sent = 0
    let begun = now()

    func put() {
      guard sent < puts else { return }
      writer.send(Messages.put(Self.key(sent % keys), Self.stampedValue()), on: writer.open(), isLast: true)
      sent += 1
    }

    func putDue() {
      while sent < puts, now() - begun >= UInt64(sent) * 1_000_000_000 / UInt64(rate) { put() }
      writer.flush()
    }

    if rate == 0 { for _ in 0..<width { put() } }
    writer.flush()
    wait(
      for: connections + [writer], until: { delays.count == expected }, everyMillisecond: rate == 0 ? nil : putDue
    ) { client, _, response in
      if client == connections.count {
        if rate == 0 { put() }
        return
      }
      Self.addDelays(of: response, to: &delays)
    }
    return delays
  }

  /// Reads the first keys again and again, and meanwhile watches one that it puts ten times a second. All that shares a
  /// connection, as in a program with one client.
  /// - Parameter width: the number of reads in flight.
  /// - Returns: the number of reads, and how long each event took from the sending of its put to its arrival.
  func scan(keys: Int, width: Int, puts: Int) -> (reads: Int, delays: [UInt64]) {
    let connection = LoadConnection(endpoint: endpoint, method: "KV/Range")
    var reading: Set<UInt32> = []
    var delays: [UInt64] = []
    var (reads, sent) = (0, 0)
    var nextPut: UInt64?

    func read() {
      let stream = connection.open()
      reading.insert(stream)
      connection.send(Messages.range(Self.key(0), end: Self.key(keys)), on: stream, isLast: true)
    }

    func putIfDue() {
      guard let due = nextPut, sent < puts, now() >= due else { return }
      let message = Messages.put(Self.key(keys), Self.stampedValue())
      connection.send(message, on: connection.open(method: "KV/Put"), isLast: true)
      connection.flush()
      (nextPut, sent) = (due + 100_000_000, sent + 1)
    }

    for _ in 0..<width { read() }
    let watch = connection.open(method: "Watch/Watch")
    connection.send(Messages.watch(Self.key(keys)), on: watch, isLast: false)
    connection.flush()
    wait(for: [connection], until: { reading.isEmpty }, everyMillisecond: putIfDue) { _, stream, response in
      if stream == watch {
        nextPut = nextPut ?? now()
        Self.addDelays(of: response, to: &delays)
      } else if reading.remove(stream) != nil {
        guard Messages.number(4, in: response) == keys else { fail("a read did not return \(keys) keys") }
        reads += 1
        if delays.count < puts { read() }
      }
    }
    return (reads, delays)
  }

  /// Receives a snapshot, and returns its size.
  func snapshot() -> Int {
    let connection = LoadConnection(endpoint: endpoint, method: "Maintenance/Snapshot")
    connection.send([], on: connection.open(), isLast: true)
    connection.flush()
    var size = 0
    wait(for: [connection], until: { connection.endedCalls == 1 }) { size += Messages.blobSize(in: $2) }
    return size
  }

  /// Hands over what the connections receive.
  private func wait(
    for connections: [LoadConnection], until isDone: () -> Bool, everyMillisecond tick: (() -> Void)? = nil,
    _ handle: (_ client: Int, _ stream: UInt32, LoadConnection.Message) -> Void
  ) {
    var polled = connections.map { pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0) }
    while !isDone() {
      tick?()
      guard poll(&polled, nfds_t(polled.count), tick == nil ? 60_000 : 1) > 0 || tick != nil else {
        fail("the server has been silent for a minute")
      }
      for client in polled.indices where polled[client].revents != 0 {
        connections[client].receive { handle(client, $0, $1) }
      }
    }
  }
}

/// Nanoseconds on a clock.
func now(_ clock: clockid_t = CLOCK_MONOTONIC) -> UInt64 {
  var time = timespec()
  clock_gettime(clock, &time)
  return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
}
