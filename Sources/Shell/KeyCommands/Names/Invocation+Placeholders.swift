import Essentials
import EtcdAPI
import Keyspace
import ShellCore
import ShellLanguage

extension Invocation {
  /// Throws if an unquoted argument typed at the prompt names both a key and a non-empty directory. Some programs store
  /// a placeholder key `/routes/` beside `/routes/1`, and a write must not silently apply to that key alone.
  ///
  /// - Parameter revisions: the revisions that the command reads; 0 is the newest.
  func refuseIfBothKeyAndDirectory(inArgument index: Int = 0, at revisions: [Int64] = [0]) async throws {
    let word = words[index]
    // Check only a name typed with an unquoted final slash, and not if a pattern, -r or --prefix selects many keys.
    guard word.endsBare, word.bytes.last == DirectoryPath.separator, session.isTypedAtPrompt, expandsPatterns,
      !isPattern(at: index), !command.flags.contains(where: { $0.role == .scope && isGiven($0) })
    else { return }
    let requests = revisions.map { revision in
      RangeRequest(KeyRange(prefix: word.data), at: revision) {
        $0.keysOnly = true
        $0.limit = 2  // Enough to find the key itself and one key below it.
      }
    }
    let keys: [Data]
    do throws(EtcdError) {
      keys = try await etcd.ranges(requests).flatMap(\.kvs).map(\.key)
    } catch {
      // Skip the check if the read is refused, because the user may have access to the key but not to the directory.
      guard error.isRefusal else { throw error }
      return
    }
    guard keys.contains(word.data), keys.contains(where: { $0 != word.data }) else { return }
    let advice = await adviceToSelect(directory: word.data)
    // No corrected command is suggested for several names, because -r would apply to all of them.
    let hasOtherNames = command.takesSeveralNames && words.count > 1
    let flags = lacksRevision ? "-r and --rev" : "-r"
    let key = Quoting.name(word.bytes, isKey: true)
    throw ShellError(
      "\(quoted(word.bytes)) is a directory",
      remedy: "add \(flags) for all keys in the directory, or quote the name for only the key \(key)",
      run: hasOtherNames ? [] : advice.commands, status: ExitStatus.conditionFailed, at: word)
  }
}
