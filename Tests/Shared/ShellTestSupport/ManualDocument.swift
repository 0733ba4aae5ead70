import Foundation
import TestSupport
import Testing

@testable import ShellHelp

/// A page of `Sources/etch/etch.docc`, or the README.
struct ManualDocument: Sendable, CustomTestStringConvertible {
  var file: URL
  var markdown: String
  var testDescription: String { file.lastPathComponent }

  var blocks: [MarkdownBlock] { MarkdownBlock.blocks(in: markdown) }

  var wordCount: Int { markdown.split(whereSeparator: \.isWhitespace).count }

  /// The names by which links refer to the headings.
  var anchors: [String] {
    blocks.compactMap { block in
      guard case .heading(_, let text) = block else { return nil }
      return text.lowercased().replacing(/[^a-z0-9_ -]/, with: "").replacing(" ", with: "-")
    }
  }

  /// The texts in backticks, except in transcripts.
  var codeSpans: [String] {
    blocks.flatMap { block -> [String] in
      switch block {
      case .heading(_, let text), .paragraph(let text, _): [text]
      case .table(let rows): rows.flatMap { $0 }
      case .code: []
      }
    }.flatMap { $0.matches(of: /`([^`]+)`/).map { String($0.1) } }
  }

  static let catalogue = URL(filePath: Repository.file("Sources/etch/etch.docc"))

  static let all: [ManualDocument] = {
    let pages = try! FileManager.default.contentsOfDirectory(at: catalogue, includingPropertiesForKeys: nil)
      .filter { $0.pathExtension == "md" }
    return ([URL(filePath: Repository.file("README.md"))] + pages.sorted { $0.path < $1.path }).map { file in
      ManualDocument(file: file, markdown: try! String(contentsOf: file, encoding: .utf8))
    }
  }()

  static func named(_ name: String) -> ManualDocument { all.first { $0.file.lastPathComponent == name }! }
}
