import Essentials
import EtcdAPI
import GoText

/// A member in etcd's JSON form, as in the log entry that adds it (server/etcdserver/api/membership/member.go) and in
/// the backend file's `members` bucket.
public struct StoredMember: Codable {
  private var id: UInt64
  private var peerURLs: [String]?
  private var isLearner: Bool?
  private var name: String?
  private var clientURLs: [String]?

  public init(_ member: Member) {
    id = member.id
    peerURLs = member.peerUrls
    isLearner = member.isLearner ? true : nil
    name = member.name.isEmpty ? nil : member.name
    clientURLs = member.clientUrls.isEmpty ? nil : member.clientUrls
  }

  public init(json: Data) throws { self = try JSONDecoder().decode(Self.self, from: json) }

  public var member: Member {
    var member = Member()
    member.id = id
    member.peerUrls = peerURLs ?? []
    member.isLearner = isLearner ?? false
    member.name = name ?? ""
    member.clientUrls = clientURLs ?? []
    return member
  }

  /// The JSON for the backend file. Keys are sorted so that equal members have equal bytes, and so equal file hashes.
  public var json: Data {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    // Encoding strings and numbers can't fail.
    return try! encoder.encode(self)
  }

  /// The JSON for a log entry, with fields in etcd's order. Each member of a new cluster writes the first entries
  /// independently, so etch and etcd must produce the same bytes.
  var logEntryJSON: Data {
    func list(_ texts: [String]) -> String { "[\(texts.map(GoValue.json).joined(separator: ","))]" }
    var text = #"{"id":\#(id),"peerURLs":\#(list(peerURLs ?? []))"#
    if isLearner == true { text += #","isLearner":true"# }
    if let name { text += #","name":\#(GoValue.json(name))"# }
    if let clientURLs { text += #","clientURLs":\#(list(clientURLs))"# }
    return Data((text + "}").utf8)
  }

  /// The JSON context of the membership change that promotes a learner.
  private struct Promotion: Codable {
    var id: UInt64?
    var isPromote: Bool?
  }

  static func isPromotion(_ json: Data) -> Bool {
    (try? JSONDecoder().decode(Promotion.self, from: json))?.isPromote ?? false
  }

  static func promotion(of id: UInt64) -> Data { try! JSONEncoder().encode(Promotion(id: id, isPromote: true)) }

  /// The member's key in the backend's bucket and in etcd's v2 store.
  public static func key(of id: UInt64) -> String { String(id, radix: 16) }
}
