import Foundation
import TestSupport
import Testing

@testable import Keyspace

@Suite struct KeyOutlineTests {
  @Test("An outline shows each directory once")
  func outline() {
    func draw(_ prefix: String, _ keys: [String]) -> [String] {
      var outline = KeyOutline(below: prefix.data)
      return keys.flatMap { outline.add(Data($0.utf8)) }.map { line in
        String(repeating: " ", count: line.depth) + String(decoding: line.name, as: UTF8.self)
      }
    }
    #expect(
      draw("/app/", ["/app/", "/app/a", "/app/b/c/d", "/app/b/c/e", "/app/b/f", "/app/b0", "/app/c/b/"]) == [
        "a", "b/", " c/", "  d", "  e", " f", "b0", "c/", " b/",
      ])
    #expect(draw("", ["/app/a", "/app/b", "/b", "one", "two/x"]) == ["/app/", " a", " b", "/b", "one", "two/", " x"])
    #expect(draw("/a", ["/a//b", "/a//c"]) == ["/", " /", "  b", "  c"])
  }
}
