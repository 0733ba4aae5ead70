import EtcdAPI
import Foundation
import GRPCWire
import NIOCore
import NIOPosix
import SwiftProtobuf
import Synchronization
import TestSupport

/// Responds as kine does on SQLite, including the wrong results that it gives without an error.
final class KineImitation: CallRouter, HTTPRouter {
  enum Release: String, CaseIterable { case old = "0.13.17", common = "0.14.16", recent = "0.16.4" }

  private struct Watch {
    let call: NIOLoopBound<ServerCall>
    let matches: @Sendable (String) -> Bool
  }

  private struct State {
    /// The event of revision N is at index N - 1.
    var log: [Event] = []
    /// The keys that were ever written, in order, with their revisions.
    var names: [(key: String, revisions: [Int])] = []
    var watches: [Watch] = []
  }

  private static let watchID: Int64 = 3

  let release: Release
  private let port = FreePort.pick()
  private let state = Mutex(State())

  var url: String { "http://127.0.0.1:\(port)" }
  var revision: Int64 { state.withLock { Int64($0.log.count) } }
  var watchCount: Int { state.withLock { $0.watches.count } }

  init(_ release: Release) {
    self.release = release
    write("compact_rev_key", "")
  }

  func serving(_ body: () async throws -> Void) async throws {
    let listener = try await Listener.bind(
      .host("127.0.0.1", port: Int(port)), calls: self, http: self, group: .singletonMultiThreadedEventLoopGroup)
    defer { Task { await listener.shutDown(within: .zero) } }
    try await body()
  }

  /// Creates or updates a key, as the API server does.
  func write(_ key: String, _ value: String, lease: Int64 = 0) {
    state.withLock { state in
      var event = Event.with { ($0.kv.key, $0.kv.value, $0.kv.lease) = (key.data, value.data, lease) }
      let revision = state.log.count + 1
      let index = (state.names.lastIndex { $0.key < key } ?? -1) + 1
      if index == state.names.count || state.names[index].key != key { state.names.insert((key, []), at: index) }
      if let previous = state.names[index].revisions.last { event.prevKv = state.log[previous - 1].kv }
      state.names[index].revisions.append(revision)
      (event.kv.createRevision, event.kv.modRevision) = (Int64(state.names[index].revisions[0]), Int64(revision))
      state.log.append(event)
      for watch in state.watches where watch.matches(key) {
        watch.call.eventLoop.execute { [event] in watch.call.value.send(Self.response(with: [event])) }
      }
    }
  }

  func hasService(_ name: String) -> Bool { true }
  func open(_ call: ServerCall) -> (any CallReceiver)? { Responder(call: call, kine: self) }
  func open(_ request: HTTPRequest, _ exchange: HTTPExchange) { exchange.refuse(404, "not found") }

  fileprivate func answer(_ call: ServerCall, _ bytes: [UInt8]) throws {
    let member = Member.with { ($0.name, $0.clientUrls, $0.peerUrls) = ("kine", [url], [url]) }
    switch call.path {
    case RPCs.watch.path: return watch(try WatchRequest(serializedBytes: bytes), on: call)
    case RPCs.memberList.path: call.send(MemberListResponse.with { $0.members = [member] })
    case RPCs.status.path: call.send(StatusResponse.with { $0.version = "3.5.13" })
    case RPCs.range.path: call.send(try range(RangeRequest(serializedBytes: bytes)))
    case RPCs.put.path where release != .old: call.send(put(try PutRequest(serializedBytes: bytes)))
    case RPCs.put.path, RPCs.deleteRange.path: throw Self.unimplemented("this write")
    case RPCs.txn.path: throw GRPCStatus(.invalidArgument, "etcdserver: unsupported operations in txn request")
    default: throw GRPCStatus(.unknown, "this request is not supported")
    }
    call.finish()
  }

  private static func unimplemented(_ name: String) -> GRPCStatus {
    GRPCStatus(.unimplemented, "\(name) is not implemented by kine")
  }

  private func range(_ request: RangeRequest) throws -> RangeResponse {
    if request.serializable { throw Self.unimplemented("serializable") }
    if request.sortOrder != .none || request.sortTarget != .key { throw Self.unimplemented("sortOrder") }
    if request.minModRevision != 0 { throw Self.unimplemented("minModRevision") }
    if request.keysOnly, release == .old { throw Self.unimplemented("keysOnly") }
    let (start, end) = (request.key.text, request.rangeEnd.text)
    var found: [KeyValue]
    if end.isEmpty {
      found = pairs(at: request.revision) { $0 == start }
    } else if release == .recent {
      found = pairs(at: request.revision) { $0 >= start && $0 < end }
    } else {
      var directory = (request.rangeEnd.dropLast() + [request.rangeEnd.last! &- 1]).text
      if !directory.hasSuffix("/") { directory += "/" }
      found = pairs(at: request.revision) { $0.hasPrefix(directory) && (release == .old ? $0 > start : $0 >= start) }
      if request.countOnly, found.isEmpty {
        found = Array(pairs(at: request.revision) { $0.hasPrefix(directory) }.prefix(1000))
      }
    }
    var response = RangeResponse.with { ($0.header.revision, $0.count) = (revision, Int64(found.count)) }
    if request.countOnly, !end.isEmpty { return response }
    response.kvs = Array(found.prefix(request.limit > 0 ? Int(request.limit) : .max))
    response.more = response.kvs.count < found.count
    if request.keysOnly { for index in response.kvs.indices { response.kvs[index].value = Data() } }
    return response
  }

  private func pairs(at revision: Int64, where matches: (String) -> Bool) -> [KeyValue] {
    let (names, log) = state.withLock { ($0.names, $0.log) }
    return names.filter { matches($0.key) }.compactMap { name in
      name.revisions.last { revision == 0 || $0 <= revision }.map { log[$0 - 1].kv }
    }
  }

  /// Overwrites only the key that was written last, and reports success for any other.
  private func put(_ request: PutRequest) -> PutResponse {
    let stored = pairs(at: 0) { $0 == request.key.text }.first
    if stored == nil || stored?.modRevision == revision { write(request.key.text, request.value.text) }
    return .with { $0.header.revision = revision }
  }

  private func watch(_ message: WatchRequest, on call: ServerCall) {
    guard case .createRequest(let request) = message.requestUnion else {
      return call.send(WatchResponse.with { ($0.header.revision, $0.watchID) = (revision, -1) })
    }
    if request.watchID != 0 {
      if release == .old { return }
      return call.send(
        WatchResponse.with {
          ($0.created, $0.canceled, $0.watchID) = (true, true, -1)
          $0.cancelReason = "rpc error: code = InvalidArgument desc = etcdserver: unsupported options in watch request"
        })
    }
    call.send(WatchResponse.with { ($0.created, $0.watchID) = (true, Self.watchID) })
    let (start, end) = (request.key.text, request.rangeEnd.text)
    let watch = Watch(call: NIOLoopBound(call, eventLoop: call.eventLoop)) { [release] key in
      if key == start { return true }
      return release == .recent ? key > start && key < end : start.hasSuffix("/") && key.hasPrefix(start)
    }
    // Without a start revision, this is the whole history.
    let past = state.withLock { state in
      state.watches.append(watch)
      return state.log.filter { $0.kv.modRevision >= request.startRevision && watch.matches($0.kv.key.text) }
    }
    if !past.isEmpty { call.send(Self.response(with: past)) }
  }

  private static func response(with events: [Event]) -> WatchResponse {
    .with { ($0.header.revision, $0.watchID, $0.events) = (events[events.count - 1].kv.modRevision, watchID, events) }
  }
}

private final class Responder: CallReceiver {
  private let call: ServerCall
  private let kine: KineImitation

  init(call: ServerCall, kine: KineImitation) { (self.call, self.kine) = (call, kine) }

  func received(_ message: ByteBuffer) {
    do {
      try kine.answer(call, Array(message.readableBytesView))
    } catch {
      call.finish(error as? GRPCStatus ?? GRPCStatus(.internal, "\(error)"))
    }
  }

  func receivedEnd() {}
}

extension ServerCall {
  fileprivate func send(_ message: some SwiftProtobuf.Message) { send(keeping: try! message.serializedBytes()) }
}

extension Data {
  fileprivate var text: String { String(decoding: self, as: UTF8.self) }
}
