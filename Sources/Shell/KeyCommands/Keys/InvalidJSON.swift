import Essentials
import EtcdAPI
import JSONSyntax
import ShellCore
import ShellLanguage

extension Invocation {
  /// Reads a key with a quick serializable read, which is accurate enough for a warning and works without a quorum.
  private func localCopy(of key: Data) async -> KeyValue? {
    let read = RangeRequest.with {
      $0.key = key
      $0.serializable = true
    }
    let found = await CommandTimeout.$current.withValue(.milliseconds(500)) { try? await etcd.range(read) }
    return found?.kvs.first
  }

  /// Asks for confirmation before a put of a value that is probably a mistake.
  func confirmValue(of put: PutRequest) async throws {
    guard asksForConfirmation, let problem = await problem(withValueOf: put) else { return }
    try await confirm("\(problem); write it anyway?")
  }

  /// Says why the value is probably a mistake; nil if it isn't.
  func problem(withValueOf put: PutRequest) async -> String? {
    if put.ignoreValue { return nil }
    if Registry.contains(put.key), let harm = await harm(of: put.value, at: put.key) { return harm }
    return await jsonProblem(of: put)
  }

  /// Describes the syntax error in a value that seems to be meant as JSON. A value that merely has brackets or an
  /// equals sign, such as `[::1]:80` or `port=9090`, is reported only if the key's current value is JSON. So are several
  /// typed words, such as `.port 9090`, which may be meant to change one field.
  private func jsonProblem(of put: PutRequest) async -> String? {
    let value = put.value
    let mayMeanField = value.contains(UInt8(ascii: "=")) || (isTypedAtPrompt && value.contains(UInt8(ascii: " ")))
    let mayMeanJSON = mayMeanField || value.hasOuterBracket
    guard mayMeanJSON, let error = value.jsonError, !value.isJSONLines else { return nil }
    if !value.beginsLikeJSON {
      guard let old = await localCopy(of: put.key)?.value, old.hasOuterBracket, old.jsonError == nil else { return nil }
    }
    return "the new value of \(Quoting.name(put.key)) is not valid JSON (\(error.message))"
  }
}

extension Data {
  private var withoutWhitespace: some BidirectionalCollection<UInt8> { lazy.filter { !" \t\r\n".utf8.contains($0) } }

  fileprivate var hasOuterBracket: Bool {
    guard let first = withoutWhitespace.first, let last = withoutWhitespace.last else { return false }
    return "{[".utf8.contains(first) || "}]".utf8.contains(last)
  }

  fileprivate var beginsLikeJSON: Bool {
    ["{\"", "{'", "{“", "[\"", "[{\""].contains { withoutWhitespace.starts(with: $0.utf8) }
  }

  fileprivate var isJSONLines: Bool { split(separator: UInt8(ascii: "\n")).allSatisfy { $0.jsonError == nil } }

  var jsonError: JSONError? {
    do {
      _ = try JSONScanner.singleValue(Array(self)[...])
      return nil
    } catch {
      return error
    }
  }
}
