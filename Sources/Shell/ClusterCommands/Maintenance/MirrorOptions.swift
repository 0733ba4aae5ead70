import Connections
import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellFlags
import ShellLanguage

/// The arguments of `make-mirror`, apart from the destination's credentials.
struct MirrorOptions: CommandOptions {
  let prefix: Data
  /// Replaces `prefix` in the copied keys.
  let destinationPrefix: Data
  /// The first revision to mirror, or 0 to begin with a copy of all keys.
  let startRevision: Int64
  let operationsMax: Int
  let endpoints: [String]

  init(_ arguments: some Arguments) throws {
    prefix = arguments[MirrorFlags.prefix]
    let replacement = arguments[MirrorFlags.destinationPrefix]
    let removesPrefix = arguments[MirrorFlags.noDestinationPrefix]
    if removesPrefix, !replacement.isEmpty {
      throw ShellError.badArguments(
        "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one",
        at: arguments.word(of: MirrorFlags.noDestinationPrefix))
    }
    let keepsPrefix = replacement.isEmpty && !removesPrefix
    destinationPrefix = keepsPrefix ? prefix : replacement
    startRevision = try arguments.count(MirrorFlags.revision)
    operationsMax = Int(clamping: arguments[MirrorFlags.operationsMax])
    guard operationsMax > 0 else {
      throw ShellError.badArguments(
        "--max-txn-ops must be 1 or more", at: arguments.word(of: MirrorFlags.operationsMax))
    }
    let word = arguments.words[0]
    endpoints = Connection.endpoints(in: word.text)
    if endpoints.isEmpty {
      throw ShellError.badArguments("the destination \"\(word.shown)\" does not contain an endpoint", at: word)
    }
  }
}

enum MirrorFlags {
  static let prefix = Flag.key("prefix", "copy only the keys with this prefix")
  static let revision = Flag.integer("rev", "skip the initial copy, and mirror the changes starting at this revision")
  static let operationsMax = Flag.integer(
    "max-txn-ops", default: Int64(ChangeWriter.defaultOperationsMax),
    "maximum number of operations per transaction in the destination cluster")
  static let destinationPrefix = Flag.key(
    "dest-prefix", "replace the source prefix with this prefix in the destination cluster")
  static let noDestinationPrefix = Flag.bool(
    "no-dest-prefix", "remove the source prefix from the keys in the destination cluster")
  static let certificateFile = Flag.file(
    "dest-cert", "TLS client certificate for the destination cluster")
  static let keyFile = Flag.file("dest-key", "private key of the client certificate for the destination cluster")
  static let caFile = Flag.file(
    "dest-cacert", "CA bundle for verifying the destination cluster's certificates")
  static let allowsPlaintext = Flag.bool(
    "dest-insecure-transport", default: true, "allow connecting to the destination cluster without TLS")
  static let user = Flag.secret(
    .account, "dest-user", "user for the destination cluster, as NAME or NAME:PASSWORD")
  static let password = Flag.secret(.password, "dest-password", "password for the destination cluster")

  static let all = Flag.list(
    prefix, revision, operationsMax, destinationPrefix, noDestinationPrefix, certificateFile, keyFile, caFile,
    allowsPlaintext, user, password)
}
