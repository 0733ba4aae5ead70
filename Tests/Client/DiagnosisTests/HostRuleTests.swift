import EtcdAPI
import Foundation
import Testing

@testable import Diagnosis
@testable import EtcdClient

@Suite("The member on the machine of --local")
struct HostRuleTests {
  private let installation = {
    var installation = Installation(.staticPod(manifest: "/etc/kubernetes/manifests/etcd.yaml"))
    installation.name = "c"
    installation.dataDirectory = "/data"
    installation.peerURLs = ["http://c:2380"]
    installation.listenURLs = ["https://10.0.0.3:2380", "https://127.0.0.1:2379"]
    installation.tlsFiles = ["/pki/peer.crt", "/pki/peer.key"]
    installation.servesKubernetes = true
    return installation
  }()

  private func entry(_ level: String, _ message: String, error: String = "") -> String {
    let time = Date.now.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))
    let field = error.isEmpty ? "" : #","error":"\#(error)""#
    return #"\#(time) stderr F {"level":"\#(level)","ts":"\#(time)","msg":"\#(message)"\#(field)}"#
  }

  private func diagnosis(_ scene: Scene, log: [String] = []) -> Diagnosis {
    var observation = scene.observation
    observation.host = LocalHost(installation, clientURLs: ["c:2379"])
    observation.hostInspection = HostInspection(log: MemberLog(log.joined(separator: "\n"), at: .distantPast))
    // The entries must seem recent however long the test is delayed.
    observation.time = .distantPast
    return Diagnosis(observation)
  }

  private var loneMember: Scene {
    Scene().with {
      $0.members.removeFirst(2)
      $0.probes.removeFirst(2)
      $0.elect("c", term: 2)
    }
  }

  @Test("The first fatal message of the last failed run is shown")
  func fatalMessage() {
    let start = entry("info", "Running: ")
    let full = entry("fatal", "discovery failed", error: "no space left")
    let cases: [(lines: [String], message: String?)] = [
      ([start, full, start], "no space left"),
      ([start, full, start, entry("panic", "unheard of", error: "why"), "panic: unheard of"], "unheard of: why"),
      (
        [start, entry("warn", "server error", error: MemberLog.removal), entry("fatal", "listener failed")],
        "server error: \(MemberLog.removal)"
      ),
      ([start, full, "flag provided but not defined: -x", "Usage:"], "flag provided but not defined: -x"),
      (["2026-01-31 12:00:00.000000 C | etcdmain: cannot listen"], "cannot listen"),
      ([#"{"PRIORITY":"2","MESSAGE":"cannot listen"}"#, #"{"PRIORITY":"3","MESSAGE":"Failed"}"#], "cannot listen"),
      ([#"{"log":"panic: lost\n","stream":"stderr"}"#], "panic: lost"),
      ([start, full, start, entry("info", "ready to serve client requests")], nil),
    ]
    for (lines, message) in cases {
      #expect(MemberLog(lines.joined(separator: "\n"), at: .distantPast).fatalEntry?.text == message)
    }
  }

  @Test("Only damaged data leads to a replacement")
  func remedies() {
    let scene = Scene().with { $0.stop("c") }
    func commands(after error: String) -> [String] {
      let found = diagnosis(scene, log: [entry("fatal", "discovery failed", error: error)])
      #expect(found.text.contains("it exited with: \(error)"))
      return found.findings.flatMap(\.commands).map(\.text)
    }
    #expect(commands(after: "walpb: crc mismatch") == ["member replace c"])
    for error in [
      "wal: no space left on device", "open /data/member/wal: permission denied", "something new",
      "member c has already been bootstrapped",
      "couldn't find local name database1 in the initial cluster configuration", "open /page/ca.crt: no such file",
    ] {
      #expect(commands(after: error) == [])
    }
  }

  @Test("A stopped member is started only if it has its data")
  func stoppedMember() {
    var stopped = installation
    stopped.isPodStopped = true
    var observation = Scene().with { $0.stop("c") }.observation
    observation.host = LocalHost(stopped, clientURLs: [])
    for (lacksData, command) in [(false, "mv /etc/kubernetes/stopped/etcd.yaml "), (true, "member replace c")] {
      observation.hostInspection = HostInspection(lacksData: lacksData)
      #expect(Diagnosis(observation).findings.flatMap(\.commands).map { $0.text.hasPrefix(command) } == [true])
    }
  }

  @Test("The disk, data files, addresses, ports and certificates are checked")
  func inspection() async {
    let outputs = [
      "df": "Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/sda 900 900 0 100% /data",
      "ip": "1: lo inet 127.0.0.1/8 scope host\n2: lan inet 10.0.0.30/24 scope global",
      "ss": #"LISTEN 0 5 0.0.0.0:2379 0.0.0.0:* users:(("nginx",pid=7,fd=3))"#,
      "env": "ls: cannot access '/data/member/wal': No such file or directory\n"
        + "ls: cannot access '/pki/peer.crt': No such file or directory\n"
        + "ls: cannot access '/pki/peer.key': Permission denied",
    ]
    let found = await HostInspection(of: installation, isStopped: true) { outputs[$0[0]] ?? "" }
    let expected = ["has only 0 B free", "member/wal does not", "10.0.0.3, which", "by nginx", "peer.crt does not"]
    #expect(found.problems.count == expected.count && zip(found.problems, expected).allSatisfy { $0.contains($1) })
    #expect(await HostInspection(of: installation, isStopped: true) { _ in "" }.problems == [])
  }

  @Test("A full disk's largest files are named, except those that the member needs")
  func largeFiles() async {
    let outputs = [
      "df": "Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/sda 900 900 0 100% /mnt\n",
      "timeout": """
      11 10000 /data/member/snap/db
      12 62500 /data/member/wal/0000000000000000-0000000000000000.wal
      13 9000 /data/member/snap/db.tmp.77
      find: '/mnt/lost+found': Permission denied
      11 10000 /mnt/etcd/member/snap/db
      15 62500 /mnt/events/member/wal/0.tmp
      16 28 /mnt/sparse
       14 500000 /mnt/old backup.snap
      """,
    ]
    let found = await HostInspection(of: installation, isStopped: true) { outputs[$0[0]] ?? "" }
    #expect(
      found.problems == [
        """
        the disk of /data has only 0 B free; the member's database and WAL take 74 MB; other large files there: \
        /mnt/old backup.snap (512 MB), /data/member/snap/db.tmp.77 (9.2 MB)
        """
      ])
  }

  @Test("A lone member that others keep contacting is not healthy")
  func splitOff() {
    let calls = Array(repeating: entry("warn", "request cluster ID mismatch"), count: 3)
    #expect(diagnosis(loneMember, log: calls).findings.map(\.code) == [.splitOff])
    #expect(diagnosis(loneMember, log: calls).verdict == .degraded)
    #expect(diagnosis(loneMember).verdict == .healthy && diagnosis(Scene(), log: calls).verdict == .healthy)
  }

  @Test("Nor is an empty cluster under Kubernetes, or a node whose member was removed")
  func emptyOrRemoved() {
    let empty = loneMember.with { $0["c"].read = .success(.init(latency: .zero, revision: 1)) }
    #expect(diagnosis(empty).findings.map(\.code) == [.noData] && empty.findings == [])
    let removed = diagnosis(
      Scene().with {
        $0.members.removeLast()
        $0.probes.removeLast()
      })
    #expect(removed.verdict == .degraded && removed.text.contains("member add c http://c:2380 --wait"))
  }

  @Test("A finding concerns one of two members with the same name")
  func sameNames() {
    var twin = Scene.member("b")
    twin.name = "a"
    let finding = Finding(.dataDeleted, .degraded, of: twin, "")
    #expect(finding.concerns(twin) && !finding.concerns(Scene.member("a")))
  }

  @Test("A stranger at a stopped member's address is no reason to discard that member's data")
  func stranger() {
    var scene = Scene().with {
      $0["c"].header?.clusterID = 2
      for name in ["a", "b"] { $0[name].metrics = Scene.page(name, Scene.connections(to: ["a", "b"])) }
    }
    #expect(scene.commands == [] && scene.advice.contains("snapshot of each cluster"))
    scene.ports = [MemberPort(url: "http://c:2380", use: .peer, member: "c", state: .refused)]
    #expect(scene.commands == [] && scene.advice.contains("existing data directory"))
  }

  @Test("Only a shutdown message shows that a member was stopped; any other log is quoted")
  func lastLines() {
    let scene = Scene().with { $0.stop("c") }
    let shutdown = entry("info", "received signal; shutting down")
    let foreign = #"time="2026-01-31T12:00:00Z" level=fatal msg="starting failed""#
    let crashed = diagnosis(scene, log: [shutdown, entry("info", "Running: "), foreign]).text
    #expect(crashed.contains(foreign) && !crashed.contains("shutting down"))
    let stopped = diagnosis(scene, log: [shutdown]).text
    #expect(stopped.contains("it logged: received signal") && stopped.contains("systemctl status kubelet"))
    #expect(diagnosis(Scene(), log: [shutdown]).findings == [])
    #expect(diagnosis(Scene(), log: [shutdown, shutdown, shutdown]).findings.map(\.code) == [.memberRestarted])
  }

  @Test("An earlier attempt counts only in the moment after it has failed")
  func earlierAttempt() {
    let start = entry("info", "Running: ")
    let text = [start, entry("fatal", "failed to open database", error: "invalid database"), start].joined(
      separator: "\n")
    #expect(MemberLog(text, at: .distantPast).showsDamagedData)
    #expect(MemberLog(text, at: .now + 10).fatalEntry == nil)
    let old = #"{"PRIORITY":"2","MESSAGE":"cannot open database at /data/db (invalid database)"}"#
    #expect(MemberLog(old).showsDamagedData)
  }

  @Test("A warning that has stopped recurring explains nothing")
  func endedWarning() {
    let text = Array(repeating: entry("warn", "unhealthy peer", error: "refused"), count: 4).joined(separator: "\n")
    #expect(MemberLog(text, at: .distantPast).frequentWarning?.count == 4)
    #expect(MemberLog(text, at: .now + 10).frequentWarning == nil)
  }

  @Test("systemd's state and its own lines are shown instead of an earlier shutdown")
  func systemd() async {
    let outputs = [
      "systemctl": "MainPID=0\nResult=exit-code\nActiveState=failed\nSubState=failed\n",
      "sh": """
      {"_SYSTEMD_INVOCATION_ID":"1","PRIORITY":"5","MESSAGE":"received terminated signal, shutting down..."}
      {"INVOCATION_ID":"2","PRIORITY":"6","MESSAGE":"Starting etcd.service"}
      {"INVOCATION_ID":"2","PRIORITY":"5","MESSAGE":"Main process exited, code=exited, status=203/EXEC"}
      """,
    ]
    var service = installation
    service.manager = .systemd(unit: "etcd.service")
    var observation = diagnosis(Scene().with { $0.stop("c") }).observation
    observation.hostInspection = await HostInspection(of: service, isStopped: true) { outputs[$0[0]] ?? "" }
    #expect(
      Diagnosis(observation).findings.first?.evidence == [
        "etcd.service: failed (exit-code)", "systemd logged: Main process exited, code=exited, status=203/EXEC",
      ])
  }

  @Test("Whichever rule notices that the member doesn't serve, its log comes first")
  func logComesFirst() {
    var scenes = [Scene().with { $0.cutOff("c") }, Scene().with { $0["c"].read = .failure(.timeout) }]
    for problem in [EtcdError.ConnectionProblem.refused, .handshakeTimeout, .protocolMismatch, .certificate] {
      scenes.append(
        Scene().with {
          $0.stop("c")
          $0["c"].failure?.connectionProblem = problem
        })
    }
    let withoutQuorum = scenes.map { scene in scene.with { for name in ["a", "b"] { $0.stop(name) } } }
    let noise = [entry("info", "pre-vote"), entry("warn", "rejected connection", error: "EOF")]
    let warnings = (1...5).flatMap {
      [entry("warn", "rejected connection", error: "tls: bad certificate \($0)")] + noise + noise
    }
    let fatal = #"{"level":"fatal","msg":"failed to open","path":"/data/db","size":1,"stacktrace":"main"}"#
    for scene in scenes + withoutQuorum {
      let warned = diagnosis(scene, log: warnings).findings.first?.evidence.first
      #expect(warned?.hasSuffix("logged 5 times: rejected connection: tls: bad certificate 5") == true)
      let exited = diagnosis(scene, log: warnings + [fatal]).findings.first?.evidence.joined()
      #expect(exited?.hasSuffix("exited with: failed to open  path=/data/db") == true)
    }
  }

  @Test("A member that finds no WAL is replaced only if there is none", arguments: [true, false])
  func unreadableWAL(isMissing: Bool) async {
    var outputs = ["sh": entry("fatal", "member c has already been bootstrapped")]
    if isMissing {
      outputs["env"] = "ls: /data/member/wal: No such file"
    } else {
      outputs["find"] = "/data/member/wal\n"
    }
    var owned = installation
    owned.user = "etcd"
    let found = await HostInspection(of: owned, isStopped: true) { [outputs] in outputs[$0[0]] ?? "" }
    #expect(found.showsMissingData == isMissing)
    #expect(found.problems.contains("/data/member/wal does not belong to the user etcd") != isMissing)
  }

  @Test("Missing data is looked for before the member is replaced, and is not called damaged")
  func missingData() {
    let messages = [
      "member c has already been bootstrapped", "tocommit(14) is out of range [lastIndex(0)]",
      "entries are missing from this member's Raft log",
    ]
    for log in messages.map({ [entry("fatal", $0)] }) + [[]] {
      var observation = diagnosis(Scene().with { $0.stop("c") }, log: log).observation
      // The last two messages come after the member has created a new WAL.
      observation.hostInspection?.lacksData = log.allSatisfy { $0.contains("bootstrapped") }
      let finding = Diagnosis(observation).findings[0]
      let remedy = finding.remedy ?? ""
      #expect(remedy.contains("disk is mounted") && remedy.hasSuffix("If the data is lost, replace the member"))
      #expect(!remedy.contains("damaged") && finding.commands.map(\.text) == ["member replace c"])
    }
    let damaged = diagnosis(Scene().with { $0.stop("c") }, log: [entry("fatal", "walpb: crc mismatch")]).text
    #expect(damaged.contains("damaged") && !damaged.contains("mounted"))
  }

  @Test("A restore is mentioned for a member without data only if the cluster is down", arguments: [true, false])
  func restoreOfOneMember(isServing: Bool) {
    let scene = Scene().with { scene in
      scene.stop("c")
      if !isServing { for name in ["a", "b"] { scene.stop(name) } }
    }
    var observation = diagnosis(scene).observation
    observation.hostInspection?.lacksData = true
    #expect(Diagnosis(observation).findings.first?.remedy?.contains("restor") == !isServing)
  }

  @Test("A member that logs its removal is added again only if the cluster no longer lists it")
  func loggedRemoval() {
    let log = [entry("warn", "server error", error: MemberLog.removal)]
    let stopped = Scene().with { $0.stop("c") }
    let listed = diagnosis(stopped, log: log)
    #expect(listed.verdict == .degraded && listed.text.contains("HTTP_PROXY"))
    #expect(!listed.text.contains("member add") && !listed.text.contains("--force-new-cluster"))
    let withoutMember = stopped.with {
      $0.members.removeLast()
      $0.probes.removeLast()
    }
    let removed = diagnosis(withoutMember, log: log).text
    #expect(removed.contains("member add c") && !removed.contains("HTTP_PROXY"))
    let unverified = diagnosis(stopped.with { for name in ["a", "b"] { $0.stop(name) } }, log: log).text
    #expect(unverified.contains("HTTP_PROXY") && unverified.contains("If the member is no longer listed"))
  }

  @Test("A member that keeps logging is not frozen, and one of another cluster may be replaced")
  func clusterIDMismatch() {
    let silent = Scene().with {
      $0.stop("c")
      $0["c"].failure?.connectionProblem = .handshakeTimeout
      $0.silent = ["c"]
    }
    func finding(_ scene: Scene, _ log: [String]) -> (remedy: String, commands: [String]) {
      let finding = diagnosis(scene, log: log).findings[0]
      return (finding.remedy ?? "", finding.commands.map(\.text))
    }
    // etch's server logs this only once a minute.
    let mismatch = [entry("warn", "request sent was ignored by remote peer due to cluster ID mismatch")]
    let foreign = finding(silent, mismatch)
    #expect(foreign.commands == ["member replace c"] && !foreign.remedy.contains("frozen"))
    let withoutQuorum = finding(silent.with { for name in ["a", "b"] { $0.stop(name) } }, mismatch)
    #expect(withoutQuorum.commands == [] && withoutQuorum.remedy.contains("keep all their data"))
    let called = finding(silent, Array(repeating: entry("warn", "request cluster ID mismatch"), count: 4))
    #expect(called.commands == [] && !called.remedy.contains("frozen"))
    for log in [[], [entry("info", "ready to serve client requests")] + mismatch] {
      #expect(finding(silent, log).remedy.contains("frozen"))
    }
    let heard = silent.with {
      $0.silent = []
      $0["a"].metrics = Scene.page("a", Scene.connections(to: ["b", "c"]))
    }
    #expect(finding(heard, mismatch).commands == [])
    // A member that was left out of a restore needs the same snapshot as the others.
    let unrestored = silent.with {
      $0.members[2].clientUrls = []
      $0["c"].member = $0.members[2]
    }
    #expect(finding(unrestored, mismatch).remedy.contains("restored from the same snapshot"))
  }

  private func server(_ members: [Member], hasLeader: Bool = true) -> ServerSummary {
    let header = ResponseHeader.with { ($0.clusterID, $0.memberID) = (77, members.first?.id ?? 1) }
    return ServerSummary(endpoint: "other:2379", header: header, members: members, hasLeader: hasLeader)
  }

  @Test("A configured member in another cluster is a split, but a former member's machine may run anything else")
  func configuredElsewhere() {
    let configured = Scene.member("a")
    var (renamed, moved) = (configured, configured)
    renamed.name = "other"
    moved.peerUrls = ["http://a:12380"]
    let cases: [(ServerSummary, isSplit: Bool)] = [
      (server([configured]), true), (server([configured, Scene.member("b")]), true), (server([renamed]), false),
      (server([moved]), false), (server([configured], hasLeader: false), false), (server([]), false),
    ]
    for (server, isSplit) in cases {
      var observation = diagnosis(loneMember).observation
      observation.configuredMembers = [InitialMember(name: "a", peerURLs: configured.peerUrls)]
      observation.servers = [server]
      #expect(Diagnosis(observation).findings.map(\.code) == (isSplit ? [.splitOff] : []), "\(server)")
    }
  }

  @Test("Another cluster silences other advice only if it may share a member with this one")
  func strayEndpoint() {
    let stranger = Member.with { ($0.id, $0.peerUrls) = (9, ["http://other:2380"]) }
    for (members, isStray) in [([stranger], true), ([stranger, Scene.member("a")], false), ([], false)] {
      var observation = Scene().with { $0.stop("c") }.observation
      observation.servers = [server(members)]
      observation.probes.append(Probe(endpoint: "other:2379", header: server(members).header))
      let findings = Diagnosis(observation).findings
      #expect(findings.contains { $0.code == .foreignCluster })
      #expect(findings.contains { $0.code == .memberDown && $0.remedy != nil } == isStray)
    }
  }

  @Test("Repeated failures get a note that quotes the latest")
  func failedRuns() {
    func line(_ id: Int, _ priority: Int, _ text: String) -> String {
      #"{"INVOCATION_ID":"\#(id)","__REALTIME_TIMESTAMP":"1","PRIORITY":"\#(priority)","MESSAGE":"\#(text)"}"#
    }
    func log(kills: Int) -> [String] {
      (1...kills).flatMap { [line($0, 6, "Started"), line($0, 5, "OOM kill \($0)"), line($0, 4, "Failed")] }
        + [line(0, 4, "Found left-over process")]
    }
    let found = diagnosis(loneMember, log: log(kills: 6))
    #expect(found.severity == .note && found.text.contains("6 times") && found.text.contains("OOM kill 6"))
    #expect(diagnosis(loneMember, log: log(kills: 2)).findings == [])
    #expect(MemberLog(log(kills: 6).joined(separator: "\n")).earlierFailures(since: .now).isEmpty)
  }

  @Test("A sole member is not referred to other members", arguments: [true, false])
  func soleMember(isSole: Bool) {
    let damage = [entry("fatal", "discovery failed", error: "walpb: crc mismatch")]
    for (log, advice) in [(damage, "member replace"), ([], "check the others")] {
      var observation = diagnosis(Scene().with { $0.stop("c") }, log: log).observation
      observation.members = []
      observation.probes = [Probe(endpoint: "c:2379", failure: observation.probes[2].failure)]
      observation.probes[0].failure?.connectionProblem = .handshakeTimeout
      observation.host?.storesOneMember = isSole
      #expect(Diagnosis(observation).text.contains(advice) != isSole)
    }
  }

  @Test(
    "Only the errors of a port check are left out",
    arguments: [
      ("open /pki/server.key: permission denied", true), ("read /pki/server.key: is a directory", true),
      ("remote error: tls: bad certificate", true), ("EOF", false), ("unexpected EOF", false),
      ("read tcp a:1->b:2: read: connection reset by peer", false), ("write tcp a:1->b:2: write: broken pipe", false),
      ("read tcp a:1->b:2: i/o timeout", false), ("set tcp a:1: use of closed network connection", false),
      ("tls: client didn't provide a certificate", false),
    ])
  func portChecks(error: String, isQuoted: Bool) {
    let log = Array(repeating: entry("warn", "rejected connection", error: error), count: 4)
    #expect((MemberLog(log.joined(separator: "\n"), at: .distantPast).frequentWarning != nil) == isQuoted)
  }

  @Test("A field of an unexpected type, or a missing invocation ID, doesn't hide a line")
  func unusualFields() {
    let fatal = LogEntry(#"{"level":"fatal","ts":1.5,"error":{},"msg":"conflict","environment-variable":"ETCD_NAME"}"#)
    #expect(fatal.details == ["environment-variable=ETCD_NAME"] && fatal.time?.timeIntervalSince1970 == 1.5)
    let journal = [
      #"{"UNIT":"etcd.service","CONFIG_FILE":"/etcd.service","PRIORITY":"4","MESSAGE":"Unknown key"}"#,
      #"{"UNIT":"etcd.service","PRIORITY":"4","MESSAGE":"Dependency failed"}"#,
    ]
    var observation = diagnosis(Scene().with { $0.stop("c") }, log: journal).observation
    observation.hostInspection?.lacksData = true
    let found = Diagnosis(observation)
    #expect(found.findings.first?.evidence == ["systemd logged: Dependency failed"] && !found.text.contains("replace"))
  }

  @Test("A failed first start is not lost data")
  func firstStart() {
    var observation = diagnosis(Scene().with { $0.stop("c") }, log: [entry("fatal", "wrong URL")]).observation
    observation.hostInspection?.lacksData = true
    #expect(
      Diagnosis(observation).text.contains("correct this problem") && !Diagnosis(observation).text.contains("replace"))
  }

  @Test("The configuration is compared with the running cluster")
  func configuration() {
    func codes(_ scene: Scene, _ change: (inout Installation) -> Void) -> [Finding.Code] {
      var changed = installation
      changed.initialMembers = Scene().members.map { InitialMember(name: $0.name, peerURLs: $0.peerUrls) }
      change(&changed)
      var observation = scene.observation
      observation.host = LocalHost(changed, clientURLs: [])
      return Diagnosis(observation).findings.map(\.code)
    }
    let unconfigured = loneMember.with {
      $0.members[0].peerUrls = ["http://localhost:2380"]
      $0["c"].member = $0.members[0]
    }
    #expect(codes(Scene()) { _ in } == [] && codes(loneMember) { _ in } == [.configuration])
    #expect(codes(unconfigured) { _ in } == [.splitOff])
    #expect(codes(Scene()) { $0.forcesNewCluster = true } == [.riskyFlag])
    #expect(codes(Scene()) { $0.disablesGateway = true } == [.configuration])
  }
}
