import DiskIO
import Essentials
import Keyspace
import ShellLanguage

/// A value in a temporary file for an editor.
///
/// Editors end a text with a newline. If the value has none, one is added for the editor and removed afterwards.
package struct EditedFile {
  package let path: String
  private let originalEndsInNewline: Bool
  private let disk = PosixDisk()
  private static let newline = UInt8(ascii: "\n")

  package init(_ value: Data, of key: Data) throws(ShellError) {
    // Name the file after the key's last segment, so that the editor recognizes the type of text.
    let name = String(decoding: key.split(separator: DirectoryPath.separator).last ?? Data(), as: UTF8.self)
      .filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "." || $0 == "-") }
    let directory = environmentVariable("TMPDIR").flatMap { PeekedFile.isDirectory($0) ? $0 : nil } ?? "/tmp"
    path = "\(directory)/etch-\(String(UInt64.random(in: 0...UInt64.max), radix: 36))-\(name.suffix(64))"
    originalEndsInNewline = value.last == Self.newline
    do throws(DiskError) {
      let file = try disk.open(path, .create)
      defer { file.close() }
      let needsNewline = !value.isEmpty && !originalEndsInNewline
      try file.write(Array(value) + (needsNewline ? [Self.newline] : []), at: 0)
    } catch {
      throw ShellError(error)
    }
  }

  package func read() throws(ShellError) -> Data {
    do throws(DiskError) {
      let bytes = try disk.read(path, limit: .standard)
      let hasAddedNewline = !originalEndsInNewline && bytes.last == Self.newline
      return Data(hasAddedNewline ? bytes.dropLast() : bytes[...])
    } catch {
      throw ShellError(error)
    }
  }

  /// Deletes the file. Errors are ignored, because a leftover file does no harm.
  package func remove() { try? disk.remove(path) }
}
