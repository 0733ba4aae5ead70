import Foundation
import TestSupport
import Testing

/// A procedure from etcd's guides, as a script that `tell` runs.
struct GuideStory: Sendable, CustomTestStringConvertible {
  private static let folder = URL(filePath: #filePath).deletingLastPathComponent()

  static let all = stories(in: "stories")
  static let hazards = stories(in: "hazards")

  let name: String
  private let path: String
  private let needs: [String]
  /// The value of `$RELEASE`, for a story that runs once for each of several.
  private let pastRelease: String?

  private static func stories(in subfolder: String) -> [GuideStory] {
    let folder = folder.appending(path: subfolder).path
    do {
      return try FileManager.default.contentsOfDirectory(atPath: folder).sorted().flatMap { name -> [GuideStory] in
        let path = "\(folder)/\(name)"
        let text = try String(contentsOfFile: path, encoding: .utf8)
        let needs = text.matches(of: /\n# Needs: (.*)/).map { String($0.1) }
        let releases: [String?]? = text.firstMatch(of: /\n# Releases: (.*)/)?.1.split(separator: " ").map { String($0) }
        return (releases ?? [nil]).map { release in
          GuideStory(
            name: name, path: path, needs: needs + [release].compactMap(\.self),
            pastRelease: release)
        }
      }
    } catch {
      fatalError("cannot read the stories: \(error)")
    }
  }

  /// Runs the story with the programs of a release, or skips it if it needs something that is missing.
  func tell(with release: RealEtcd.Release) async throws {
    for need in needs { try Peers.need(Self.isThere(need), orElse: "the story needs \(need)") }
    let folders = RealEtcd.releases.map { ($0.folderVariable, RealEtcd.folder(of: $0) ?? "") }
    let settings = [("RELEASE", pastRelease ?? ""), ("ETCH_TEST_FIRST_PORT", "\(FreePort.pick(count: 21))")]
    // The stories repeat commands that fail while members are down.
    let environment = TestEnvironment.Changes.defaultTimeouts.merging((folders + settings).map { ($0, $1) }) { $1 }
    let arguments = [Self.folder.appending(path: "tell").path, path, RealEtcd.folder(of: release)!]
    try await withCheckedThrowingContinuation { (continuation: CheckedContinuation<Void, any Error>) in
      let thread = Thread {
        continuation.resume(
          with: Result {
            // The script ends with its standard input, so that no server outlives this process.
            let process = try Conversation("bash", arguments, environment: environment, timeout: .seconds(300))
            _ = try process.answer { $0.last == UInt8(ascii: "\n") }
          })
      }
      thread.start()
    }
  }

  private static func isThere(_ need: String) -> Bool {
    switch need {
    case "etcd-3.4": RealEtcd.is34Installed
    case "etcd-3.5": RealEtcd.is35Installed
    case "etcd-3.7": RealEtcd.releases.contains(.v37)
    case "etcd-newest": RealEtcd.newest == .newest
    case "curl", "openssl": Program.isInstalled(need)
    case "mounts": Program.hasUserNamespaces
    default: preconditionFailure("unknown need: \(need)")
    }
  }

  var testDescription: String { name + (pastRelease.map { " after \($0)" } ?? "") }
}
