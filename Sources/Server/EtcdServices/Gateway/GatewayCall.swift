import Dispatch
import EtcdAPI
import GRPCWire
import GoText
import NIOCore
import Platform
import ProtobufWire

/// A call by the gateway, whose response becomes JSON. Used on its event loop only.
///
/// A unary call gets one JSON object: the response, or `{"error":…,"code":…,"message":…}`. A stream gets a line
/// `{"result":{…}}` for each message, followed by `{"error":{…}}` if it fails.
final class GatewayCall: CallTransport {
  private let method: EtcdMethod
  private let answer: Answer
  private var timer: Scheduled<Void>?
  /// The JSON response of a unary call.
  private var reply: ByteBuffer?
  private var hasBegun = false
  /// Ends the call with an error; nil unless the call is open.
  private var abort: ((GRPCStatus) -> Void)?
  /// The `send` and `finish` calls that wait while another thread converts a large message; nil at other times.
  private var backlog: [() -> Void]?

  /// Messages larger than this are converted on another thread, so that they don't block the event loop.
  private static let largeMessageSize = 64 << 10

  init(_ method: EtcdMethod, _ answer: Answer) {
    self.method = method
    self.answer = answer
  }

  /// Makes the call, with this object as its transport.
  func run(_ call: ServerCall, with messages: [ByteBuffer], router: any CallRouter) {
    let bound = NIOLoopBound(call, eventLoop: call.eventLoop)
    answer.exchange.onClosed = { bound.value.ended(GRPCStatus(.cancelled, "context canceled")) }
    answer.exchange.onWritable = { bound.value.becameWritable() }
    answer.exchange.onServerWillStop = { bound.value.serverWillStop() }
    abort = { call.abort($0) }
    guard call.open(router) else {
      return call.finish(GRPCStatus(.unimplemented, "unknown method \(method.name) for service \(method.service)"))
    }
    if let deadline = call.deadline, !call.hasEnded {
      let bound = NIOLoopBound((self, call), eventLoop: call.eventLoop)
      timer = call.eventLoop.scheduleTask(deadline: deadline) {
        let (gatewayCall, call) = bound.value
        let status = GRPCStatus(.deadlineExceeded, "context deadline exceeded")
        call.ended(status)
        gatewayCall.finish(status, metadata: [])
      }
    }
    for message in messages { call.received(message) }
    call.receivedEnd()
  }

  /// The error response to an invalid request or a failed unary call.
  func refuse(_ status: GRPCStatus) {
    var text = JSONFromMessage()
    text.append("{\"error\":")
    text.append(GoValue.json(status.message))
    text.append(",\"code\":\(status.code.rawValue),\"message\":")
    text.append(GoValue.json(status.message))
    text.append("}")
    answer(status.code.httpStatus, [Self.contentType], ByteBuffer(bytes: text.text))
  }

  // MARK: CallTransport

  func respond(metadata: [(String, String)]) {}

  func send(_ message: UnsafeRawBufferPointer) -> Bool {
    send(keeping: Array(message))
  }

  func send(keeping message: [UInt8], after head: [UInt8]) -> Bool {
    send(keeping: head.isEmpty ? message : head + message)
  }

  /// Converts a message to JSON and writes it, in order. Returns false if the sender should wait before sending more.
  private func send(keeping message: [UInt8]) -> Bool {
    if backlog != nil {
      backlog?.append { [self] in _ = send(keeping: message) }
      return false
    }
    let name = method.response
    guard message.count > Self.largeMessageSize else { return write(Self.json(of: message, as: name)) }
    guard let claim = MemoryBudget.process.claim(Self.memory(toConvert: message)) else {
      let isWrite = method.streaming == .unary && method.effect != .reads
      abort?(GRPCStatus(isWrite ? .noMemoryAfterWrite : .noMemoryForResponse))
      return false
    }
    backlog = []
    let bound = NIOLoopBound(self, eventLoop: answer.exchange.eventLoop)
    DispatchQueue.global().async {
      let json = Self.json(of: message, as: name)
      bound.run { call in withExtendedLifetime(claim) { call.finishConversion(with: json) } }
    }
    return false
  }

  /// The memory for parsing a message, writing it as JSON and sending that. Each key adds field names, however small.
  private static func memory(toConvert message: [UInt8]) -> Int {
    var fieldCount = 0
    message.withUnsafeBufferPointer { buffer in
      var rest = buffer[...]
      while !rest.isEmpty, UnsafeProtobufField(from: &rest) != nil { fieldCount += 1 }
    }
    return 6 * message.count + 600 * fieldCount
  }

  private static func json(of message: [UInt8], as name: String) -> ByteBuffer {
    ByteBuffer(bytes: JSONFromMessage.text(of: message, as: name))
  }

  private func finishConversion(with json: ByteBuffer) {
    let steps = backlog.take() ?? []
    _ = write(json)
    for step in steps { step() }
    // `send` has told the sender to wait. Let it continue, unless a step has started another conversion.
    if backlog == nil, answer.exchange.isWritable { answer.exchange.onWritable?() }
  }

  /// Writes a line of a stream, or saves a unary response for `finish`. Returns whether more can be sent now.
  private func write(_ json: ByteBuffer) -> Bool {
    guard method.streaming != .unary else {
      reply = json
      return true
    }
    if !hasBegun {
      hasBegun = true
      answer.begin(200, [Self.contentType, Self.grpcContentType])
    }
    var line = ByteBuffer()
    line.reserveCapacity(json.readableBytes + 13)  // With room for the wrapper below.
    line.writeString("{\"result\":")
    line.writeImmutableBuffer(json)
    line.writeString("}\n")
    answer.exchange.write(line)
    return answer.exchange.isWritable
  }

  func finish(_ status: GRPCStatus, metadata: [(String, String)]) {
    timer?.cancel()
    abort = nil
    if backlog != nil {
      backlog?.append { [self] in finish(status, metadata: metadata) }
      return
    }
    if method.streaming == .unary {
      if status.code == .ok {
        answer(200, [Self.contentType, Self.grpcContentType], reply ?? ByteBuffer())
      } else {
        refuse(status)
      }
      return
    }
    if !hasBegun { answer.begin(status.code.httpStatus, [Self.contentType]) }
    if status.code != .ok { answer.exchange.write(ByteBuffer(bytes: Self.streamError(status))) }
    answer.exchange.end()
  }

  private static let contentType = ("content-type", "application/json")
  private static let grpcContentType = ("grpc-metadata-content-type", "application/grpc")

  private static func streamError(_ status: GRPCStatus) -> [UInt8] {
    let http = status.code.httpStatus
    var text = JSONFromMessage()
    text.append("{\"error\":{\"grpc_code\":\(status.code.rawValue),\"http_code\":\(http),\"message\":")
    text.append(GoValue.json(status.message))
    text.append(",\"http_status\":\"\(status.code.httpReason)\"}}")
    return text.text
  }
}

extension GRPCStatus.Code {
  /// The HTTP status for this code in grpc-gateway, with Go's name for it.
  private var http: (status: Int, reason: String) {
    switch self {
    case .ok: (200, "OK")
    case .cancelled: (408, "Request Timeout")
    case .invalidArgument, .failedPrecondition, .outOfRange: (400, "Bad Request")
    case .deadlineExceeded: (504, "Gateway Timeout")
    case .notFound: (404, "Not Found")
    case .alreadyExists, .aborted: (409, "Conflict")
    case .permissionDenied: (403, "Forbidden")
    case .unauthenticated: (401, "Unauthorized")
    case .resourceExhausted: (429, "Too Many Requests")
    case .unimplemented: (501, "Not Implemented")
    case .unavailable: (503, "Service Unavailable")
    case .unknown, .internal, .dataLoss: (500, "Internal Server Error")
    }
  }

  var httpStatus: Int { http.status }
  fileprivate var httpReason: String { http.reason }
}
