import Crypto
import EtcdAPI
import Foundation
import GRPCWire
import NIOCore
import NIOPosix
import NIOSSL
import SwiftProtobuf
import TestSupport

/// A leader, a follower and a learner with authentication enabled. Each serves clients with and without TLS.
///
/// Tokens are signed with a key that the test knows, so it can make expired ones.
struct AccessCluster: Sendable {
  struct Member: Sendable {
    let process: ServedProcess
    let ports: Ports
    private let plain: RawPeer
    private let certified: RawPeer
    private let otherwiseCertified: RawPeer

    fileprivate init(_ process: ServedProcess, _ ports: Ports) async throws {
      self.process = process
      self.ports = ports
      plain = try await .connect("127.0.0.1:\(ports.plain)")
      certified = try await .connect("127.0.0.1:\(ports.secure)", with: TestCertificates.shared.client)
      otherwiseCertified = try await .connect("127.0.0.1:\(ports.secure)", with: TestCertificates.shared.namedClient)
    }

    func peer(for caller: AccessCaller) -> RawPeer {
      switch caller {
      case .withCertificate: certified
      case .withOtherCertificate: otherwiseCertified
      default: plain
      }
    }
  }

  struct Ports: Sendable {
    let plain = FreePort.pick()
    let secure = FreePort.pick()
    let peer = FreePort.pick()

    var peerURL: String { "http://127.0.0.1:\(peer)" }
  }

  enum Role: Sendable {
    case leader, follower, learner
  }

  let leader: Member
  private let follower: Member
  private let learner: Member
  private let folder: TemporaryFolder

  func member(_ role: Role) -> Member {
    switch role {
    case .leader: leader
    case .follower: follower
    case .learner: learner
    }
  }

  /// - Parameter program: the path of etcd; nil for etch.
  static func start(_ program: String?) async throws -> AccessCluster {
    for _ in 0..<30 {
      let cluster = try await startOnce(program)
      guard program != nil else { return cluster }
      // etcd's gateway calls one of the client ports, chosen by chance. At the one with TLS, a caller without a token
      // becomes the user in the server's certificate.
      let anonymous = try await HTTPClient.request(
        "POST", "/v3/kv/range", body: #"{"key":"YQ=="}"#, to: cluster.leader.ports.plain)
      if !anonymous.body.contains("permission denied") { return cluster }
    }
    throw Program.Failure("etcd's gateway chose the TLS port at every start")
  }

  private static func startOnce(_ program: String?) async throws -> AccessCluster {
    let folder = TemporaryFolder("etch-access")
    try folder.write(secret, to: "secret")
    @Sendable func start(_ name: String, in cluster: [String: Ports], state: String = "new") async throws -> Member {
      let certificates = TestCertificates.shared
      let ports = cluster[name]!
      let process = try await ServedProcess.start(
        [
          "--name", name, "--data-dir", folder.file(name), "--listen-peer-urls", ports.peerURL,
          "--initial-advertise-peer-urls", ports.peerURL, "--initial-cluster",
          cluster.map { "\($0)=\($1.peerURL)" }.joined(separator: ","), "--initial-cluster-state", state,
          "--listen-client-urls", "http://127.0.0.1:\(ports.plain),https://127.0.0.1:\(ports.secure)",
          "--advertise-client-urls", "http://127.0.0.1:\(ports.plain)", "--cert-file", certificates.server.certificate,
          "--key-file", certificates.server.key, "--client-cert-auth", "--trusted-ca-file",
          certificates.authority.certificate, "--auth-token",
          "jwt,sign-method=HS256,priv-key=\(folder.file("secret"))", "--bcrypt-cost", "4",
          // The learner joins as soon as the others are there.
          "--strict-reconfig-check=false",
        ], program: program ?? Program.etch, isServe: program == nil)
      return try await Member(process, ports)
    }
    let voters = ["a": Ports(), "b": Ports()]
    let started = try await concurrently(["b", "a"]) { try await start($0, in: voters) }
    var (leader, follower) = (started[0], started[1])
    let status = try await leader.peer(for: .anonymous).succeed(RPCs.status)
    if status.leader != status.header.memberID { swap(&leader, &follower) }
    let peer = leader.peer(for: .anonymous)
    let added = Ports()
    try await peer.succeed(RPCs.memberAdd) { ($0.peerUrls, $0.isLearner) = ([added.peerURL], true) }
    let learner = try await start("c", in: voters.merging(["c": added]) { $1 }, state: "existing")
    try await addUsers(through: peer)
    return AccessCluster(leader: leader, follower: follower, learner: learner, folder: folder)
  }

  private static func addUsers(through peer: RawPeer) async throws {
    for (key, lease) in [("a/leased", AccessCase.ownLease), ("b/leased", AccessCase.otherLease)] {
      try await peer.succeed(RPCs.leaseGrant) { ($0.id, $0.ttl) = (lease, 3600) }
      try await peer.succeed(RPCs.put) { $0 = PutRequest(key, lease: lease) }
    }
    try await peer.succeed(RPCs.campaign) { ($0.name, $0.lease) = ("a/vote".data, AccessCase.ownLease) }
    for role in ["root", "a"] { try await peer.succeed(RPCs.roleAdd) { $0.name = role } }
    try await peer.succeed(RPCs.roleGrantPermission) {
      $0.name = "a"
      $0.perm.permType = .readwrite
      ($0.perm.key, $0.perm.rangeEnd) = ("a/".data, "a0".data)
    }
    for (user, role) in [("root", "root"), ("alice", "a"), ("client", "a"), ("bob", nil)] {
      try await peer.succeed(RPCs.userAdd) {
        $0.name = user
        if user == "alice" { $0.password = AccessCase.password } else { $0.options.noPassword = true }
      }
      if let role { try await peer.succeed(RPCs.userGrantRole) { ($0.user, $0.role) = (user, role) } }
    }
    try await peer.succeed(RPCs.authEnable)
  }

  // MARK: Tokens

  private static let secret = "the test's own secret"

  /// The metadata by which a caller identifies itself.
  ///
  /// - Parameter revision: the server's auth revision.
  static func token(of caller: AccessCaller, revision: UInt64) -> String? {
    switch caller {
    case .anonymous, .withCertificate, .withOtherCertificate: nil
    case .withUnknownToken: "abcdefghijklmnop.1"
    case .withExpiredToken: sign("alice", revision, expiry: 1)
    case .withOldToken: sign("alice", revision - 1)
    case .withoutRight: sign("bob", revision)
    case .withRight: sign("alice", revision)
    case .root: sign("root", revision)
    }
  }

  private static func sign(_ user: String, _ revision: UInt64, expiry: Int = 32_503_680_000) -> String {
    func encode(_ bytes: some DataProtocol) -> String {
      Data(bytes).base64EncodedString().replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
    }
    let claims = #"{"exp":\#(expiry),"revision":\#(revision),"username":"\#(user)"}"#
    let text = encode(Data(#"{"alg":"HS256","typ":"JWT"}"#.utf8)) + "." + encode(Data(claims.utf8))
    let code = HMAC<SHA256>.authenticationCode(for: Data(text.utf8), using: SymmetricKey(data: Data(secret.utf8)))
    return text + "." + encode(Data(code))
  }

  /// Enables authentication if a test has disabled it, and returns the auth revision.
  func revision() async throws -> UInt64 {
    let peer = leader.peer(for: .root)
    // Only requests for keys need a token of the current revision.
    let root = [("token", Self.token(of: .root, revision: 1)!)]
    _ = try await peer.succeed(RPCs.authEnable, metadata: root)
    return try await peer.succeed(RPCs.authStatus, metadata: root).authRevision
  }
}

extension AccessCluster.Member {
  /// Makes the same request through the JSON gateway. Returns its status, and its error if it has one.
  func gatewayVerdict(
    on access: AccessCase, at path: String, by caller: AccessCaller, revision: UInt64
  ) async throws -> String {
    let token = AccessCluster.token(of: caller, revision: revision).map { [("Authorization", $0)] } ?? []
    let answer = try await HTTPClient.request(
      "POST", "/v3" + path, headers: token, body: access.json, to: ports.plain,
      lines: access.method.streaming == .unary ? .max : 1)
    let error = answer.body.firstMatch(of: /"(?:message|cancel_reason)":"([^"]*)"/)?.output.1 ?? "ok"
    return "\(answer.status) \(error)"
  }
}

extension RawPeer {
  /// Connects with TLS and a client certificate.
  fileprivate static func connect(_ address: String, with pair: TestCertificates.Pair) async throws -> RawPeer {
    var tls = TLSConfiguration.makeClientConfiguration()
    tls.trustRoots = .file(TestCertificates.shared.authority.certificate)
    tls.certificateChain = try NIOSSLCertificate.fromPEMFile(pair.certificate).map { .certificate($0) }
    tls.privateKey = .privateKey(try NIOSSLPrivateKey(file: pair.key, format: .pem))
    tls.applicationProtocols = ["h2"]
    let port = Int(address.split(separator: ":").last!)!
    let target = GRPCTarget(
      .host("127.0.0.1", port: port), authority: address, tls: TLSSide(try NIOSSLContext(configuration: tls)))
    return RawPeer(
      connection: try await .connect(
        to: target, on: MultiThreadedEventLoopGroup.singleton.next(), timeout: .seconds(30)))
  }

  /// Makes a call that must succeed.
  @discardableResult
  fileprivate func succeed<Request: Message, Response: Message>(
    _ rpc: RPC<Request, Response>, metadata: [(String, String)] = [], _ fill: (inout Request) -> Void = { _ in }
  ) async throws -> Response {
    var request = Request()
    fill(&request)
    let message = try await connection.unary(
      path: rpc.path, metadata: metadata, message: Self.bytes(request), timeout: .seconds(60))
    return try Response(serializedBytes: BufferBytes(message))
  }

  /// Returns `ok`, or the status with which the server refuses a request. Of a stream, only the first response counts.
  func verdict(on access: AccessCase, token: String?) async -> String {
    let metadata = token.map { [("token", $0)] } ?? []
    let message = ByteBuffer(bytes: access.request)
    do throws(GRPCStatus) {
      if access.method.streaming == .unary {
        _ = try await connection.unary(
          path: access.method.path, metadata: metadata, message: message, timeout: .seconds(30))
        return "ok"
      }
      let stream = try await connection.open(path: access.method.path, metadata: metadata)
      let timer = Task {
        try await Task.sleep(for: .seconds(30))
        stream.cancel()
      }
      defer { timer.cancel() }
      try await stream.send(message)
      if access.method.streaming == .server { stream.finish() }
      guard let response = try await stream.next() else { return "no response" }
      stream.cancel()
      guard access.method.path == RPCs.watch.path,
        let watch = try? WatchResponse(serializedBytes: BufferBytes(response)),
        watch.canceled
      else { return "ok" }
      return "cancelled: \(watch.cancelReason)"
    } catch {
      return "\(error.code): \(error.message)"
    }
  }
}
