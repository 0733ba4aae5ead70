import EtcdAPI
import GRPCWire
import NIOCore

/// gRPC's health protocol (grpc/health/v1/health.proto). The status is always SERVING. As in etcd, the only known
/// service name is the empty string.
///
///     HealthCheckRequest { string service = 1 }     HealthCheckResponse { ServingStatus status = 1 }
final class HealthCall: OneRequestCall {
  static let checkPath = "/grpc.health.v1.Health/Check"
  static let watchPath = "/grpc.health.v1.Health/Watch"

  let call: ServerCall
  private let isWatch: Bool
  var hasRequest = false

  init(_ call: ServerCall, isWatch: Bool) {
    self.call = call
    self.isWatch = isWatch
  }

  func begin(with message: ByteBuffer) {
    let statusTag: UInt8 = 0x08  // The protobuf tag of field 1, a varint.
    let (serving, serviceUnknown): (UInt8, UInt8) = (1, 3)
    let emptyName: [UInt8] = [0x0a, 0x00]  // Field 1 with a length of 0.
    let isKnown = message.readableBytes == 0 || message.readableBytesView.elementsEqual(emptyName)
    if isWatch {
      // The status never changes, so the stream stays open without further messages.
      call.send(ByteBuffer(bytes: [statusTag, isKnown ? serving : serviceUnknown]))
    } else if isKnown {
      call.send(ByteBuffer(bytes: [statusTag, serving]))
      call.finish()
    } else {
      call.finish(GRPCStatus(.notFound, "unknown service"))
    }
  }

  func serverWillStop() { call.abort(GRPCStatus(.stopped)) }
}
