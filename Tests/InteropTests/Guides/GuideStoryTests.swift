import Foundation
import TestSupport
import Testing

/// Runs the procedures of etcd's guides with real processes. README.md describes their format.
@Suite(.timeLimit(.minutes(20))) struct GuideStoryTests {
  /// With ETCH_GUIDES=all in the environment, all stories run, with etch and with etcd.
  private static let tellsAll = ProcessInfo.processInfo.environment["ETCH_GUIDES"] == "all"
  /// The stories that always run with etcd, too, to test `tell` itself.
  private static let proofs = ["fault-tolerance.sh", "restore.sh", "static-clustering.sh"]

  /// The everyday tier leaves out the stories that repeat what other tests show with fewer processes.
  private static let everyday = [
    "corrupt-member.sh", "force-new-cluster.sh", "joining-errors.sh", "peer-urls.sh", "transaction.sh",
  ]

  private static func isChosen(_ story: GuideStory) -> Bool {
    if tellsAll { return true }
    return TestTier.isMerge ? !story.isSlow : everyday.contains(story.name)
  }

  @Test("The guide works with etch", arguments: GuideStory.all.filter(isChosen))
  func etch(story: GuideStory) async throws { try await story.tell(with: .etch) }

  @Test(
    "The guide works with etcd", .needsEtcd35, arguments: GuideStory.all.filter { tellsAll || proofs.contains($0.name) }
  )
  func etcd(story: GuideStory) async throws { try await story.tell(with: .v35) }

  @Test("etch does no harm", arguments: GuideStory.hazards)
  func hazard(story: GuideStory) async throws { try await story.tell(with: .etch) }

  @Test(
    "An old member stays out of a restored cluster every time", .serialized,
    .enabled(if: tellsAll, "set ETCH_GUIDES=all"), arguments: 1...20)
  func repeatedRestore(round: Int) async throws {
    let story = try #require(GuideStory.hazards.first { $0.name == "guided-restore.sh" })
    try await story.tell(with: .etch)
  }
}
