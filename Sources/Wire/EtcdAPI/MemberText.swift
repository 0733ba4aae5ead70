/// Formats a member ID in hexadecimal, as etcdctl prints it in lists.
public func memberText(_ id: UInt64) -> String { String(id, radix: 16) }
