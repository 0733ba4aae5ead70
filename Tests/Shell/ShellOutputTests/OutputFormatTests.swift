import EtcdAPI
import Foundation
import Testing

@testable import ShellLanguage
@testable import ShellOutput
@testable import ShellSyntax

/// Checks each output format with the same messages. The expected texts are etcdctl's, of 3.5.1 where no release is named.
/// TranscriptTests compare with the real etcdctl; these tests show which format is wrong.
@Suite struct OutputFormatTests {
  static let header = ResponseHeader.with {
    $0.clusterID = 18_083_797_673_285_409_866
    $0.memberID = 267_480_488_034_088_933
    $0.revision = 6
    $0.raftTerm = 2
  }
  static let pair = KeyValue.with {
    $0.key = Data("a".utf8)
    $0.value = Data("x<y>&\"é\\".utf8)
    $0.createRevision = 2
    $0.modRevision = 6
    $0.version = 3
    $0.lease = 4_027_803_621_456_083_207
  }
  static let range = CommandOutput.range(
    .with {
      $0.header = header
      $0.kvs = [pair]
      $0.count = 1
    })
  static let members = MemberListResponse.with {
    $0.header = .with {
      $0.clusterID = header.clusterID
      $0.memberID = header.memberID
      $0.raftTerm = 18
    }
    $0.members = [
      .with {
        $0.id = header.memberID
        $0.name = "default"
        $0.peerUrls = ["http://127.0.0.2:23800"]
        $0.clientUrls = ["http://127.0.0.2:23790"]
      },
      .with {
        $0.id = 1
        $0.peerUrls = ["http://127.0.0.2:9"]
        $0.isLearner = true
      },
    ]
  }

  private func write(
    _ reply: CommandOutput, _ format: OutputFormat, hex: Bool = false, terminal: TerminalStyle? = nil,
    as release: MinorVersion = .etcd35
  ) throws -> String {
    var out = ByteWriter()
    try OutputWriter(format: format, hex: hex, terminal: terminal, release: release).write(reply, to: &out)
    return String(decoding: out.bytes, as: UTF8.self)
  }

  @Test(
    "The simple format prints key and value on two lines, escaped with --hex, and only values with --print-value-only")
  func simple() throws {
    #expect(try write(Self.range, .simple) == "a\nx<y>&\"é\\\n")
    #expect(try write(Self.range, .simple, hex: true) == "\\x61\n\\x78\\x3c\\x79\\x3e\\x26\\x22\\xc3\\xa9\\x5c\n")
    guard case .range(let response, _, _) = Self.range else { return }
    #expect(try write(.range(response, valueOnly: true), .simple) == "x<y>&\"é\\\n")
  }

  @Test("The fields format quotes keys and values as Go does")
  func fields() throws {
    #expect(
      try write(Self.range, .fields) == """
        "ClusterID" : 18083797673285409866
        "MemberID" : 267480488034088933
        "Revision" : 6
        "RaftTerm" : 2
        "Key" : "a"
        "CreateRevision" : 2
        "ModRevision" : 6
        "Version" : 3
        "Value" : "x<y>&\\"é\\\\"
        "Lease" : 4027803621456083207
        "More" : false
        "Count" : 1

        """)
  }

  @Test("The JSON format is Go's: base64, plain numbers, no zero fields")
  func json() throws {
    #expect(
      try write(Self.range, .json) == #"""
        {"header":{"cluster_id":18083797673285409866,"member_id":267480488034088933,"revision":6,"raft_term":2},"kvs":[{"key":"YQ==","create_revision":2,"mod_revision":6,"version":3,"value":"eDx5PiYiw6lc","lease":4027803621456083207}],"count":1}

        """#)
  }

  @Test("JSON keeps Go's wrapper objects and partial headers for a transaction's operations")
  func jsonTransaction() throws {
    let response = TxnResponse.with {
      $0.header = Self.header
      $0.responses = [
        .with { $0.responsePut = .with { $0.header = .with { $0.revision = 15 } } },
        .with { $0.responseDeleteRange = .with { $0.header = .with { $0.revision = 15 } } },
      ]
    }
    #expect(
      try write(.txn(response), .json) == #"""
        {"header":{"cluster_id":18083797673285409866,"member_id":267480488034088933,"revision":6,"raft_term":2},"responses":[{"Response":{"response_put":{"header":{"revision":15}}}},{"Response":{"response_delete_range":{"header":{"revision":15}}}}]}

        """#)
  }

  @Test("A terminal gets each event of a watch on one line, and values that are too long below it")
  func eventLines() throws {
    func event(_ value: String, was previous: String? = nil, isDeletion: Bool = false) -> Event {
      .with {
        $0.type = isDeletion ? .delete : .put
        $0.kv = .with { ($0.key, $0.value, $0.modRevision) = (Data("/a b".utf8), Data(value.utf8), 27) }
        if let previous { $0.prevKv = .with { $0.value = Data(previous.utf8) } }
      }
    }
    let response = WatchResponse.with {
      $0.events = [
        event("9"), event(""), event("9", was: "8"), event("", was: "8", isDeletion: true), event("", isDeletion: true),
        event("two\nlines"), event("a text that is too long", was: "8"),
      ]
    }
    let style = TerminalStyle(color: false, width: 40)
    #expect(
      try write(.watch(response, prefix: "[1] 15:24:07 "), .simple, terminal: style) == """
        [1] 15:24:07 PUT /a\\ b@27 = 9
        [1] 15:24:07 PUT /a\\ b@27 = ''
        [1] 15:24:07 PUT /a\\ b@27 = 9 (was 8)
        [1] 15:24:07 DELETE /a\\ b@27 (was 8)
        [1] 15:24:07 DELETE /a\\ b@27
        [1] 15:24:07 PUT /a\\ b@27
        two
        lines
        [1] 15:24:07 PUT /a\\ b@27
        before:
        8
        now:
        a text that is too long

        """)
    #expect(try write(.watch(response, prefix: "x"), .simple).hasPrefix("PUT\n/a b\n9\n"))
  }

  @Test("A table that is wider than the terminal drops a column, and says so")
  func narrowTable() throws {
    let records = Records(["name", "first size"], rows: [[.text("a"), .text("12345")], [.text("b"), .nothing]])
    let wide = try write(.records(records), .simple, terminal: TerminalStyle(color: false, width: 16))
    #expect(wide == "NAME  FIRST SIZE\na     12345\nb\n")
    let narrow = try write(.records(records), .simple, terminal: TerminalStyle(color: false, width: 15))
    #expect(narrow == "NAME\na\nb\nnot shown: FIRST SIZE; add -w yaml to see everything\n")
  }

  @Test("JSON of a watch response has Go's capitalised names and an empty list of events")
  func jsonWatch() throws {
    let canceled = WatchResponse.with {
      $0.header = .with { $0.clusterID = 7 }
      $0.compactRevision = 2
      $0.canceled = true
    }
    #expect(
      try write(.watch(canceled), .json)
        == #"{"Header":{"cluster_id":7},"Events":[],"CompactRevision":2,"Canceled":true,"Created":false}"# + "\n")
  }

  @Test("Only members of etcd 3.6 and later report quota, storage version and downgrade")
  func endpointStatus() throws {
    func status(_ version: String) -> CommandOutput {
      let response = StatusResponse.with {
        $0.header = Self.header
        $0.version = version
        ($0.dbSize, $0.dbSizeInUse, $0.dbSizeQuota) = (20480, 16384, 2_147_483_648)
        ($0.leader, $0.raftIndex, $0.raftTerm, $0.raftAppliedIndex) = (Self.header.memberID, 9, 2, 9)
        $0.storageVersion = "3.6.0"
        $0.downgradeInfo = .with { ($0.enabled, $0.targetVersion) = (true, "3.5.0") }
      }
      return .endpointStatus([EndpointStatus(endpoint: "a:1", status: response)])
    }
    #expect(
      try write(status("3.5.30"), .simple) == "a:1, 3b64816319eb7e5, 3.5.30, 20 kB, true, false, 2, 9, 9, \n")
    #expect(
      try write(status("3.6.14"), .simple) == """
        a:1, 3b64816319eb7e5, 3.6.14, 3.6.0, 20 kB, 16 kB, 20%, 2.1 GB, true, false, 2, 9, 9, , 3.5.0, true

        """)
    #expect(
      try write(status("3.6.14"), .fields, as: .etcd36) == """
        "ClusterID" : 18083797673285409866
        "MemberID" : 267480488034088933
        "Revision" : 6
        "RaftTerm" : 2
        "Version" : "3.6.14"
        "StorageVersion" : "3.6.0"
        "DBSize" : 20480
        "DBSizeInUse" : 16384
        "DBSizeQuota" : 2147483648
        "Leader" : 267480488034088933
        "IsLearner" : false
        "RaftIndex" : 9
        "RaftTerm" : 2
        "RaftAppliedIndex" : 9
        "Errors" : []
        "Endpoint" : "a:1"
        "DowngradeTargetVersion" : "3.5.0"
        "DowngradeEnabled" : true


        """)
    let details =
      #","storageVersion":"3.6.0","dbSizeQuota":2147483648,"downgradeInfo":{"enabled":true,"targetVersion":"3.5.0"}}}]"#
    #expect(try write(status("3.6.14"), .json).hasSuffix(#""dbSizeInUse":16384"# + details + "\n"))
    #expect(try write(status("3.5.30"), .json).hasSuffix(#""dbSizeInUse":16384}}]"# + "\n"))
  }

  @Test("Only members of etcd 3.6 and later report up to which revision they hashed")
  func hashedRevision() throws {
    func hash(_ revision: Int64) -> CommandOutput {
      .endpointHashKV([EndpointHashKV(endpoint: "a:1", hash: .with { ($0.hash, $0.hashRevision) = (7, revision) })])
    }
    #expect(try write(hash(0), .simple) == "a:1, 7\n")
    #expect(
      try write(hash(5), .table) == """
        +----------+------+---------------+
        | ENDPOINT | HASH | HASH REVISION |
        +----------+------+---------------+
        |      a:1 |    7 |             5 |
        +----------+------+---------------+

        """)
  }

  @Test("IDs of the fields format are hexadecimal with --hex since etcd 3.6, and a revision of 0 is left out")
  func laterFields() throws {
    let members = CommandOutput.memberList(Self.members, leader: 0)
    #expect(try write(members, .fields, hex: true).hasPrefix("\"ClusterID\" : 18083797673285409866\n"))
    #expect(try write(members, .fields).contains("\"Revision\" : 0\n"))
    #expect(
      try write(members, .fields, hex: true, as: .etcd36).hasPrefix(
        """
        "ClusterID" : faf68e2bfa365c4a
        "MemberID" : 3b64816319eb7e5
        "RaftTerm" : 18
        "ID" : 3b64816319eb7e5

        """))
    #expect(try write(Self.range, .fields, hex: true, as: .etcd36).contains("\"Lease\" : 37e5a20db1ebf907\n"))
  }

  @Test("A new learner, a cancelled watch and a downgrade are reported as the server's release does")
  func laterReleases() throws {
    let added = CommandOutput.memberAdd(
      .with {
        $0.header = Self.header
        $0.member = .with { ($0.id, $0.isLearner) = (1, true) }
      })
    #expect(try write(added, .simple).contains("1 added to cluster"))
    #expect(try write(added, .simple, as: .etcd36).contains("1 added as learner to cluster"))
    let canceled = CommandOutput.watch(.with { ($0.canceled, $0.cancelReason) = (true, "why") })
    #expect(try write(canceled, .json, as: .etcd36).hasSuffix("\"Created\":false}\n"))
    #expect(try write(canceled, .json, as: .etcd37).hasSuffix("\"Created\":false,\"CancelReason\":\"why\"}\n"))
    let downgrade = CommandOutput.downgrade(.validate, .with { $0.version = "3.6.0" })
    #expect(try write(downgrade, .simple) == "Downgrade validate success, cluster version 3.6.0\n")
    #expect(try write(downgrade, .json) == "{\"version\":\"3.6.0\"}\n")
  }

  @Test("JSON of a member list with --hex equals that of the server's etcdctl")
  func hexMembers() throws {
    #expect(
      try write(.memberList(Self.members, leader: 0), .json, hex: true) == #"""
        {"header":{"cluster_id":"faf68e2bfa365c4a","member_id":"3b64816319eb7e5","raft_term":18},"members":[{"ID":"3b64816319eb7e5","name":"default","peerURLs":["http://127.0.0.2:23800"],"clientURLS":["http://127.0.0.2:23790"]},{"ID":"1","name":"","peerURLs":["http://127.0.0.2:9"],"clientURLS":null}]}

        """#)
    #expect(
      try write(.memberList(Self.members, leader: 0), .json, hex: true, as: .etcd36).contains(#","clientURLs":null}]}"#)
    )
    #expect(
      try write(.memberList(Self.members, leader: 0), .json, hex: true, as: .etcd37) == #"""
        {"header":{"cluster_id":"faf68e2bfa365c4a","member_id":"3b64816319eb7e5","raft_term":18},"members":[{"ID":"3b64816319eb7e5","name":"default","peerURLs":["http://127.0.0.2:23800"],"clientURLs":["http://127.0.0.2:23790"]},{"ID":"1","peerURLs":["http://127.0.0.2:9"],"isLearner":true}]}

        """#)
    let removed = CommandOutput.memberRemove(id: 1, .with { $0.header = Self.members.header })
    #expect(
      try write(removed, .json, hex: true, as: .etcd37)
        == #"{"header":{"cluster_id":"faf68e2bfa365c4a","member_id":"3b64816319eb7e5","raft_term":18},"members":[]}"#
        + "\n")
    #expect(
      try write(removed, .json, hex: true, as: .etcd36).hasPrefix(#"{"header":{"cluster_id":18083797673285409866"#))
  }

  @Test("The table format has centred headings and right-aligned cells")
  func table() throws {
    #expect(
      try write(.memberList(Self.members, leader: 0), .table) == """
        +-----------------+-----------+---------+------------------------+------------------------+------------+
        |       ID        |  STATUS   |  NAME   |       PEER ADDRS       |      CLIENT ADDRS      | IS LEARNER |
        +-----------------+-----------+---------+------------------------+------------------------+------------+
        | 3b64816319eb7e5 |   started | default | http://127.0.0.2:23800 | http://127.0.0.2:23790 |      false |
        |               1 | unstarted |         |     http://127.0.0.2:9 |                        |       true |
        +-----------------+-----------+---------+------------------------+------------------------+------------+

        """)
  }

  @Test("On a terminal, unprintable bytes are escaped so that they can be pasted back")
  func terminalEscapes() throws {
    let reply = CommandOutput.range(
      .with {
        $0.kvs = [
          .with {
            $0.key = Data([0x2f, 0x00, 0xff, 0x27])
            $0.value = Data("two\nlines".utf8)
          }
        ]
      })
    #expect(try write(reply, .simple, terminal: TerminalStyle(color: false)) == "$'/\\x00\\xff\\''\ntwo\nlines\n")
    #expect(
      try write(Self.range, .simple, terminal: TerminalStyle(color: true)) == "\u{1b}[36ma\u{1b}[m\nx<y>&\"é\\\n")
  }

  @Test(
    "On a terminal, keys are quoted so that they can be pasted back",
    arguments: [
      ("/a\\b/c", #"/a\\b/c"#), ("a b", #"a\ b"#), ("it's", #"it\'s"#), ("日本\t", "$'日本\\t'"), ("/a/b", "/a/b"),
    ])
  func terminalKeys(key: String, shown: String) throws {
    let reply = CommandOutput.range(
      .with { $0.kvs = [.with { ($0.key, $0.value) = (Data(key.utf8), Data("a b".utf8)) }] })
    #expect(try write(reply, .simple, terminal: TerminalStyle(color: false)) == "\(shown)\na b\n")
    #expect(try Tokenizer.statements(in: "get \(shown)").first?.words.last?.text == key)
  }

  @Test("On a terminal, long JSON values are indented, with numbers and strings unchanged")
  func prettyJSON() {
    let names = String(repeating: "x", count: 80)
    let json = #"{"a":[1.50, -2e9 ,{"b":null}],"c":{},"d":[],"e":"{\"q\":1}","f":""# + names + #""}"#
    #expect(
      PrettyJSON.layOut(Data(json.utf8)) == """
        {
          "a": [
            1.50,
            -2e9,
            {
              "b": null
            }
          ],
          "c": {},
          "d": [],
          "e": "{\\"q\\":1}",
          "f": "\(names)"
        }
        """)
    #expect(PrettyJSON.layOut(Data(#"{"short":true}"#.utf8)) == nil)
    for broken in [
      "{", "}", "{\"a\"}", "{\"a\":}", "[1,]", "[1 2]", "[tru]", "[\"a]", "{1:2}", "[1]]", "[nan]", "[+1]",
    ] {
      let padded = String(broken.dropLast()) + String(repeating: " ", count: 90) + broken.suffix(1)
      #expect(PrettyJSON.layOut(Data(padded.utf8)) == nil, "\(broken)")
    }
    #expect(PrettyJSON.layOut(Data(String(repeating: "[", count: 100_000).utf8)) == nil)
  }

  @Test("ndjson has a line for each key and each event")
  func ndjson() throws {
    #expect(
      try write(Self.range, .ndjson) == #"""
        {"key":"a","value":"x\u003cy\u003e\u0026\"é\\","create_revision":2,"mod_revision":6,"version":3,"lease":"37e5a20db1ebf907"}

        """#)
    let watch = WatchResponse.with {
      $0.events = [
        .with {
          $0.type = .delete
          $0.kv = .with {
            $0.key = Data([0xff])
            $0.modRevision = 8
          }
        }
      ]
    }
    #expect(try write(.watch(watch), .ndjson) == #"{"type":"DELETE","key_base64":"/w==","mod_revision":8}"# + "\n")
  }

  @Test("An unsupported format is refused with etcdctl's message")
  func unsupported() {
    var out = ByteWriter()
    #expect(throws: UnsupportedFormat(format: .table)) { try OutputWriter(format: .table).write(Self.range, to: &out) }
    #expect(UnsupportedFormat(format: .table).message == "table not supported as output format")
    #expect(out.isEmpty)
  }

  @Test("Long cells are wrapped evenly")
  func wrapping() {
    #expect(wrapped("context deadline exceeded", at: 30) == ["context deadline exceeded"])
    #expect(
      wrapped("rpc error: code = Unknown desc = context deadline exceeded", at: 30)
        == ["rpc error: code = Unknown desc", "= context deadline exceeded"])
    #expect(wrapped("aaa bb cc ddddd", at: 6) == ["aaa", "bb cc", "ddddd"])
    #expect(wrapped("", at: 30) == [""])
  }
}
