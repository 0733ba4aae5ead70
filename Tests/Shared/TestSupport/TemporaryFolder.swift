import Foundation

/// A new folder that is deleted with its contents when the last reference is released.
public final class TemporaryFolder: Sendable {
  public let path: String

  public init(_ label: String = "etch-test") {
    let base = FileManager.default.temporaryDirectory.path
    path = "\(base)/\(label)-\(UUID().uuidString.prefix(8).lowercased())"
    do {
      try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    } catch {
      fatalError("cannot make the folder \(path): \(error)")
    }
  }

  deinit { try? FileManager.default.removeItem(atPath: path) }

  public func file(_ name: String) -> String { "\(path)/\(name)" }

  @discardableResult
  public func write(_ text: String, to name: String) throws -> String {
    try text.write(toFile: file(name), atomically: false, encoding: .utf8)
    return file(name)
  }

  public func read(_ name: String) throws -> String { try String(contentsOfFile: file(name), encoding: .utf8) }
}
