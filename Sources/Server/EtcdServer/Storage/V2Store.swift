import Essentials
import EtcdAPI

/// etcd's v2 store as JSON (server/etcdserver/api/v2store).
///
///     /0        members and the cluster version
///     /1        keys of clients
///     /2        users and roles
struct V2Store: Codable {
  var root: Node
  var currentVersion = 2

  enum CodingKeys: String, CodingKey {
    case root = "Root"
    case currentVersion = "CurrentVersion"
  }

  /// A directory if it has children, otherwise a file.
  struct Node: Codable {
    var path: String
    var value = ""
    var children: [String: Node]?

    enum CodingKeys: String, CodingKey {
      case path = "Path"
      case value = "Value"
      case children = "Children"
    }

    static func folder(_ path: String, _ children: [Node]) -> Node {
      let named = children.map { child in
        let lastSlash = child.path.lastIndex(of: "/")!
        return (String(child.path[lastSlash...].dropFirst()), child)
      }
      return Node(path: path, children: Dictionary(uniqueKeysWithValues: named))
    }

    static func file(_ path: String, _ value: [UInt8]) -> Node {
      Node(path: path, value: String(decoding: value, as: UTF8.self))
    }

    fileprivate var hasChildren: Bool { children?.isEmpty == false }
  }

  /// Whether the store has keys, users or roles. The empty directories that deleted users and roles leave don't count.
  var hasClientContent: Bool {
    (root.children ?? [:]).contains { name, node in
      switch name {
      case "0": false  // The members.
      case "2": node.children?.values.contains { $0.hasChildren } ?? false  // The directories of users and roles.
      default: node.hasChildren
      }
    }
  }
}

extension V2Store {
  /// Nil if the snapshot has no store.
  init?(of snapshot: RaftSnapshot) {
    guard let store = try? JSONDecoder().decode(Self.self, from: snapshot.data) else { return nil }
    self = store
  }
}
