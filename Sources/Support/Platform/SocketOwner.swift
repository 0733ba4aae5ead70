import CPlatform

/// Finds out which user of this machine has opened a TCP connection. Only Linux can tell.
public enum SocketOwner {
  public static var isSupported: Bool { etch_can_find_socket_owner() }

  /// Returns nil unless the client's socket is still open and connected.
  public static func user(at client: UnsafePointer<sockaddr>, connectedTo server: UnsafePointer<sockaddr>) -> uid_t? {
    var user = uid_t.max
    return etch_socket_owner(client, server, &user) ? user : nil
  }
}
