import TestSupport
import Testing

/// Many mistakes have a correct twin that etch can't tell from them. Rows are added here, and never removed.
@Suite("Guards stop mistakes, and let correct jobs pass", .timeLimit(.minutes(5)))
struct UnattendedGuardTests {
  enum Verdict { case stops, stopsOnlyWithAll, passes }

  private static let keys = """
    put /env/production/db 1
    put /env/test/db 1
    put /app/secrets/db 1
    put /app/port 80
    put /old/leader_election 1
    put /old/port 80
    put /files/local.conf 1
    put /files/port 80
    put /leased/a 1 --ttl 1h
    """

  private static let jobs: [(Verdict, String)] = [
    // A regular expression, and a pattern without a match.
    (.stopsOnlyWithAll, "job del --prefix /env/ --exclude '/env/prod.*'"),
    (.stopsOnlyWithAll, "job del --prefix /env/ --exclude 'production|staging'"),
    (.stops, "job del --prefix /app/ --exclude secret"),
    (.stops, "job cp -r /app /copy --exclude secret"),
    (.stops, "job del --prefix /old/ --exclude leader"),
    (.stops, "echo 'port: 81' >a.yaml; job import a.yaml --into /files --prune --exclude local"),
    (.stops, "job mv -r /env /moved --exclude prod"),
    (.stops, "echo 'port: 81' >a.yaml; job import a.yaml --into /app --prune --exclude secret"),
    (.stopsOnlyWithAll, "echo 'port: 81' >a.yaml; job import a.yaml --into /old --prune --exclude /old/leader"),
    (
      .stopsOnlyWithAll,
      "echo '{port: 80, leader_election: 1}' >a.yaml; job import a.yaml --into /app --prune --exclude /app/leader"
    ),
    (
      .stopsOnlyWithAll,
      "echo '{port: 80, leader_election: 1}' >a.yaml; job import a.yaml --into /app --prune --exclude /app/leader"
    ),
    (.stops, "etch export /app/ a.ndjson; job import a.ndjson --strip /app --into /prod --exclude /app/secrets"),
    (.passes, "job del --prefix /app/ --exclude secrets"),
    // A file that is cut off, or complete without a final newline.
    (.stopsOnlyWithAll, "printf port=8 >a.env; job import a.env --into /app --prune --exclude secrets"),
    (.stopsOnlyWithAll, #"echo 'dir=C:\temp\new' >a.properties; job import a.properties --into /app"#),
    (.stopsOnlyWithAll, #"echo 'msg=one\ttwo\nthree' >a.properties; job import a.properties --into /app"#),
    (.stopsOnlyWithAll, "echo 'etch put /seeded 1' >seed.sh; job --nodes 1 -c '!sh seed.sh'"),
    (.stopsOnlyWithAll, "job --nodes 1 -c '!date'"),
    (.stopsOnlyWithAll, "cat missing | job"),
    (.stopsOnlyWithAll, "true | job"),
    (.stops, "job -c 'del /app/*' -c 'put /after 1'"),
    (.passes, "job -c 'del /dns/*'"),
    (.stops, "job -v env= -c 'put /$env/app/config 1'"),
    (.stopsOnlyWithAll, "job -v ns= -c 'put $ns/app/config 1'"),
    (.stops, "echo 'two words' | job user add joe --interactive=false"),
    (.passes, "etch export / a.ndjson; job import a.ndjson --strip /app --into /prod"),
    (.passes, "job export /leased/ a.yaml --format yaml"),
    (.stops, "unset ETCDCTL_ENDPOINTS; echo 'endpoint health' | job --dial-timeout 1s"),
    (.stopsOnlyWithAll, "unset ETCDCTL_ENDPOINTS; job --data-dir typo del --prefix /a"),
    (.stops, "job health 0.1s --nodes 1"),
    (.passes, "job --nodes 3 endpoint health"),
    (.stops, "job put /k v --listen http://127.0.0.1:0"),
    (.stops, "job -c 'etcdctl put /f 1' -c 'rm /f'"),
  ]

  @Test(arguments: TestTier.sample(jobs, every: 3))
  func job(verdict: Verdict, script: String) async throws {
    let server = try await RealEtcd.start(.etch)
    defer { server.kill() }
    try #require(try await server.etch("-c", Self.keys).status == 0)
    let folder = TemporaryFolder()
    func run(with flag: String) async throws -> Program.Output {
      try await folder.bash(
        "job() { etch --strict \(flag) \"$@\"; }; \(script)", environment: ["ETCDCTL_ENDPOINTS": server.clientURL])
    }
    let before = try await server.etch("get", "--prefix", "").text
    let cautious = try await run(with: "--warnings-as-errors=all")
    #expect(cautious.status == (verdict == .passes ? 0 : 128), "\(cautious)")
    if verdict != .passes { #expect(try await server.etch("get", "--prefix", "").text == before) }

    let usual = try await run(with: "--warnings-as-errors")
    #expect(usual.status == (verdict == .stops ? 128 : 0), "\(usual)")
    if verdict == .stopsOnlyWithAll { #expect(usual.errorText.contains("note: "), "\(usual)") }
  }

  @Test(
    "The flag keeps its Boolean values", arguments: [("true", 128), ("1", 128), ("False", 0), ("0", 0), ("some", 1)])
  func booleanValues(value: String, status: Int32) async throws {
    #expect(try await etch("--warnings-as-errors=\(value)", input: "put a 1").status == status)
  }

  @Test("The setting also applies to a batch")
  func setting() async throws {
    let script = ":set warnings-as-errors all\ndel --prefix /a/ --exclude 'b|c'"
    #expect(try await etch("--nodes", "1", "--batch", "-c", "put /a/b 1", "-c", script).status == 128)
  }
}
