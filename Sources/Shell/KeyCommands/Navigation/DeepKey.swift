import Essentials
import Keyspace
import ShellInput
import ShellLanguage

/// Throws if the full names of a key's directories don't fit in memory. Their size grows with the square of the depth.
func checkDirectoriesFit(of key: Data) throws(ShellError) {
  guard key.count > 1024 else { return }  // The directories of a shorter key take less than 1 MiB.
  var meter = InputMeter(
    "the list of a very deep key's directories", limit: .remaining(),
    remedy: "leave that key out with --exclude, or list the keys with `get --prefix --keys-only`")
  for (offset, byte) in key.enumerated() where byte == DirectoryPath.separator { try meter.add(bytes: offset) }
}
