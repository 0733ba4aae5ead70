import Essentials
import EtcdAPI
import ProtobufWire

/// A write to etcd's v2 store (`etcdserverpb.Request`, server/etcdserver/apply_v2.go). Members of etcd up to 3.5
/// publish their names and the cluster version this way. etcd 3.4 reads only this form, and etcd 3.7 can't read it.
///
///     field 1: ID    2: method ("PUT")    3: path ("/0/members/8e9e05c52164694d/attributes")    4: value
public struct V2Request {
  /// The protobuf tags of fields 1 (a varint) and 2 (length-delimited).
  private static var idTag: UInt8 { 1 << 3 }
  private static var methodTag: UInt8 { 2 << 3 | 2 }

  public private(set) var id: UInt64 = 0
  private var method = ""
  private var path = ""
  private var value: [UInt8] = []

  private struct Attributes: Codable {
    var name: String?
    var clientURLs: [String]?
  }

  /// Converts a command that publishes member attributes or the cluster version; nil for any other.
  init?(_ command: LogCommand, id: UInt64) {
    self.id = id
    method = "PUT"
    switch command {
    case .memberAttributes(let request):
      let attributes = request.memberAttributes
      path = "/0/members/\(StoredMember.key(of: request.memberID))/attributes"
      // Encoding strings can't fail.
      value = Array(try! JSONEncoder().encode(Attributes(name: attributes.name, clientURLs: attributes.clientUrls)))
    case .clusterVersion(let request):
      path = "/0/version"
      value = Array(request.ver.utf8)
    default: return nil
    }
  }

  var bytes: Data {
    let values: [ProtobufFields.Value] = [
      .number(id), .bytes(ArraySlice(method.utf8)), .bytes(ArraySlice(path.utf8)), .bytes(value[...]),
    ]
    return Data(zip(1..., values).flatMap { number, value in value.field(number) })
  }

  /// Rewrites an entry that holds a v2 request as a v3 request, which etcd 3.7 can read. Returns nil if the entry
  /// should be sent unchanged.
  ///
  /// - Parameter member: the recipient's ID. Its own requests aren't converted, because it awaits them in v2 form.
  public static func convert(_ entry: RaftEntry, for member: UInt64) -> RaftEntry? {
    guard entry.type == .entryNormal, entry.data.first == idTag, let request = V2Request(entry.data) else { return nil }
    // etcd puts the low 16 bits of the proposer's ID in the high 16 bits of a request ID.
    let isRecipientsOwn = request.id >> 48 == member & 0xffff
    if isRecipientsOwn { return nil }
    var entry = entry
    do {
      // A request that changes nothing becomes an empty entry.
      entry.data = try request.command()?.request(id: request.id, by: .root).serializedBytes() ?? Data()
      return entry
    } catch {
      return nil
    }
  }

  /// Decodes a v2 request, or returns nil. A v2 request starts with the ID and the method, which no v3 request does.
  public init?(_ bytes: Data) {
    var rest = bytes[...]
    // This runs for every log entry, so check the first two tags before copying any bytes.
    guard rest.popVarint() == UInt64(Self.idTag), let id = rest.popVarint(), rest.first == Self.methodTag,
      let fields = ProtobufFields(ArraySlice(rest))
    else { return nil }
    self.id = id
    method = String(decoding: fields[2]?.bytes ?? [], as: UTF8.self)
    path = String(decoding: fields[3]?.bytes ?? [], as: UTF8.self)
    value = Array(fields[4]?.bytes ?? [])
    if method.isEmpty { return nil }
  }

  /// The command that the request stands for; nil if it changes nothing.
  public func command() throws(EtcdError) -> LogCommand? {
    let names = path.split(separator: "/")
    switch (method, names.count) {
    case ("PUT", 4) where names[0] == "0" && names[1] == "members" && names[3] == "attributes":
      guard let id = UInt64(names[2], radix: 16),
        let attributes = try? JSONDecoder().decode(Attributes.self, from: Data(value))
      else { break }
      var request = MembershipClusterMemberAttrSetRequest()
      request.memberID = id
      request.memberAttributes.name = attributes.name ?? ""
      request.memberAttributes.clientUrls = attributes.clientURLs ?? []
      return .memberAttributes(request)
    case ("PUT", 2) where names[0] == "0" && names[1] == "version":
      var request = MembershipClusterVersionSetRequest()
      request.ver = String(decoding: value, as: UTF8.self)
      return .clusterVersion(request)
    case ("SYNC", _), ("QGET", _): return nil
    default: break
    }
    throw .v2Keys(in: "the cluster").explained(cause: "the Raft log contains the v2 request \(method) \(path)")
  }

  /// Whether this is a client's write to v2 keys, which is any request that ``command()`` rejects.
  public var isClientWrite: Bool {
    do { _ = try command() } catch { return true }
    return false
  }
}

extension EtcdError {
  /// The error for v2 keys, which etch doesn't store. A snapshot sent by etch would also delete them on etcd members.
  public static func v2Keys(in place: String) -> EtcdError {
    EtcdError(
      .unimplemented, "\(place) has keys in etcd's v2 store, which etch would lose",
      remedy: """
        run this member with etcd 3.5 or older. If no client needs the v2 keys, you can delete them permanently \
        with `etch serve --v2-deprecation write-only-drop-data`
        """
    )
  }
}
