import Foundation
import TestSupport
import Testing

@testable import EtcdShell
@testable import Keyspace
@testable import ShellCore

@Suite("Directories, patterns and outlines of keys") struct NavigationTests {
  @Test(
    "Keys are relative to the current directory",
    arguments: [
      ("", "port", "port"), ("", "/app", "/app"), ("/app/", "port", "/app/port"), ("/app/", "", "/app/"),
      ("/app/", "/other", "/other"), ("/app/", "../x", "/x"), ("one/", "two", "one/two"),
      ("/app/", "\0", "\0"), ("/app/", ".", "/app/"), ("/app/", "./x", "/app/x"), ("/app/db/", "..", "/app/"),
      ("/app/", "..", "/"), ("/app/", ".x", "/app/.x"), ("", "..", ".."), ("", "./x", "./x"),
      ("app/db/", "..", "app/"), ("app/", "..", ""), ("app/", "../x", "x"),
    ])
  func keys(directory: String, typed: String, expected: String) {
    let viewpoint = Viewpoint(directory: Array(directory.utf8))
    #expect(String(decoding: viewpoint.key(Array(typed.utf8)), as: UTF8.self) == expected)
  }

  @Test(
    "Paths work as in a file system",
    arguments: [
      ("", "/app", "/app"), ("", "app/", "app/"), ("/app/", "db", "/app/db"), ("/app/", "..", "/"), ("/", "..", "/"),
      ("/app/db/", "..", "/app"), ("/app/db/", "../web/", "/app/web/"), ("/app/", ".", "/app"), ("/app/", "", "/app/"),
      ("one/", "..", ""), ("", "..", ""), ("/a//", "..", "/a"), ("/app/", "/x/./y/../z", "/x/z"),
      ("/app/", "...", "/app/..."),
    ])
  func directories(directory: String, typed: String, expected: String) {
    let viewpoint = Viewpoint(directory: Array(directory.utf8))
    #expect(String(decoding: viewpoint.directory(Array(typed.utf8)), as: UTF8.self) == expected)
  }

  @Test(
    "Patterns match by segment",
    arguments: [
      ("port", "/port", true), ("port", "/app/port", true), ("port", "/app/ports", false), ("port", "port", true),
      ("p*t", "/app/port", true), ("p*t", "/port/a", false), ("*", "/a/b", true), ("*.c*f", "/x/a.conf.cf", true),
      ("db/*", "/app/db/host", true), ("db/*", "/app/db/a/b", false), ("db/*", "db/a", true), ("db/*", "adb/a", false),
      ("/app/*", "/app/a", true), ("/app/*", "/x/app/a", false), ("/app/*", "/app/a/b", false),
      ("/*/*/b", "/a/b", false),
      ("?", "/a", true), ("?", "/ab", false), ("[a-c]x", "/bx", true), ("[a-c]x", "/dx", false),
      ("[!a-c]x", "/dx", true),
      ("[]]", "/]", true), ("[a", "/[a", true), ("\\*", "/*", true), ("\\*", "/a", false), ("a**b", "/aXXb", true),
      ("a*b*c", "/abbbcbc", true), ("a*b*c", "/abbbcb", false), ("", "/a/", true), ("", "/a", false),
    ])
  func patterns(pattern: String, key: String, isMatch: Bool) {
    #expect(KeyPattern(Array(pattern.utf8)).matches(key.data) == isMatch)
  }

  @Test("A pattern for whole keys reads only keys that can match")
  func heads() {
    #expect(KeyPattern(Array("/app/d*/x".utf8)).head == "/app/d".data)
    #expect(KeyPattern(Array("app/x".utf8)).head == Data())
  }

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
