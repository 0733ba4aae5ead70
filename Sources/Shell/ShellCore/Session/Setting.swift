import ShellOutput

/// A setting that `:set` can change.
package struct Setting: Sendable {
  package let name: String
  package let values: [String]
  package let summary: String
  package let read: @Sendable (Settings) -> String
  package let write: @Sendable (inout Settings, String) -> Void

  package static let all: [Setting] = [
    Setting(
      name: "output", values: OutputFormat.allCases.map(\.rawValue),
      summary: "output format, like -w",
      read: { $0.format.rawValue }, write: { $0.format = OutputFormat(rawValue: $1)! }),
    onOff("hex", "print byte strings in hexadecimal, like --hex", \.isHex),
    onOff("timing", "print how long each command took", \.showsTiming),
    onOff("color", "use colors on a terminal", \.isColored),
    onOff("decode", "decode and format JSON, protobuf and Kubernetes values on a terminal", \.decodesValues),
    onOff("pager", "at the prompt, show long output in a pager (PAGER, or less)", \.isPaging),
    Setting(
      name: "readonly", values: ["on", "off"], summary: "reject every command that can modify the cluster",
      read: { $0.isReadOnly ? "on" : "off" },
      write: { settings, value in
        settings.isReadOnly = value == "on"
        settings.staysReadOnly = value == "on"
      }),
    onOff("keep-going", "continue scripts after an error", \.keepsGoing),
    onOff("strict", "also refuse an unset $NAME in a document at the prompt, like --strict", \.isStrict),
    onOff("patterns", "in scripts, expand unquoted wildcards in key names, as at the prompt", \.expandsPatterns),
    onOff("frames", "in scripts, print a line of JSON with the status after each command", \.showsFrames),
    Setting(
      name: "warnings-as-errors", values: WarningsAsErrors.allCases.map(\.rawValue),
      summary: "fail at any warning, like --warnings-as-errors",
      read: { $0.warningsAsErrors.rawValue }, write: { $0.warningsAsErrors = WarningsAsErrors(rawValue: $1)! }),
  ]

  private static func onOff(
    _ name: String, _ summary: String, _ path: WritableKeyPath<Settings, Bool> & Sendable
  ) -> Setting {
    Setting(
      name: name, values: ["on", "off"], summary: summary, read: { $0[keyPath: path] ? "on" : "off" },
      write: { $0[keyPath: path] = $1 == "on" })
  }
}
