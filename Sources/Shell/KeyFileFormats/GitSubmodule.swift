import DiskIO
import Platform

enum GitSubmodule {
  /// True if a `.gitmodules` file in one of the directory's ancestors lists the directory.
  static func isDeclared(at directory: String) -> Bool {
    let components = PosixDisk.resolvingSymlinks(directory).split(separator: "/")
    return components.indices.contains { depth in
      let file = "/" + (components[..<depth] + [".gitmodules"]).joined(separator: "/")
      return paths(in: file).contains(components[depth...].joined(separator: "/"))
    }
  }

  private static func paths(in file: String) -> [String] {
    guard let bytes = try? PosixDisk().read(file, limit: .standard) else { return [] }
    let setting = /\s*path\s*=\s*"?(.*?)\/?"?\s*/  // `path = vendor/lib`, with optional quotes and final slash.
    return String(decoding: bytes, as: UTF8.self).split(whereSeparator: \.isNewline).compactMap { line in
      line.wholeMatch(of: setting).map { String($0.1) }
    }
  }
}
