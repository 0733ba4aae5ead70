import CPlatform

/// Finds out which user of this machine has opened a TCP connection. Only Linux can tell.
public enum SocketOwner {
  public static var isSupported: Bool { etch_can_find_socket_owner() && !isOwnIDShared }

  /// In a user namespace, Linux reports the same "overflow" ID for all users that are not mapped into it.
  private static var isOwnIDShared: Bool {
    func numbers(in path: String) -> [uid_t]? {
      SystemCalls.contents(of: path, limit: .small)?.split { $0 <= UInt8(ascii: " ") }
        .compactMap { uid_t(String(decoding: $0, as: UTF8.self)) }
    }
    guard geteuid() == numbers(in: "/proc/sys/kernel/overflowuid")?.first ?? 65534 else { return false }
    // A kernel without user namespaces has no map.
    return numbers(in: "/proc/self/uid_map").map { $0 != [0, 0, .max] } ?? false
  }

  /// Returns nil unless the client's socket is still open and connected.
  public static func user(at client: UnsafePointer<sockaddr>, connectedTo server: UnsafePointer<sockaddr>) -> uid_t? {
    var user = uid_t.max
    return etch_socket_owner(client, server, &user) ? user : nil
  }
}
