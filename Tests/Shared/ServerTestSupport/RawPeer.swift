import EtcdAPI
import Foundation
import GRPCWire
import NIOCore
import NIOPosix
import SwiftProtobuf

/// Calls a server without the retries of a client, and returns the responses as text. IDs that differ between clusters are
/// left out.
struct RawPeer: Sendable {
  let connection: GRPCConnection

  static func connect(_ address: String) async throws -> RawPeer {
    let port = Int(address.split(separator: ":").last!)!
    let target = GRPCTarget(.host("127.0.0.1", port: port), authority: address)
    return RawPeer(
      connection: try await .connect(
        to: target, on: MultiThreadedEventLoopGroup.singleton.next(), timeout: .seconds(30)))
  }

  /// The response, or `code: text` of the status.
  func ask<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, _ request: Request, metadata: [(String, String)] = []
  ) async -> String {
    do throws(GRPCStatus) {
      let message = try await connection.unary(
        path: rpc.path, metadata: metadata, message: Self.bytes(request), timeout: .seconds(60))
      return Self.text(of: try! Response(serializedBytes: BufferBytes(message)))
    } catch {
      return "\(error.code): \(error.message)"
    }
  }

  /// Sends any bytes as the message of a call.
  func ask(_ path: String, bytes: [UInt8]) async -> String {
    do throws(GRPCStatus) {
      let message = try await connection.unary(path: path, message: ByteBuffer(bytes: bytes), timeout: .seconds(60))
      return "\(Array(message.readableBytesView))"
    } catch {
      return "\(error.code): \(error.message)"
    }
  }

  static func bytes(_ message: some Message) -> ByteBuffer { (try! message.serializedBytes() as BufferBytes).buffer }

  static func text(of message: some Message) -> String {
    message.textFormatString()
      .replacing(/(cluster_id|member_id|memberID|leader|ID): \d{10,}/) { "\($0.output.1): …" }
      // A field of etcd 3.6.
      .replacing(/hash_revision: \d+\n/, with: "")
  }
}

/// An open stream.
struct RawStream<Request: Message, Response: Message & Sendable>: Sendable {
  let stream: GRPCStream

  static func open(
    _ rpc: RPC<Request, Response>, on peer: RawPeer, metadata: [(String, String)] = []
  ) async throws -> RawStream {
    RawStream(stream: try await peer.connection.open(path: rpc.path, metadata: metadata))
  }

  func send(_ request: Request) async throws { try await stream.send(RawPeer.bytes(request)) }

  func next() async throws -> Response? {
    guard let message = try await stream.next() else { return nil }
    return try Response(serializedBytes: BufferBytes(message))
  }

  /// The next response as text, `end`, or `code: text` of the status.
  func outcome() async throws -> String {
    do {
      return try await next().map(RawPeer.text) ?? "end"
    } catch let status as GRPCStatus {
      return "\(status.code): \(status.message)"
    }
  }

  /// The next responses as text.
  func texts(_ count: Int) async throws -> [String] {
    var texts: [String] = []
    for _ in 0..<count {
      guard let response = try await next() else { return texts + ["end"] }
      texts.append(RawPeer.text(of: response))
    }
    return texts
  }
}
