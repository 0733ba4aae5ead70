import TestSupport
import Testing

@testable import Keyspace

@Suite(.timeLimit(.minutes(2)))
struct KeySelectionTests {
  @Test("A name without wildcards selects what a pattern for it does")
  func literalNames() {
    let keys = ["a", "/a", "/a/", "/a/b", "/ab", "/a//", "/a/b/c", "/a/bc", "/b"]
    for name in keys {
      let pattern = name.replacing("a", with: "[a]").replacing("b", with: "[b]")
      let (quick, slow) = (KeySelection([Array(name.utf8)]), KeySelection([Array(pattern.utf8)]))
      #expect(keys.filter { quick.contains($0.data) } == keys.filter { slow.contains($0.data) }, "\(name)")
    }
  }
}
