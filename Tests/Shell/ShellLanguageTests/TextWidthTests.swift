import ShellLanguage
import TestSupport
import Testing

@testable import Platform

@Suite struct TextWidthTests {
  private static let samples = [
    ("etcd", 4), ("größe", 5), ("e\u{301}", 1), ("設定", 4), ("한글", 4), ("カナ。", 6), ("✅🚀❌", 6), ("🇩🇪", 2), ("→…", 2),
  ]

  @Test("Text has the width that terminals give it, with locale files and without", arguments: samples)
  func width(text: String, columns: Int) {
    #expect(text.columnCount == columns)
    #expect(text.unicodeScalars.compactMap(\.estimatedWidth).reduce(0, +) == columns)
  }

  @Test("Control characters have no width")
  func controls() {
    for scalar in "\t\u{7f}\u{9b}\u{2028}\u{ffff}".unicodeScalars { #expect(scalar.columnCount == nil) }
  }

  @Test(
    "The estimate agrees with wcwidth on 98 of 100 characters",
    .needs(("é" as Unicode.Scalar).systemWidth != nil, orElse: "needs the locale C.UTF-8"))
  func estimate() {
    let known = (0xa0..<0x20000 as Range<UInt32>).compactMap(Unicode.Scalar.init).filter { $0.systemWidth != nil }
    #expect(known.count { $0.estimatedWidth != $0.systemWidth } < known.count / 50)
  }
}
