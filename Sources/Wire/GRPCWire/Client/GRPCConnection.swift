import NIOCore
import Synchronization

/// A client's connection to one gRPC server.
///
/// It uses one event loop. Calls can be made from any thread, but are fastest from tasks on that loop (see
/// ``EventLoopTaskExecutor``).
public final class GRPCConnection: Sendable {
  let handler: LoopBoundHandler
  private let usable: Atomic<Bool>
  private let retired = Atomic(false)
  private let closedPromise: EventLoopPromise<GRPCConnectionEnd>

  private init(handler: LoopBoundHandler, closedPromise: EventLoopPromise<GRPCConnectionEnd>) {
    self.handler = handler
    self.closedPromise = closedPromise
    usable = Atomic(true)
  }

  deinit {
    handler.run { $0.close(gracefully: true) }
  }

  /// Whether new calls can be made. Calls that are already open may continue after this has become false.
  public var isOpen: Bool {
    usable.load(ordering: .acquiring)
  }

  /// Whether the server has ended a used connection in an orderly way, as proxies do after a number of calls.
  public var isRetired: Bool { retired.load(ordering: .relaxed) }

  /// The total number of bytes received on this connection.
  public var receivedBytes: Int {
    get async { await handler.read { $0.receivedBytes } }
  }

  /// Whether part of a large response arrived within the last `time`. On a slow link, such data delays other responses.
  public func hasReceivedBulkData(inLast time: Duration) async -> Bool {
    await handler.read { $0.lastBulkRead + TimeAmount(time) > .now() }
  }

  /// Whether sent data is still in flight, and the peer acknowledged some within the last `time`. This asks the kernel,
  /// whose buffer can hold many seconds of data. Always false except for TCP on Linux.
  public func isUploading(acknowledgedInLast time: Duration) async -> Bool {
    #if os(Linux)
      let channel = await handler.read { $0.context?.channel }
      guard let socket = channel as? any SocketOptionProvider, let info = try? await socket.getTCPInfo().get() else {
        return false
      }
      return info.tcpi_unacked > 0 && Duration.milliseconds(info.tcpi_last_ack_recv) < time
    #else
      return false
    #endif
  }

  /// Waits until the connection has ended.
  public func closed() async -> GRPCConnectionEnd {
    // The promise is never failed.
    try! await closedPromise.futureResult.get()
  }

  /// - Parameter graceful: whether to let open calls finish first.
  public func close(graceful: Bool) {
    handler.run { $0.close(gracefully: graceful) }
  }

  /// Makes a call with one request and one response message.
  ///
  /// - Parameters:
  ///   - path: `/package.Service/Method`.
  ///   - metadata: header fields with lowercase names.
  ///   - timeout: sent to the server, and also enforced here.
  /// - Throws: the call's status unless it is `ok`. Cancelling the task cancels the call.
  public nonisolated(nonsending) func unary(
    path: String, metadata: [(String, String)] = [], message: ByteBuffer, timeout: Duration? = nil,
    expecting size: ResponseSize = .usual
  ) async throws(GRPCStatus) -> ByteBuffer {
    let call = UnaryCall(path: path, metadata: metadata, message: message, timeout: timeout)
    call.responseSize = size
    let outcome = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        handler.run {
          call.whenEnded(continuation)
          $0.start(call)
        }
      }
    } onCancel: {
      handler.run { $0.cancel(call, .cancelledLocally) }
    }
    return try outcome.get()
  }

  /// Opens a call with any number of messages in both directions. Waits while the server has reached its limit of
  /// streams.
  public nonisolated(nonsending) func open(
    path: String, metadata: [(String, String)] = [], expecting size: ResponseSize = .usual
  ) async throws(GRPCStatus) -> GRPCStream {
    let call = StreamedCall(path: path, metadata: metadata)
    call.responseSize = size
    let opened = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        handler.run {
          call.whenOpened(continuation)
          $0.start(call)
        }
      }
    } onCancel: {
      handler.run { $0.cancel(call, .cancelledLocally) }
    }
    try opened.get()
    return GRPCStream(call: call, connection: self)
  }
}

extension GRPCStatus {
  public static let cancelledLocally = GRPCStatus.local(.cancelled, "context canceled", .cancelled)
}

/// Gives access to the handler from any thread.
struct LoopBoundHandler: Sendable {
  private let bound: NIOLoopBound<ClientHandler>

  init(_ handler: ClientHandler, loop: any EventLoop) {
    bound = NIOLoopBound(handler, eventLoop: loop)
  }

  /// The handler if the caller is on its event loop.
  var ifOnLoop: ClientHandler? {
    bound.eventLoop.inEventLoop ? bound.value : nil
  }

  func read<Value: Sendable>(_ body: @escaping @Sendable (ClientHandler) -> Value) async -> Value {
    await withCheckedContinuation { done in run { done.resume(returning: body($0)) } }
  }

  /// Runs the closure on the event loop: at once if the caller is on it, otherwise soon and in order.
  func run(_ body: @escaping @Sendable (ClientHandler) -> Void) {
    if bound.eventLoop.inEventLoop {
      body(bound.value)
    } else {
      bound.eventLoop.execute { body(bound.value) }
    }
  }
}

// MARK: Connecting

extension GRPCConnection {
  /// Connects and waits until the server has confirmed HTTP/2.
  ///
  /// - Parameters:
  ///   - dialTimeout: for name resolution and the TCP connection; `timeout` if nil.
  ///   - timeout: for the whole process, including TLS.
  ///   - whenDialled: called when there is a TCP connection.
  public nonisolated(nonsending) static func connect(
    to target: GRPCTarget, on loop: any EventLoop, dialTimeout: Duration? = nil, timeout: Duration,
    keepAlive: GRPCKeepAlive? = nil, maxMessageSize: Int = Int(Int32.max),
    whenDialled: @escaping @Sendable () -> Void = {}
  ) async throws(GRPCConnectionError) -> GRPCConnection {
    var limits = Limits()
    limits.maxMessageSize = maxMessageSize
    let attempt = ConnectionAttempt(
      target: target, limits: limits, loop: loop, keepAlive: keepAlive, whenDialled: whenDialled)
    let result = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        attempt.onLoop { $0.start(dialTimeout: min(dialTimeout ?? timeout, timeout), timeout: timeout, continuation) }
      }
    } onCancel: {
      attempt.onLoop { $0.finish(.failure(.cancelled)) }
    }
    return try result.get()
  }

  /// An attempt to connect. Its result is whatever happens first: success, an error, or the timeout. Only used on its
  /// event loop.
  private final class ConnectionAttempt: @unchecked Sendable {
    typealias Outcome = Result<GRPCConnection, GRPCConnectionError>

    private let target: GRPCTarget
    private let limits: Limits
    private let loop: any EventLoop
    private let keepAlive: GRPCKeepAlive?
    private let whenDialled: @Sendable () -> Void
    private var continuation: CheckedContinuation<Outcome, Never>?
    private var outcome: Outcome?
    private var connection: GRPCConnection?
    private var timer: Scheduled<Void>?
    private var isConnected = false

    init(
      target: GRPCTarget, limits: Limits, loop: any EventLoop, keepAlive: GRPCKeepAlive?,
      whenDialled: @escaping @Sendable () -> Void
    ) {
      self.target = target
      self.limits = limits
      self.loop = loop
      self.keepAlive = keepAlive
      self.whenDialled = whenDialled
    }

    func onLoop(_ body: @escaping @Sendable (ConnectionAttempt) -> Void) {
      if loop.inEventLoop { body(self) } else { loop.execute { body(self) } }
    }

    func finish(_ outcome: Outcome) {
      guard self.outcome == nil else { return }
      self.outcome = outcome
      timer?.cancel()
      continuation?.resume(returning: outcome)
      continuation = nil
      let connection = self.connection.take()
      if case .failure = outcome { connection?.handler.run { $0.abandon() } }
    }

    func start(dialTimeout: Duration, timeout: Duration, _ continuation: CheckedContinuation<Outcome, Never>) {
      if let outcome { return continuation.resume(returning: outcome) }
      self.continuation = continuation
      timer = loop.scheduleTask(in: TimeAmount(timeout)) {
        self.finish(.failure(.timedOut(isConnected: self.isConnected)))
      }
      target.dial(on: loop, timeout: dialTimeout).whenComplete { result in
        switch result {
        case .success(let channel): self.dialled(channel)
        case .failure(let error): self.finish(.failure(GRPCConnectionError(dialling: error)))
        }
      }
    }

    /// Sets up the channel that connected first. Handlers aren't added earlier, as addresses are tried in parallel.
    private func dialled(_ channel: any Channel) {
      guard outcome == nil else { return channel.close(promise: nil) }
      isConnected = true
      target.address.enableTCPKeepAlive(on: channel)
      whenDialled()
      do {
        try setUp(channel)
      } catch {
        finish(.failure(.unreachable(error)))
        channel.close(promise: nil)
      }
    }

    private func setUp(_ channel: any Channel) throws {
      if let tls = target.tls {
        try channel.pipeline.syncOperations.addHandlers(tls.clientHandlers(serverName: target.serverHostname))
      }
      let closed = loop.makePromise(of: GRPCConnectionEnd.self)
      weak var connection: GRPCConnection?  // Weak, because the connection owns the handler and its closures.
      let handler = ClientHandler(
        target: target, limits: limits, loop: loop, keepAlive: keepAlive,
        whenReady: { error in
          if let error {
            self.finish(.failure(error))
          } else if let connection {
            self.finish(.success(connection))
          }
        },
        whenUnusable: { isRetired in
          if isRetired { connection?.retired.store(true, ordering: .relaxed) }
          connection?.usable.store(false, ordering: .releasing)
        },
        whenClosed: { closed.succeed($0) })
      let newConnection = GRPCConnection(handler: LoopBoundHandler(handler, loop: loop), closedPromise: closed)
      connection = newConnection
      self.connection = newConnection
      try channel.pipeline.syncOperations.addHandler(handler)
    }
  }
}
