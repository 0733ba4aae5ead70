import EtcdAPI
import GRPCWire
import JSONSyntax
import Metrics
import NIOCore

/// Counts calls like etcd (go-grpc-prometheus), and passes them on:
///
///     grpc_server_started_total{grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 3
///     grpc_server_handled_total{grpc_code="OK",…} 3      grpc_server_msg_received_total    grpc_server_msg_sent_total
///
/// With `measuresTime`, also measures how long they take, like etcd's `--metrics extensive`.
public final class MetricsRouter: CallRouter {
  private let calls: any CallRouter
  private let methods: [String: MethodMetrics]
  private let measuresTime: Bool
  private let requests: MetricFamily<Counter>
  /// The counters in `requests` for clients that send no valid API version.
  private let unknownUnary: Counter
  private let unknownStreams: Counter

  public init(_ calls: any CallRouter, metrics: MetricRegistry, measuresTime: Bool = false) {
    self.calls = calls
    self.measuresTime = measuresTime
    let requests = metrics.counters(
      "etcd_server_client_requests_total", "The number of client requests, by client API version.",
      labels: ["client_api_version", "type"])
    self.requests = requests
    unknownUnary = requests["unknown", "unary"]
    unknownStreams = requests["unknown", "stream"]
    let families = CallMetrics(metrics, measuresTime: measuresTime)
    let known = RPCs.all.map { ($0.path, $0.streaming) }
    let health = [
      ("/grpc.health.v1.Health/Check", EtcdMethod.Streaming.unary), ("/grpc.health.v1.Health/Watch", .server),
    ]
    methods = Dictionary(
      uniqueKeysWithValues: (known + health).map { path, streaming in
        (path, MethodMetrics(path: path, streaming, families))
      })
  }

  public func open(_ call: ServerCall) -> (any CallReceiver)? {
    if let method = methods[call.path] {
      method.started.add()
      let isUnary = method.streaming == .unary
      if let version = call.metadata("client-api-version"), version.isVersion {
        requests[version, isUnary ? "unary" : "stream"].add()
      } else {
        (isUnary ? unknownUnary : unknownStreams).add()
      }
      call.observer = measuresTime ? TimedCall(method) : method
    }
    return calls.open(call)
  }

  public func hasService(_ name: String) -> Bool { calls.hasService(name) }
}

/// The metric families, which all methods share.
private struct CallMetrics {
  static let labels = ["grpc_method", "grpc_service", "grpc_type"]
  let started: MetricFamily<Counter>
  let handled: MetricFamily<Counter>
  let received: MetricFamily<Counter>
  let sent: MetricFamily<Counter>
  let times: MetricFamily<Histogram>?
  let receivedBytes: Counter
  let sentBytes: Counter

  init(_ metrics: MetricRegistry, measuresTime: Bool) {
    started = metrics.counters(
      "grpc_server_started_total", "Calls that have begun.", labels: Self.labels)
    handled = metrics.counters(
      "grpc_server_handled_total",
      "The number of completed gRPC calls, by status code.",
      labels: ["grpc_code"] + Self.labels)
    received = metrics.counters(
      "grpc_server_msg_received_total", "Messages from clients.",
      labels: Self.labels)
    sent = metrics.counters(
      "grpc_server_msg_sent_total", "Messages to clients.", labels: Self.labels)
    times =
      measuresTime
      ? metrics.histograms(
        "grpc_server_handling_seconds",
        "The duration of gRPC calls. Requires --metrics extensive.",
        labels: Self.labels, bounds: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10])
      : nil
    receivedBytes = metrics.counter(
      "etcd_network_client_grpc_received_bytes_total", "Bytes of gRPC messages from clients.")
    sentBytes = metrics.counter(
      "etcd_network_client_grpc_sent_bytes_total", "Bytes of gRPC messages to clients.")
  }
}

/// The metrics of one method, which all of its calls share.
private final class MethodMetrics: CallObserver, Sendable {
  let streaming: EtcdMethod.Streaming
  let started: Counter
  let time: Histogram?
  /// Indexed by the code's number.
  private let handled: [Counter]
  private let received: Counter
  private let sent: Counter
  private let receivedBytes: Counter
  private let sentBytes: Counter

  init(path: String, _ streaming: EtcdMethod.Streaming, _ families: CallMetrics) {
    let parts = path.split(separator: "/").map(String.init)
    self.streaming = streaming
    let (service, name, type) = (parts[0], parts[1], streaming.rawValue)
    started = families.started[name, service, type]
    received = families.received[name, service, type]
    sent = families.sent[name, service, type]
    time = families.times?[name, service, type]
    let statusCodes = GRPCStatus.Code.ok.rawValue...GRPCStatus.Code.unauthenticated.rawValue
    handled = statusCodes.map { families.handled[GRPCStatus.Code(rawValue: $0)!.goName, name, service, type] }
    receivedBytes = families.receivedBytes
    sentBytes = families.sentBytes
  }

  func received(_ byteCount: Int) {
    received.add()
    receivedBytes.add(byteCount)
  }

  func sent(_ byteCount: Int) {
    sent.add()
    sentBytes.add(byteCount)
  }

  func ended(_ code: GRPCStatus.Code) {
    handled[code.rawValue].add()
  }
}

/// A call whose time is measured.
private final class TimedCall: CallObserver {
  private let method: MethodMetrics
  private let begun = NIODeadline.now()

  init(_ method: MethodMetrics) { self.method = method }

  func received(_ byteCount: Int) { method.received(byteCount) }
  func sent(_ byteCount: Int) { method.sent(byteCount) }

  func ended(_ code: GRPCStatus.Code) {
    method.ended(code)
    method.time?.observe(Double((NIODeadline.now() - begun).nanoseconds) / 1e9)
  }
}

extension String {
  /// Whether the text has the form "3.5". This check keeps clients from creating unlimited metric labels.
  fileprivate var isVersion: Bool {
    let parts = split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 2 else { return false }
    return parts.allSatisfy { (1...2).contains($0.count) && $0.utf8.allSatisfy(\.isDigit) }
  }
}

extension GRPCStatus.Code {
  /// The name of the code in Go's gRPC.
  fileprivate var goName: String {
    switch self {
    case .ok: "OK"
    case .cancelled: "Canceled"
    case .unknown: "Unknown"
    case .invalidArgument: "InvalidArgument"
    case .deadlineExceeded: "DeadlineExceeded"
    case .notFound: "NotFound"
    case .alreadyExists: "AlreadyExists"
    case .permissionDenied: "PermissionDenied"
    case .resourceExhausted: "ResourceExhausted"
    case .failedPrecondition: "FailedPrecondition"
    case .aborted: "Aborted"
    case .outOfRange: "OutOfRange"
    case .unimplemented: "Unimplemented"
    case .internal: "Internal"
    case .unavailable: "Unavailable"
    case .dataLoss: "DataLoss"
    case .unauthenticated: "Unauthenticated"
    }
  }
}
