import Essentials
import EtcdAPI
import Keyspace
import ShellFlags
import ShellLanguage
import ShellOutput

// At the prompt, an unquoted name that doesn't exist may be corrected. The user is told about the correction.
//
//     typed                        a read         a write
//     app/x, if only /app/ exists  reads /app/x   fails, and suggests /app/x
//     /app, which is a directory   reads /app/    asks before it creates that key
//
// A read whose keys go to a loop, a file or an export fails like a write.
//
// Most commands check the name before they run. `get`, `log` and `put` first try it as typed, which saves a round trip.
// After a miss, a read calls `retryAfterMiss`, and `resolveAndRun` catches its `Retry` and runs the command again.
extension Invocation {
  /// Thrown to run the command again with another name.
  struct Retry: Error { let invocation: Invocation }

  /// Call this after a read has found nothing. Throws ``Retry`` if the user probably meant a similar name.
  package func retryAfterMiss() async throws {
    guard isFirstNameUnchecked, let corrected = try await correctingNameForRead(at: 0) else { return }
    throw Retry(invocation: corrected)
  }

  /// Makes the postponed check of a `put`'s key name, if there is one. A single transaction overwrites the key if it
  /// exists, and otherwise counts the keys with similar names, which the check needs.
  ///
  /// - Parameter request: the put; nil to check the name without writing.
  /// - Returns: nil if the key has yet to be written.
  package func overwriteOrCheckName(with request: PutRequest?) async throws -> PutResponse? {
    guard isFirstNameUnchecked else { return nil }
    var evidence = evidence(at: 0)
    if let request, !etcd.isKine {
      let transaction = TxnRequest.with {
        $0.compare = [WriteCondition.exists.compare(request.key)]
        $0.success = [.with { $0.requestPut = request }]
        $0.failure = evidence.ranges.map { range in
          .with { $0.requestRange = RangeRequest(range) { $0.countOnly = true } }
        }
      }
      do throws(EtcdError) {
        let response = try await etcd.txn(transaction)
        if response.succeeded {
          var put = response.responses[0].responsePut
          put.header = response.header
          return put
        }
        evidence.counts = response.responses.map(\.responseRange.count)
      } catch {
        // Fall back to a plain put after a refusal, because the user may be allowed to write but not to count keys.
        guard error.isRefusal else { throw error }
      }
    }
    try await checkWrittenName(at: 0, for: .creates, evidence)
    return nil
  }

  /// Throws if the key in `mod(app/x) = 3` lacks its leading slash, to avoid comparing one key and writing another.
  package func checkSlash(of key: Data, inComparison word: Word) async throws {
    let evidence = NameEvidence(name: key, isPrefix: false, mayLackSlash: mayLackSlash(key))
    guard session.isTypedAtPrompt, word.isBare, evidence.mayLackSlash else { return }
    guard try await countKeys(evidence).lacksLeadingSlash else { return }
    let keyOffset = word.bytes.prefix { $0 != UInt8(ascii: "(") }.count + 1
    throw missingSlash(before: key, in: word, at: keyOffset)
  }

  /// Returns the same read with the name that the user must have meant; nil to read the name as it was typed.
  func correctingNameForRead(at index: Int) async throws -> Invocation? {
    let parameter = command.parameter(at: index)
    let word = words[index]
    let selectsSeveral = isPattern(at: index) || flags[Scope.prefix] || flags[Scope.directory]
    let mayBeWidened = parameter.use != .readsOne && !selectsSeveral  // From one key to a directory or prefix.
    let mayBeDirectory = mayBeWidened && parameter.isKey
    // A last argument that ends in a separator, as in `ls user:`, may stand for the keys that begin with it.
    let endsInSeparator = ":.-_".utf8.contains(word.bytes.last ?? 0)
    let mayBePrefix =
      mayBeWidened && parameter.kind == .directory && index == words.count - 1 && endsInSeparator && !selectsForWrite
    let uncounted = evidence(at: index, asPrefix: mayBePrefix)
    guard uncounted.mayLackSlash || mayBePrefix || mayBeDirectory else { return nil }
    let evidence = try await countKeys(uncounted)
    if evidence.lacksLeadingSlash, selectsForWrite { throw missingSlash(before: word.data, in: word) }
    if evidence.lacksLeadingSlash { return try await readingWithLeadingSlash(at: index) }
    if mayBePrefix, evidence.isOnlyPrefix { return reading(word, with: Scope.prefix) }
    guard mayBeDirectory else { return nil }
    if parameter.isPrefix {
      informOfKeysBesideDirectory(evidence)
      return nil
    }
    return evidence.isOnlyDirectory ? readingDirectory(word) : nil
  }

  private func readingWithLeadingSlash(at index: Int) async throws -> Invocation {
    var corrected = self
    corrected.isFirstNameUnchecked = false
    corrected.words[index].rewrite(to: [DirectoryPath.separator] + words[index].bytes)
    inform("\(Quoting.name(words[index].bytes)) not found; using \(Quoting.name(corrected.words[index].bytes))")
    if isPattern(at: index) { corrected.usePattern(at: index) }
    // Check again, because the corrected name may be a directory.
    return try await corrected.correctingNameForRead(at: index) ?? corrected
  }

  private func readingDirectory(_ word: Word) -> Invocation? {
    let name = Quoting.name(word.bytes)
    // Don't read the whole directory for a pipe or a file, which expects one value from `get`.
    if console.isRedirected, command.effects.contains(.readsKeys) {
      inform("\(name) is a directory; to pass on its values, add -r --print-value-only")
      return nil
    }
    if session.recordLesson(about: "a directory without its slash") {
      inform("\(name) is not a key; using the directory \(Quoting.name(DirectoryPath.prefix(of: word.data)))")
    }
    return reading(word, with: Scope.directory)
  }

  private func reading(_ word: Word, with scope: TypedFlag<Bool>) -> Invocation {
    var corrected = self
    corrected.isFirstNameUnchecked = false
    corrected.flags.switchOn(scope.flag, word: word)
    return corrected
  }

  /// Tells the user if a prefix also selects keys outside the directory, as `export /app` selects `/apple`.
  private func informOfKeysBesideDirectory(_ evidence: NameEvidence) {
    let directory = DirectoryPath.prefix(of: evidence.name)
    let inside = evidence.count(in: KeyRange(prefix: directory)) ?? 0
    guard inside > 0, let all = evidence.count(in: KeyRange(prefix: evidence.name)), all > inside else { return }
    let outside = keyCount(Int(all - inside))
    inform("this prefix includes \(outside) outside \(Quoting.name(directory)); add the slash for only that directory")
  }

  /// Throws if the name to write lacks its leading slash. Asks before creating a key that is named like a directory.
  func checkWrittenName(at index: Int, for use: Parameter.KeyUse, _ known: NameEvidence? = nil) async throws {
    var evidence = known ?? evidence(at: index)
    let mayAsk = use == .creates && asksForConfirmation && !flags[DryRun.flag]
    guard evidence.mayLackSlash || mayAsk else { return }
    if evidence.counts.isEmpty { evidence = try await countKeys(evidence) }
    if evidence.lacksLeadingSlash { throw missingSlash(before: words[index].data, in: words[index]) }
    if mayAsk, evidence.isOnlyDirectory {
      try await confirm("\(Quoting.name(evidence.name)) is a directory; create a key with the same name?")
    }
  }

  private func mayLackSlash(_ name: Data) -> Bool {
    viewpoint.directory.isEmpty && !name.isEmpty && name.first != DirectoryPath.separator
  }

  private func evidence(at index: Int, asPrefix: Bool = false) -> NameEvidence {
    let name = isPattern(at: index) ? prefix(at: index) : words[index].data
    let isPrefix = asPrefix || isPattern(at: index) || flags[Scope.prefix] || command.parameter(at: index).isPrefix
    return NameEvidence(name: name, isPrefix: isPrefix, mayLackSlash: mayLackSlash(name))
  }

  /// Counts the keys in each of the evidence's ranges. A count is nil if the user may not read that range.
  private func countKeys(_ uncounted: NameEvidence) async throws(EtcdError) -> NameEvidence {
    var evidence = uncounted
    evidence.counts = try await askAll(orFail: uncounted.ranges) { range async throws(EtcdError) -> Int64? in
      // Before a write, use a serializable read, so that a lost quorum is reported by the write and not by this check.
      let request = RangeRequest(range, at: viewpoint.revision) {
        $0.countOnly = true
        $0.serializable = command.effects.writes || flags[Consistency.flag] == .serializable
      }
      do throws(EtcdError) {
        return try await etcd.range(request).count
      } catch {
        guard error.code == .permissionDenied else { throw error }
        return nil
      }
    }
    return evidence
  }

  private func missingSlash(before name: Data, in word: Word, at offset: Int = 0) -> ShellError {
    let top = DirectoryPath.entry(of: name, below: Data()).name
    var error = ShellError(
      "\(Quoting.shown(Array(name))) has no leading slash, unlike \(Quoting.quoted([DirectoryPath.separator] + top)) in the cluster",
      remedy: "add the slash, or quote the name to use it as typed", at: word)
    error.missingSlashOffset = offset
    return error
  }
}
