import DiskIO
import Essentials
import EtcdAPI
import KeyFileFormats
import Keyspace
import ShellCore
import ShellFlags
import ShellInput
import ShellLanguage

/// Keeps an export that found no keys from destroying the contents of a file.
struct EmptyExport {
  let invocation: Invocation
  let path: String

  /// Throws instead of letting an empty export overwrite a file. As an exception, a script may replace its own earlier
  /// export, since a prefix can legitimately become empty. That file is backed up first, in case the keys were lost.
  func protectFile() async throws {
    guard !invocation[KeyFileFlags.allowsEmpty], hasContent(path) else { return }
    let shown = Quoting.shown(Array(path.utf8))
    guard !invocation.isTypedAtPrompt, try await isEarlierExport() else {
      throw ShellError(
        "\(shown) has content, and this export has no keys",
        plainly: "no keys were found, so \(shown) was not overwritten",
        remedy: "check the prefix, or add --allow-empty to overwrite the file with an empty export",
        at: invocation.words[0])
    }
    let suffix = ".before-empty"
    if invocation[DryRun.flag] { return invocation.previewWrite(ofFile: path + suffix) }
    try invocation.warn("the export is empty, so the previous export is kept as \(shown)\(suffix)")
    try copyFile(to: path + suffix)
  }

  /// True if the file's first keys have the exported prefix. Always false if the cluster is at revision 1, because it
  /// has then never had any keys to export.
  private func isEarlierExport() async throws -> Bool {
    guard try await invocation.etcd.currentRevision() > 1, let input = try? ScriptReader.file(path) else {
      return false
    }
    let text = KeyFileText(input, named: path, remedyForGaps: nil) { _ in }
    var file = KeyFile(text, as: nil, layout: MapLayout(), in: Data())
    guard let page = try? await file.next() else { return false }
    return page.allSatisfy { $0.key.starts(with: invocation.words[0].bytes) }
  }

  private func copyFile(to newPath: String) throws {
    let original = try PosixDisk().open(path, .read)
    let copy = try AtomicFile(newPath, rightsIfNew: AccessRights(of: path))
    let chunkSize = 1 << 20
    for offset in stride(from: 0, to: try original.size(), by: chunkSize) {
      try Task.checkCancellation()
      try copy.append(original.read(chunkSize, at: offset))
    }
    try copy.commit()
  }
}
