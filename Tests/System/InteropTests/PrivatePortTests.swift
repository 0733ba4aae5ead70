import TestSupport
import Testing

@Suite(
  "A port that etch opens unasked serves only its owner", .needsRoot, .needsProgram("setpriv"),
  .needsProgram("curl"), .timeLimit(.minutes(3)))
struct PrivatePortTests {
  private static let asOther = "setpriv --reuid 65534 --regid 65534 --clear-groups"
  private static let read = #"curl -s "$ETCH_ENDPOINTS/v3/kv/range" -d '{"key":"YQ=="}'"#
  private static let storedValue = "c2VjcmV0"

  private let folder = TemporaryFolder()

  /// Runs a Bash script as the program of an etch whose key `a` holds "secret".
  private func run(_ script: String, with flags: String = "--from-snapshot b.db") async throws -> Program.Output {
    try folder.write(script, to: "program")
    return try await folder.bash(
      """
      etch --data-dir d -c 'put a secret' -c 'snapshot save b.db' >/dev/null 2>&1
      etch \(flags) -- bash program
      """)
  }

  @Test(
    "Another user is refused, with one error",
    arguments: [
      "--from-snapshot b.db", "--data-dir d", "--from-snapshot b.db --nodes 1", "-c 'import b.db'", "--nodes 1",
    ])
  func otherUser(flags: String) async throws {
    let output = try await run("for _ in 1 2; do \(Self.asOther) \(Self.read); done; echo end", with: flags)
    #expect(output.text == "end\n", "\(output)")
    #expect(output.errorText.ranges(of: "uid 65534").count == 1 && output.errorText.contains("--listen 0"), "\(output)")
  }

  @Test(
    "--listen 0 serves every user",
    arguments: ["--from-snapshot b.db --listen 0", "-c 'put a secret' --listen 0"])
  func openPort(flags: String) async throws {
    let output = try await run("\(Self.asOther) \(Self.read)", with: flags)
    #expect(output.text.contains(Self.storedValue), "\(output)")
  }

  @Test("A client that is bound to the loopback device is served")
  func boundClient() async throws {
    let output = try await run("\(Self.read) --interface lo")
    #expect(output.text.contains(Self.storedValue), "\(output)")
  }

  @Test("Where all users look alike, only stored data is refused", .needsUserNamespaces)
  func userNamespace() async throws {
    let output = try await folder.bash(
      """
      etch --nodes 1 -c 'put a secret' -c 'snapshot save b.db' >/dev/null 2>&1
      try() { unshare -U etch "$@" -- echo ran 2>&1 | grep -o '^ran\\|port private'; }
      try --from-snapshot b.db; try -c 'import b.db'; try -c 'import b.db' --listen 0; try -c 'put a 1'
      """)
    #expect(output.text == "port private\nport private\nran\nran\n", "\(output)")
  }

  @Test("Another user can't write by closing the connection before etch has accepted it")
  func closedAtOnce() async throws {
    let body = #"{"key":"YQ==","value":"eA=="}"#
    let output = try await run(
      #"""
      export request=$'POST /v3/kv/put HTTP/1.1\r\nHost: etcd\r\nContent-Length: \#(body.count)\r\n\r\n\#(body)'
      kill -STOP $PPID
      \#(Self.asOther) bash -c 'printf %s "$request" >"/dev/tcp/127.0.0.1/${ETCH_ENDPOINTS##*:}"' && echo sent
      kill -CONT $PPID
      etch get a
      """#)
    #expect(output.text == "sent\na\nsecret\n", "\(output)")
  }

  @Test("The owner's Go, Python and JSON clients are served, also if the owner isn't root", .needsEtcd35, .needsGRPCIO)
  func owner() async throws {
    let python = #"""
      import grpc, os
      channel = grpc.insecure_channel(os.environ["ETCH_ENDPOINTS"].removeprefix("http://"))
      print(channel.unary_unary("/etcdserverpb.KV/Range")(b"\x0a\x01a", timeout=60).count(b"secret"))
      """#
    let root = try await run("etcdctl get a --print-value-only; python3 -c '\(python)'; \(Self.read)")
    #expect(root.text.hasPrefix("secret\n1\n") && root.text.contains(Self.storedValue), "\(root)")

    // The other user may be unable to reach the build folder, so it gets the program through a descriptor.
    let ordinary = try await folder.bash(
      """
      chmod 755 .; chmod 644 b.db program; cat >program <<'END'
      \(Self.read)
      END
      \(Self.asOther) bash -c 'exec -a etch /dev/fd/3 --from-snapshot b.db -- bash program' 3<"$ETCH"
      """)
    #expect(ordinary.text.contains(Self.storedValue), "\(ordinary)")
  }
}
