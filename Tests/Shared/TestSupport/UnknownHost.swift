/// A name that fails to resolve without a request to a name server, which might be slow: its first label is too long.
public let unknownHost = String(repeating: "x", count: 64) + ".invalid"
