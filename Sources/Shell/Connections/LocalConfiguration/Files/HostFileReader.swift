import ShellLanguage

/// Reads files on the machine whose configuration `--local` uses.
protocol HostFileReader {
  /// The SSH host that has the files, or nil for this machine.
  var sshDestination: String? { get }
  var usesSudo: Bool { get }

  /// Returns one result for each path. Throws an error if permission is denied for any of them.
  mutating func read(_ paths: [String]) async throws -> [HostFile]

  /// The paths that match each of these wildcard patterns in turn, sorted by name.
  func paths(matching patterns: [String]) async throws -> [String]
}

extension HostFileReader {
  var usesSudo: Bool { false }
  var hostName: String { sshDestination ?? "this machine" }

  /// The path for messages, in scp's notation if the file is on another machine.
  func name(of path: String) -> String { sshDestination.map { "\($0):\(path)" } ?? path }

  /// Returns a file's contents. Throws if the file is unreadable, or if an untrusted user could have modified it.
  ///
  /// - Parameter remedy: what to do if the path doesn't lead to a usable file.
  func trustedContents(of file: HostFile, at path: String, remedy: String) throws(ShellError) -> [UInt8] {
    func unreadable(_ cause: String) -> ShellError {
      .badArguments("cannot read \(name(of: path))", cause: cause, remedy: remedy)
    }
    switch file {
    case .missing: throw unreadable("the file does not exist")
    case .denied: throw unreadable("permission denied")
    case .special: throw unreadable("it is not a regular file")
    case .failed(let reason): throw unreadable(reason)
    case .regular(let bytes, let permissions):
      if bytes.count > HostFile.sizeLimit.bytes { throw unreadable("the file is larger than \(HostFile.sizeLimit)") }
      let message = "refusing to use \(name(of: path))"
      guard permissions.hasTrustedOwner else {
        throw .badArguments(
          message, cause: "the file belongs to another user (\(permissions.owner)), who can change it",
          remedy: "check the file's contents, and make root its owner with `chown`")
      }
      if permissions.isWritableByOthers {
        throw .badArguments(
          message, cause: "other users can write to the file (mode \(String(permissions.mode, radix: 8)))",
          remedy: "check the file's contents, and protect it with `chmod go-w`")
      }
      return bytes
    }
  }
}
