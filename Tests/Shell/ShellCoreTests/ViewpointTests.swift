import Testing

@testable import ShellCore

@Suite struct ViewpointTests {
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
}
