import Testing

@testable import EtcdShell
@testable import ShellTerminal

@Suite("Lines wider than the screen are broken between words")
struct WordWrapTests {
  @Test(arguments: [
    ("short enough", "short enough"),
    ("one two three four five six", "one two three four\nfive six"),
    ("  remedy: look at the log file", "  remedy: look at\n          the log\n          file"),
    ("  -w  how to write it down", "  -w  how to write\n      it down"),
    ("  --long-flag  how to write it", "  --long-flag  how\n      to write it"),
    ("averyverylongwordindeed stays", "averyverylongwordindeed\nstays"),
    ("one two three four five\nsix\n\nseven", "one two three four\nfive six\n\nseven"),
    ("first\n\nthe second line is too long", "first\n\nthe second line is\ntoo long"),
    ("  run: get --prefix /config/prod/", "  run: get --prefix /config/prod/"),
    ("look at `member list -w json` now", "look at\n`member list -w json`\nnow"),
    ("a lone ` is only a character", "a lone ` is only a\ncharacter"),
  ])
  func wrapping(_ text: String, _ expected: String) { #expect(text.wrapped(to: 20) == expected) }
}
