import DiskIO
import EtcdAPI

extension PEMFile {
  /// Reads a PEM file, and extracts a part of it. Errors name the file and its flag.
  ///
  /// - Parameters:
  ///   - flag: the flag that names the file.
  ///   - bytes: the contents of the file, if it is not on this machine.
  ///   - extract: returns the part of the contents that is wanted.
  public static func read<Part>(
    _ file: String, from flag: String, containing bytes: [UInt8]? = nil, _ extract: (PEMFile) throws(Problem) -> Part
  ) throws(EtcdError) -> Part {
    let cause: String
    do throws(DiskError) {
      let contents = if let bytes { PEMFile(bytes) } else { PEMFile(try PosixDisk().read(file, limit: .standard)) }
      do throws(Problem) { return try extract(contents) } catch { cause = error.description }
    } catch {
      cause = error.systemText
    }
    throw EtcdError(
      .invalidArgument, "cannot use '\(file)'", cause: cause,
      remedy: "set \(flag) to a PEM file that the current user can read")
  }
}
