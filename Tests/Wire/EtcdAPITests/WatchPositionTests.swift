import EtcdAPI
import Foundation
import TestSupport
import Testing

@Suite("Where a watch resumes")
struct WatchPositionTests {
  private func created(at revision: Int64) -> WatchResponse {
    .with {
      $0.created = true
      $0.header.revision = revision
    }
  }

  private func events(_ revisions: Int64..., header: Int64 = 0, fragment: Bool = false) -> WatchResponse {
    .with {
      $0.header.revision = header
      $0.fragment = fragment
      $0.events = revisions.map { revision in .with { $0.kv.modRevision = revision } }
    }
  }

  @Test("A watch of future events starts after the revision at which it was created")
  func fromNow() {
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    #expect(position.received(created(at: 7)) == .deliver(created(at: 7)))
    #expect(position.request.startRevision == 8)
  }

  @Test("A watch of history keeps its start revision until events arrive")
  func fromHistory() {
    var position = WatchPosition(WatchCreateRequest(prefix: "a", from: 3))
    _ = position.received(created(at: 100))
    #expect(position.request.startRevision == 3)
    _ = position.received(events(3, 5, header: 100))
    #expect(position.request.startRevision == 6)
  }

  @Test("Progress responses advance the position, except the response to a progress request")
  func progress() {
    var request = WatchCreateRequest(prefix: "a")
    request.progressNotify = true
    var position = WatchPosition(request)
    _ = position.received(created(at: 7))
    #expect(position.received(events(header: 12)) == .deliver(events(header: 12)))
    #expect(position.request.startRevision == 13)
    var answer = events(header: 20)
    answer.watchID = -1
    #expect(position.received(answer) == .deliver(answer))
    #expect(position.request.startRevision == 13)
  }

  @Test("Progress is always requested, and delivered only to callers who want it")
  func unwantedProgress() {
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    #expect(position.request.progressNotify)
    _ = position.received(created(at: 7))
    #expect(position.received(events(header: 12)) == .nothing)
    #expect(position.request.startRevision == 13)
  }

  @Test("Without events, the position advances with the second response to its own progress requests")
  func quiet() {
    func answer(_ revision: Int64) -> WatchResponse {
      var answer = events(header: revision)
      answer.watchID = -1
      return answer
    }
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    _ = position.received(created(at: 7))
    #expect(position.beginInternalProgressRequest() == true)
    #expect(position.received(answer(20)) == .nothing)
    #expect(position.request.startRevision == 8)
    #expect(position.beginInternalProgressRequest() == true)
    #expect(position.request.startRevision == 21)
    // An event that was on its way.
    #expect(position.received(answer(40)) == .nothing)
    #expect(position.received(events(38)) == .deliver(events(38)))
    #expect(position.beginInternalProgressRequest() == true)
    #expect(position.request.startRevision == 39)
    // etcd may answer a request for each watch.
    #expect(position.received(answer(40)) == .nothing)
    #expect(position.received(answer(41)) == .nothing)
    // The caller's own request.
    position.beginCallerProgressRequest()
    #expect(position.beginInternalProgressRequest() == false)
    #expect(position.received(answer(50)) == .deliver(answer(50)))
    #expect(position.beginInternalProgressRequest() == true)
  }

  @Test(
    "The last progress answer of a lost stream counts only if a compaction would otherwise end the watch",
    arguments: [(compacted: Int64(21), survives: true), (22, false), (0, false)])
  func compactionAfterLostAnswer(compacted: Int64, survives: Bool) {
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    _ = position.received(created(at: 7))
    _ = position.beginInternalProgressRequest()
    var answer = events(header: 20)
    answer.watchID = -1
    _ = position.received(answer)
    position.reconnected()
    #expect(position.request.startRevision == 8)
    let end = WatchResponse.with {
      $0.canceled = true
      $0.compactRevision = compacted
    }
    #expect(position.received(end) == (survives ? .reopen : .last(end)))
    #expect(position.request.startRevision == (survives ? 21 : 8))
    #expect(position.received(end) == .last(end))
  }

  @Test("A repeated `created` isn't delivered")
  func resumed() {
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    _ = position.received(created(at: 7))
    position.reconnected()
    #expect(position.received(created(at: 9)) == .nothing)
    #expect(position.request.startRevision == 8)
  }

  @Test("Fragments are delivered as one response, and requested again if one is lost")
  func fragments() {
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    _ = position.received(created(at: 7))
    #expect(position.received(events(8, 9, fragment: true)) == .nothing)
    #expect(position.request.startRevision == 8)
    position.reconnected()
    #expect(position.received(events(8, 9, fragment: true)) == .nothing)
    #expect(position.received(events(9, 9, fragment: true)) == .nothing)
    #expect(position.received(events(9)) == .deliver(events(8, 9, 9, 9, 9)))
    #expect(position.request.startRevision == 10)
  }

  @Test("A refused watch is distinguished from one that ends later")
  func endings() {
    var refusal = created(at: 7)
    refusal.canceled = true
    var position = WatchPosition(WatchCreateRequest(prefix: "a"))
    #expect(position.received(refusal) == .refused(refusal))
    let gap = WatchResponse.with {
      $0.canceled = true
      $0.compactRevision = 50
    }
    #expect(position.received(gap) == .last(gap))
  }

  @Test("Every event is delivered once and in order, however often the connection is lost")
  func random() {
    var generator = SeededGenerator(seed: TestSeed.make())
    for _ in 0..<300 {
      var position = WatchPosition(WatchCreateRequest(prefix: "a"))
      _ = position.received(created(at: 0))
      let newest: Int64 = 40
      var delivered: [Int64] = []
      while delivered.last != newest {
        // A server that resumes where requested, with a few events per response, with or without fragments.
        var next = position.request.startRevision
        while next <= newest, Int.random(in: 0..<6, using: &generator) > 0 {
          let count = Int64.random(in: 1...4, using: &generator)
          let revisions = Array(next...min(newest, next + count - 1))
          next = revisions.last! + 1
          var response = events(fragment: Bool.random(using: &generator) && next <= newest)
          response.events = revisions.map { revision in .with { $0.kv.modRevision = revision } }
          if case .deliver(let whole) = position.received(response) {
            delivered += whole.events.map(\.kv.modRevision)
          }
        }
        position.reconnected()
        #expect(position.received(created(at: newest)) == .nothing)
      }
      #expect(delivered == Array(1...newest))
    }
  }
}
