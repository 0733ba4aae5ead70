import Foundation
import TestSupport
import Testing

/// Runs the procedures of etcd's guides with real processes. README.md describes their format.
@Suite(.timeLimit(.minutes(20))) struct GuideStoryTests {
  /// In the release tier, all stories run with etcd too.
  private static let tellsAll = TestTier.current == .release
  /// The stories that always run with etcd, too, to test `tell` itself.
  private static let proofs = ["fault-tolerance.sh", "restore.sh", "static-clustering.sh"]

  @Test("The guide works with etch", arguments: GuideStory.all)
  func etch(story: GuideStory) async throws { try await story.tell(with: .etch) }

  @Test(
    "The guide works with etcd", .needsEtcd35, arguments: GuideStory.all.filter { tellsAll || proofs.contains($0.name) }
  )
  func etcd(story: GuideStory) async throws { try await story.tell(with: .v35) }

  @Test("etch does no harm", arguments: GuideStory.hazards)
  func hazard(story: GuideStory) async throws { try await story.tell(with: .etch) }
}
