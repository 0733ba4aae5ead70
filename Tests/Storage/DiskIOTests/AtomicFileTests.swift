import Foundation
import TestSupport
import Testing

@testable import DiskIO

@Suite("Atomic files")
struct AtomicFileTests {
  private let folder = TemporaryFolder()

  @Test("Overlapping writers don't mix, and an abandoned one leaves nothing", arguments: [true, false])
  func overlappingWriters(isUnnamed: Bool) throws {
    let path = try folder.write("old", to: "file")
    chmod(path, 0o640)
    func write(_ text: String) throws -> AtomicFile {
      let file = try AtomicFile(path, rightsIfNew: nil, prefersUnnamedFile: isUnnamed)
      try file.append(Array(text.utf8))
      return file
    }
    let slow = try write("slow")
    _ = try write("abandoned")
    #expect(try folder.read("file") == "old")
    try write("fast").commit()
    try slow.append(Array(" writer".utf8))
    #expect(try folder.read("file") == "fast")
    try slow.commit()
    #expect(try folder.read("file") == "slow writer")
    #expect(AccessRights(of: path)?.mode == 0o640)
    #expect(try PosixDisk().list(folder.path) == ["file"])
  }

  @Test("A path that can't name a file fails at once")
  func invalidNames() {
    for path in ["", folder.path, folder.file("new") + "/"] {
      let error = #expect(throws: DiskError.self) { _ = try AtomicFile(path) }
      #expect(error?.reason == .notAFileName)
    }
  }
}
