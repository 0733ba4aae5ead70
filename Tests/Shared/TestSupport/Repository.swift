import Foundation

/// The checkout from which the tests were built.
public enum Repository {
  private static let root = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..")
    .standardized

  public static func file(_ path: String) -> String { root.appending(path: path).path }
}
