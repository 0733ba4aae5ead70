import Essentials

/// A warning or an error in an etcd member's log. Other details are left out, because they can contain keys and tokens.
struct LoggedWarning: Sendable, Equatable {
  var time: Date
  var message: String
  var error: String?
  /// The address of the other end of a connection, as `HOST:PORT`.
  var remoteAddress: String?

  var isRejectedConnection: Bool { message.hasPrefix("rejected connection") }

  /// True if a port check by etch or a load balancer caused the warning by disconnecting without a certificate.
  var isFromPortCheck: Bool {
    guard isRejectedConnection else { return false }
    guard let error else { return true }
    if error.contains("tls:") || error.contains("x509:") { return error.contains("didn't provide a certificate") }
    // Match any network error. Go's network errors name the protocol, as in `read tcp A->B: i/o timeout`.
    return ["EOF", "connection reset", " tcp ", " unix "].contains { error.contains($0) }
  }
}

extension LoggedWarning {
  /// Returns nil unless the entry has a time, and is a warning or a rejected connection.
  init?(_ entry: LogEntry) {
    guard let time = entry.time else { return nil }
    if entry.isStructured {
      guard entry.level == .warning else { return nil }
      self.init(time: time, message: entry.message, error: entry.error, remoteAddress: entry.remoteAddress)
    } else {
      self.init(text: entry.message, time: time, isWarning: entry.level == .warning)
    }
  }

  /// etcd 3.4 mixes the details into the text, so the message is the words before the first detail.
  private init?(text: String, time: Date, isWarning: Bool) {
    var words: [Substring] = []
    for word in text.split(separator: " ") {
      let endsMessage = word.last == ":"
      let letters = word.dropLast(endsMessage ? 1 : 0)
      guard letters.allSatisfy({ $0.isLetter || $0 == "-" }) else { break }
      words.append(letters)
      if endsMessage { break }
    }
    self.init(time: time, message: words.joined(separator: " "))
    if isRejectedConnection {
      // `rejected connection from "ADDRESS" (error "ERROR", …`, which etcd 3.4 doesn't count as a warning.
      let parts = text.replacing("\\\"", with: "'").split(separator: "\"")
      guard parts.count > 3 else { return nil }
      remoteAddress = String(parts[1])
      error = String(parts[3])
    } else if !isWarning || words.isEmpty {
      return nil
    }
  }
}
