import EtcdAPI

/// Why ssh can't carry a connection or run a command.
enum SSHFailure: Error, Equatable {
  case notInstalled
  case notStarted(reason: String)
  /// ssh ended before it had logged in.
  case loginFailed(message: String)
  /// ssh asked a question while there was nobody to answer it.
  case needsAnswer(question: String)
  case loginTimedOut
  case cancelled
  case lost
  /// The control socket doesn't follow OpenSSH's protocol.
  case unsupported
  case forwardingProhibited
  /// The SSH host can't connect to the address.
  case unreachable(String)
  /// The SSH user can't connect to a Unix socket.
  case socketUnavailable
  case commandFailed(String)

  /// Converts a message of ssh or of the server to one line without control characters.
  static func text(_ bytes: some Collection<UInt8>) -> String {
    let words = bytes.split { $0 <= UInt8(ascii: " ") }
    // ssh draws a frame of @ signs around its warnings.
    let unframed = words.filter { word in word.contains { $0 != UInt8(ascii: "@") } }
    return unframed.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
  }
}

extension ConnectionFailure {
  init(_ failure: SSHFailure, through host: String) {
    let trySSH = "check that `ssh \(host)` works; set the port, key and jump host in ~/.ssh/config"
    let install = "install the OpenSSH client, version 7.6 or later"
    switch failure {
    case .notInstalled:
      self.init(cause: "ssh was not found in PATH", remedy: install, kind: .tunnel)
    case .unsupported:
      self.init(
        cause: "this version of ssh doesn't support the connection sharing that etch needs", remedy: install,
        kind: .tunnel)
    case .notStarted(let reason):
      self.init(
        cause: "ssh could not be started: \(reason)",
        remedy: "check that TMPDIR is writable, and that /bin/sh and /dev/ptmx exist", kind: .tunnel)
    case .loginFailed(let message):
      self.init(cause: message.hasPrefix("ssh: ") ? message : "ssh: \(message)", remedy: trySSH, kind: .tunnel)
    case .needsAnswer(let question):
      self.init(
        cause: "ssh needs an answer to this prompt before it can log in: \(question)",
        remedy: "connect from a terminal, or set up SSH keys so that `ssh \(host)` logs in without a prompt",
        kind: .tunnel)
    case .loginTimedOut, .cancelled:
      self.init(cause: "ssh did not log in to \(host) in time", remedy: trySSH, kind: .tunnel)
    case .lost:
      self.init(cause: "the SSH connection to \(host) was lost", remedy: "try again", kind: .tunnel)
    case .forwardingProhibited:
      self.init(
        cause: "the SSH server on \(host) does not allow forwarding to this address",
        remedy: "check AllowTcpForwarding and PermitOpen in its sshd_config, or run etch on \(host)", kind: .tunnel)
    case .unreachable(let reason):
      self.init(
        cause: "the SSH host \(host) can't connect to this address: \(reason)",
        remedy: "check that the server is up, and that its address is valid on \(host)")
    case .socketUnavailable:
      self.init(
        cause: "the SSH user can't open this socket on \(host): it needs root, or no server is listening on it",
        remedy: "if the server is up, use --ssh root@HOST, or run etch with sudo on that host")
    case .commandFailed(let reason):
      self.init(cause: reason, remedy: "check that `ssh \(host) true` works", kind: .tunnel)
    }
  }
}
