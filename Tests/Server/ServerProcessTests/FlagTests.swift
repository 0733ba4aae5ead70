import EtcdAPI
import Logging
import Testing

@testable import ServerProcess

extension FlagValues {
  /// The text that was given for a flag.
  subscript(name: String) -> String? { self[FlagTable.flag(name)!] }
}

@Suite("The server's flags")
struct FlagTests {
  private func read(_ arguments: String...) throws -> FlagValues {
    var reader = FlagReader()
    _ = try reader.read(arguments)
    return reader.values
  }

  private func refusal(_ arguments: String...) -> String? {
    var reader = FlagReader()
    do throws(EtcdError) {
      _ = try reader.read(arguments)
      return nil
    } catch { return error.message }
  }

  @Test("A flag has one or two dashes, and its value after a space or an equals sign")
  func spellings() throws {
    for arguments in [["-name", "a"], ["--name", "a"], ["-name=a"], ["--name=a"]] {
      var reader = FlagReader()
      _ = try reader.read(arguments)
      #expect(reader.values["name"] == "a", "\(arguments)")
    }
    #expect(try read("--name=a=b")["name"] == "a=b")
    #expect(try read("--name=")["name"] == "")
  }

  @Test("A boolean flag doesn't take the next word as its value")
  func bools() throws {
    #expect(try read("--force-new-cluster").uncheckedSettings.node.forcesNewCluster)
    #expect(try !read("--pre-vote=false").uncheckedSettings.node.hasPreVote)
    #expect(try !read("--pre-vote=F").uncheckedSettings.node.hasPreVote)
    var reader = FlagReader()
    _ = try reader.read(["--pre-vote", "false", "--name", "a"])
    #expect(reader.rest == ["false", "--name", "a"])
    #expect(reader.values.uncheckedSettings.node.hasPreVote)
  }

  @Test("The last value of a repeated flag counts, and two dashes end the flags")
  func order() throws {
    #expect(try read("--name", "a", "--name", "b")["name"] == "b")
    var reader = FlagReader()
    _ = try reader.read(["--name", "a", "--", "--name", "b"])
    #expect(reader.values["name"] == "a")
    #expect(reader.rest == ["--name", "b"])
  }

  @Test("Invalid flags are refused in the words of Go's flag package, as in etcd 3.5.1")
  func refusals() {
    #expect(refusal("--nope") == "flag provided but not defined: -nope")
    #expect(refusal("--heartbeat-interval") == "flag needs an argument: -heartbeat-interval")
    #expect(
      refusal("--heartbeat-interval", "abc") == #"invalid value "abc" for flag -heartbeat-interval: parse error"#)
    #expect(
      refusal("--heartbeat-interval=99999999999999999999")
        == #"invalid value "99999999999999999999" for flag -heartbeat-interval: value out of range"#)
    #expect(refusal("--pre-vote=maybe") == #"invalid boolean value "maybe" for -pre-vote: parse error"#)
    #expect(refusal("---name=a") == "bad flag syntax: ---name=a")
    #expect(refusal("--=a") == "bad flag syntax: --=a")
    #expect(
      refusal("--initial-cluster-state", "foo")
        == #"invalid value "foo" for flag -initial-cluster-state: invalid value"#)
    #expect(
      refusal("--experimental-corrupt-check-time", "5")
        == #"invalid value "5" for flag -experimental-corrupt-check-time: parse error"#)
    #expect(
      refusal("--listen-client-urls", "127.0.0.1:2379")
        == #"invalid value "127.0.0.1:2379" for flag -listen-client-urls: "#
        + #"parse "127.0.0.1:2379": first path segment in URL cannot contain colon"#)
    #expect(
      refusal("--listen-client-urls", "http://127.0.0.1:2379/x")
        == #"invalid value "http://127.0.0.1:2379/x" for flag -listen-client-urls: "#
        + "URL must not contain a path: http://127.0.0.1:2379/x")
    #expect(
      refusal("--advertise-client-urls", "http://")
        == #"invalid value "http://" for flag -advertise-client-urls: "#
        + #"URL address does not have the form "host:port": http://"#)
  }

  @Test("--help and -h work in any place")
  func help() throws {
    for arguments in [["--help"], ["-h"], ["--name", "a", "-help", "--nope"]] {
      var reader = FlagReader()
      #expect(try reader.read(arguments) == .help)
    }
  }

  @Test("Every default is a valid value of its flag")
  func defaults() {
    // No number stands for the default of --max-wals, which depends on the free space.
    for flag in FlagTable.all where flag.kind != .obsolete && flag.name != "max-wals" {
      #expect(flag.problem(with: flag.defaultValue) == nil, "--\(flag.name)")
    }
  }

  @Test("A flag's variable is its name in capitals after ETCD_")
  func variables() {
    #expect(FlagTable.flag("initial-advertise-peer-urls")?.variable == "ETCD_INITIAL_ADVERTISE_PEER_URLS")
    #expect(FlagTable.flag(variable: "ETCD_MAX_TXN_OPS")?.name == "max-txn-ops")
  }

  @Test("Lists of URLs are sorted, without duplicates; an empty one means the default")
  func urls() throws {
    let values = try read("--listen-client-urls", "http://127.0.0.2:1, http://127.0.0.1:1,http://127.0.0.2:1")
    #expect(values.uncheckedSettings.listenClientURLs.map(\.text) == ["http://127.0.0.1:1", "http://127.0.0.2:1"])
    #expect(
      try read("--listen-client-urls=").uncheckedSettings.listenClientURLs.map(\.text) == ["http://localhost:2379"])
    #expect(try read().uncheckedSettings.listenMetricsURLs.isEmpty)
  }

  @Test("A flag that left the experimental ones has both names, also as a variable and in the config file")
  func laterNames() throws {
    for argument in ["--corrupt-check-time=1h", "--experimental-corrupt-check-time=1h"] {
      #expect(try read(argument).uncheckedSettings.node.corruptCheckInterval == .seconds(3600))
    }
    for variable in ["ETCD_CORRUPT_CHECK_TIME", "ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME"] {
      #expect(try environment([variable: "1h"]).0.uncheckedSettings.node.corruptCheckInterval == .seconds(3600))
    }
    let file = try ConfigFileReader.read(Array("corrupt-check-time: 1h".utf8), name: "etcd.yml") { _, _, _ in }
    #expect(file.uncheckedSettings.node.corruptCheckInterval == .seconds(3600))
    #expect(
      refusal("--corrupt-check-time", "5") == #"invalid value "5" for flag -corrupt-check-time: parse error"#)
  }

  @Test("Features are switched like the flags that they replace")
  func features() throws {
    let values = try read("--feature-gates=InitialCorruptCheck=true, CompactHashCheck=1,SetMemberLocalAddr=true")
    #expect(values.uncheckedSettings.checksDataAtStart)
    #expect(values.uncheckedSettings.checksCompactions)
    #expect(
      FeatureGates.ignored(in: values.uncheckedSettings.featureGates).map(\.feature) == ["SetMemberLocalAddr=true"])
    let message = #"invalid value "%" for flag -feature-gates: "#
    for (text, problem) in [
      ("Nope=true", "unrecognized feature gate: Nope"), ("CompactHashCheck", "missing bool value for CompactHashCheck"),
      (
        "CompactHashCheck=x",
        #"invalid value of CompactHashCheck=x, err: strconv.ParseBool: parsing "x": invalid syntax"#
      ),
    ] {
      #expect(refusal("--feature-gates", text) == message.replacing("%", with: text) + problem)
    }
  }

  // MARK: Variables

  private struct Line: Equatable {
    var level: Logger.Level
    var message: String
    var metadata: Logger.Metadata
  }

  private func environment(
    _ environment: [String: String], after values: FlagValues = FlagValues()
  ) throws -> (FlagValues, [Line]) {
    var values = values
    var lines: [Line] = []
    try EnvironmentReader.read(environment, into: &values) { lines.append(Line(level: $0, message: $1, metadata: $2)) }
    return (values, lines)
  }

  @Test("A variable is used if its flag isn't set, and the log reports it")
  func variableIsUsed() throws {
    let (values, lines) = try environment(["ETCD_NAME": "a", "HOME": "/"])
    #expect(values["name"] == "a")
    #expect(values.source(of: FlagTable.flag("name")!) == .environment)
    #expect(
      lines == [
        Line(
          level: .info, message: "recognized and used environment variable",
          metadata: ["variable-name": "ETCD_NAME", "variable-value": "a"])
      ])
  }

  @Test("A flag overrides its variable, with a warning")
  func flagWins() throws {
    let (values, lines) = try environment(["ETCD_NAME": "a"], after: try read("--name", "b"))
    #expect(values["name"] == "b")
    #expect(lines.map(\.level) == [.warning])
  }

  @Test("An unknown variable is logged without its value, and an empty one is ignored")
  func unknownVariable() throws {
    let (values, lines) = try environment(["ETCD_ROOT_PASSWORD": "geheim", "ETCD_NAME": ""])
    #expect(values == FlagValues())
    #expect(
      lines == [
        Line(
          level: .warning, message: "unrecognized environment variable",
          metadata: ["environment-variable": "ETCD_ROOT_PASSWORD"])
      ])
  }

  @Test(
    "Quotes around a variable's value and a line end after it are ignored, with a warning",
    arguments: ["\"/var/a\"", "'/var/a'", "/var/a\r", "\"/var/a\"\r"])
  func quotedVariable(_ text: String) throws {
    let (values, lines) = try environment(["ETCD_DATA_DIR": text])
    #expect(values["data-dir"] == "/var/a")
    #expect(lines.map(\.level) == [.warning, .info])
    #expect(lines[0].metadata["environment-variable"] == "ETCD_DATA_DIR")
  }

  @Test("A variable with an invalid value is refused")
  func badVariable() {
    #expect(throws: EtcdError.refusal(#"invalid value "x" for ETCD_MAX_TXN_OPS: parse error"#)) {
      try environment(["ETCD_MAX_TXN_OPS": "x"])
    }
  }
}
