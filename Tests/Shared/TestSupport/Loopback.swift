/// An address of its own for each member of a cluster, where the system has them. macOS has only 127.0.0.1, so members
/// need their own ports too.
public func loopbackAddress(ofMember number: Int) -> String {
  #if os(Linux)
    "127.0.10.\(11 + number)"
  #else
    "127.0.0.1"
  #endif
}
