import NIOCore

/// An HTTP/2 connection for gRPC, in either role. It performs no I/O: received bytes go in with the current time,
/// events and bytes to send come out.
///
///               receive(bytes, now)                       openCall, send, finish, cancel, consume
///                      |                                                 |
///     frames -> header blocks -> streams -> messages      messages -> windows -> frames
///                      |                                                 |
///                 nextEvent()                                         output
///
/// Any input is safe. Violations of RFC 9113 end the stream or the connection with the code that the RFC requires, and
/// `Limits` bounds the memory and work that a peer can cause.
///
/// ## Why not NIOHTTP2
///
/// - It limits PINGs: version 1.46.0 closes a connection after 200 of them in 30 seconds, and the limit can't be
///   changed. Go's gRPC measures its bandwidth with a PING for nearly every sequential call. Clients built on NIOHTTP2
///   lose their connection to etcd about every 200 calls, and Go clients lose theirs, with all open watches, to a
///   server built on it.
/// - It costs more. With bare servers on two cores, a request took 14 µs of CPU with this codec, about 40 µs with
///   NIOHTTP2's frame handler, and 50 to 67 µs with its channel for each stream.
///
/// The codec does use that package's header compression, NIOHPACK.
struct ConnectionCodec {
  enum Role {
    case client
    case server
  }

  enum Phase: Equatable {
    case awaitingPreface
    case awaitingSettings
    case open
    case ended
  }

  /// The progress of a graceful shutdown.
  enum Shutdown: Equatable {
    case none
    /// The server has sent a first GOAWAY and a PING, whose response shows that all streams in flight have arrived.
    case announced
    /// No new streams; open ones continue.
    case draining
    case drained
  }

  /// The fields with which a client describes itself and the server in every request.
  struct Identity {
    var scheme = "http"
    var authority = "localhost"
    var userAgent = "etch"
  }

  let role: Role
  let identity: Identity
  var limits: Limits
  /// Bytes to send. The channel handler writes them and then calls `outputWritten()`.
  var output = ByteBuffer()
  /// Whether the transport accepts more data. Otherwise DATA stays in the streams' backlogs.
  private(set) var isTransportWritable = true

  var phase: Phase
  var shutdown = Shutdown.none
  var events = CircularBuffer<ConnectionEvent>()
  var headers: HeaderBlocks
  var peerSettings = Settings()
  var streams: [UInt32: Stream] = [:]
  /// Streams that wait only for the connection's window, in the order of their turns.
  var blocked = CircularBuffer<UInt32>()
  var sendWindow = Settings().initialWindowSize
  var receiveWindow: ReceiveWindow
  var inbound = ByteBuffer()  // Received bytes that haven't been parsed yet.
  var openBlock: OpenHeaderBlock?
  /// The next stream that we open (client role).
  var nextStream: UInt32 = 1
  /// The highest stream that the peer has opened (server role).
  var lastPeerStream: UInt32 = 0
  /// Bytes of messages that are incomplete or not yet consumed.
  var heldBytes = 0
  var backlogBytes = 0  // The unsent data of all streams.
  var pingPolicy: PingPolicy?
  /// Streams that we reset recently. Late frames for them are ignored, because the peer hadn't seen the reset yet.
  var recentlyReset = CircularBuffer<UInt32>()

  init(role: Role, limits: Limits, identity: Identity = Identity()) {
    self.role = role
    self.identity = identity
    self.limits = limits
    phase = role == .client ? .awaitingSettings : .awaitingPreface
    headers = HeaderBlocks(limits: limits)
    pingPolicy = limits.minPingInterval.map { PingPolicy(minInterval: $0) }
    receiveWindow = ReceiveWindow(capacity: limits.connectionWindow)
    precondition(
      limits.streamWindow >= Settings().initialWindowSize, "the peer uses the RFC's window until it has received ours")
    precondition(limits.connectionWindow >= Settings().initialWindowSize)
    sendPreface()
  }

  /// Sends the preface and the first SETTINGS without waiting for the peer.
  private mutating func sendPreface() {
    var settings: [(SettingsParameter, UInt32)] = [
      (.initialWindowSize, UInt32(limits.streamWindow)), (.maxHeaderListSize, UInt32(limits.maxHeaderListSize)),
    ]
    switch role {
    case .client:
      output.writeStaticString(clientPreface)
      settings.append((.enablePush, 0))
    case .server:
      settings.append((.maxConcurrentStreams, UInt32(limits.maxConcurrentStreams)))
    }
    output.writeSettings(settings)
    let extra = limits.connectionWindow - Settings().initialWindowSize
    if extra > 0 { output.writeWindowUpdate(0, increment: extra) }
  }

  /// The bytes received while still waiting for the peer's first SETTINGS; nil if there are none.
  var unparsed: ByteBuffer? {
    phase == .awaitingSettings && inbound.readableBytes > 0 ? inbound : nil
  }

  mutating func nextEvent() -> ConnectionEvent? {
    events.popFirst()
  }

  /// Reports that the handler has written `output`.
  mutating func outputWritten() {
    let hasMoreToSend = !blocked.isEmpty && sendWindow > 0
    if output.storageCapacity > Self.maxRetainedCapacity, !hasMoreToSend {
      output = ByteBuffer()
    } else {
      output.clear()
    }
    sendBlocked()
  }

  mutating func transportChanged(isWritable: Bool) {
    let becameWritable = isWritable && !isTransportWritable
    isTransportWritable = isWritable
    if becameWritable { sendBlocked() }
  }

  /// Sends a PING. `pingAnswered` follows with the same payload.
  mutating func ping(_ payload: UInt64) {
    guard phase != .ended else { return }
    output.writePing(payload, acknowledgement: false)
  }

  /// Starts a graceful shutdown. Open streams continue, and `drained` follows when none is left.
  mutating func shutDown() {
    guard phase != .ended, shutdown == .none else { return }
    switch role {
    case .client:
      output.writeGoAway(lastStream: 0, code: .noError, reason: "")
      shutdown = .draining
      checkDrained()
    case .server:
      // Allow any stream ID until the client answers a PING, because streams that it opened may still be in flight.
      output.writeGoAway(lastStream: UInt32(Int32.max), code: .noError, reason: "")
      output.writePing(Self.shutdownPing, acknowledgement: false)
      shutdown = .announced
    }
  }

  static let shutdownPing: UInt64 = 0x6c61_7374_6361_6c6c  // "lastcall"

  /// Sends the final GOAWAY of a graceful shutdown, which names the last stream that will be served.
  mutating func refuseLaterStreams() {
    guard phase != .ended, shutdown == .announced else { return }
    output.writeGoAway(lastStream: lastPeerStream, code: .noError, reason: "")
    shutdown = .draining
    checkDrained()
  }

  /// Ends every open stream with `status`, because the connection was lost.
  mutating func connectionLost(_ status: GRPCStatus) {
    guard phase != .ended else { return }
    phase = .ended
    endAllStreams(status)
  }

  mutating func fail(_ error: HTTP2Error) {
    phase = .ended
    output.writeGoAway(lastStream: lastPeerStream, code: error.code, reason: error.reason)
    endAllStreams(.local(.unavailable, "HTTP/2 protocol error: \(error)", .connectionClosed))
    events.append(.failed(error))
  }

  private mutating func endAllStreams(_ status: GRPCStatus) {
    for id in streams.keys.sorted() { events.append(.ended(id, status)) }
    streams.removeAll()
    (heldBytes, backlogBytes) = (0, 0)
    blocked.removeAll()
    inbound = ByteBuffer()
    openBlock = nil
  }

  // MARK: Closing streams

  mutating func remove(_ id: UInt32) {
    guard let stream = streams.removeValue(forKey: id) else { return }
    heldBytes -= stream.held
    backlogBytes -= stream.backlog.count
    if shutdown == .draining { checkDrained() }
    if role == .client { events.append(.streamsAvailable) }
  }

  /// Removes a stream, and reports its status with an `ended` event.
  mutating func end(_ id: UInt32, _ status: GRPCStatus) {
    remove(id)
    events.append(.ended(id, status))
  }

  mutating func reset(_ id: UInt32, code: HTTP2ErrorCode) {
    output.writeResetStream(id, code: code)
    if recentlyReset.count == Self.rememberedResets { recentlyReset.removeFirst() }
    recentlyReset.append(id)
    remove(id)
  }

  mutating func checkDrained() {
    guard shutdown == .draining, streams.isEmpty else { return }
    shutdown = .drained
    events.append(.drained)
  }

  private static let rememberedResets = 128
  /// An output buffer larger than this is freed after use, since most connections send little.
  private static let maxRetainedCapacity = 65_536
}

/// A header block with CONTINUATION frames still to come.
struct OpenHeaderBlock {
  let stream: UInt32
  let endStream: Bool
  var fragment: ByteBuffer
  var continuations = 0
}
